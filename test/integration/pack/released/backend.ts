// A program for release f63ebccb, which added shared stores, a daily budget, table mappings and a check's lifecycle.
import { readFileSync } from "node:fs";
import { type CheckLifecycle, connect, isQuorateError, type Store } from "@quorate/sdk";
import { mockChecks, testPeople } from "@quorate/sdk/testing";
import { privateKeyToAccount } from "viem/accounts";

function getCode(error: unknown): string {
  if (isQuorateError(error)) return error.code;
  throw error;
}

const values = new Map<string, string>();
const locks = new Set<string>();
const store: Store = {
  get: async (key) => values.get(key),
  put: async (key, value) => void values.set(key, value),
  delete: async (key) => void values.delete(key),
  keys: async (prefix) => [...values.keys()].filter((key) => key.startsWith(prefix)).sort(),
  async lock(key) {
    if (locks.has(key)) return undefined;
    locks.add(key);
    return async () => void locks.delete(key);
  },
};

const { network, privateKey } = JSON.parse(readFileSync("market.json", "utf8"));
const options = { network, wallet: privateKeyToAccount(privateKey), home: "backend", store, dailyJobBudget: "4" };
const [first, second] = [await connect(options), await connect(options)];

const job = {
  id: "gifts",
  program: "totals",
  files: { "gifts.csv": "Group,Amount,Status\nNorth,25,Paid\nNorth,400,Refunded\nSouth,30,Paid\nNorth,5,Paid\n" },
  table: { where: { Status: "Paid" } },
  localFiles: false,
  maxPrice: "1",
};
const preview = await first.estimateJob(job);
const { jobId, text, tables } = await first.runJob(job);
const isPaidOnce = (await second.runJob(job)).jobId === jobId;
const refusals = [
  await second.runJob({ ...job, id: "path", data: "market.json" }).catch(getCode),
  await second.runJob({ ...job, id: "one too many" }).catch(getCode),
];

const mock = mockChecks();
const lender: CheckLifecycle = mock;
const application = {
  statement: { attribute: "annual income", atLeast: "100000 USD" },
  identityDocument: testPeople.above,
  maxPrice: "25",
};
await mock.startCheck({ ...application, id: "agreed", answerAs: "above" });
await mock.startCheck({ ...application, id: "withdrawn" });
await lender.cancelCheck("withdrawn");

const finished: string[] = [];
await lender.finishChecks({ wait: false, onResult: ({ id, status }) => finished.push(`${id}: ${status}`) });
await lender.eraseCheck("agreed");
const kept = (await lender.listChecks()).map(({ id }) => id);

console.log(
  JSON.stringify({
    job: { total: JSON.parse(text).total, isAsPreviewed: preview.text === text, isPaidOnce, rows: tables[0]?.rows },
    refusals,
    checks: { finished: finished.sort(), kept },
  }),
);
