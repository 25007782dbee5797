// The last release pays for jobs and is killed. This version gets the same calls, on the same state folder.
import assert from "node:assert/strict";
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { BatchRequest, JobRequest } from "@quorate/sdk";
import { generatePrivateKey, privateKeyToAddress } from "viem/accounts";
import { createFaucet } from "../../../packages/devnet/src/faucet.ts";
import { dollars } from "../../../packages/devnet/src/organizations.ts";
import type { HonestMarket } from "../../lib/honest-market.ts";
import { countPayments } from "./left-runs.ts";
import { runRequester, type Version } from "./versions.ts";

const SUM = `// Adds up files like Sales 2026.csv
import fs from "node:fs";
const exports = fs.readdirSync(".").filter((name) => name.startsWith("Sales_"));
print(exports.reduce((sum, name) => sum + Number(fs.readFileSync(name, "utf8")), 0));`;

const LIST_INPUT = `import fs from "node:fs";
console.log(fs.readdirSync("input").join());`;

type Case = { readonly job: JobRequest; readonly result: RegExp; readonly isNamed?: true };

/** Its call's hash covers a file that is no longer sent. */
const FILTERED: Case = {
  job: { program: "list.mjs", project: true, data: "input", label: "Inputs", maxPrice: "150" },
  result: /passphrase/,
  isNamed: true,
};

/** It chooses no version, so it begins on Python 3.11. */
const BATCH: BatchRequest = {
  program: "minor.py",
  files: { "minor.py": "import sys\nprint(sys.version_info.minor)" },
  tasks: [{ args: ["1"] }, { args: ["2"] }],
  perJob: 1,
  maxPrice: "150",
};

/** Calls whose packages depend on the loader's choices, which an upgrade may change. */
function listCases(hasId: boolean): readonly Case[] {
  const toJob = (program: string, files: Record<string, string>): JobRequest => ({
    program,
    files,
    maxPrice: "150",
    id: hasId ? program : undefined,
  });
  const guests = toJob("draw", { "guests.csv": "Full name,Table\nAda Lund,4\nBen Roth,4\nChloe Obi,7\n" });

  return [
    {
      job: toJob("sum.js", { "sum.js": SUM, "Sales 2025.csv": "100", "Sales 2026.csv": "250" }),
      result: /^350\n$/,
    },
    {
      job: toJob("totals", { "homes.csv": "District,Year built\nNorth,1898\nSouth,1954\nNorth,2001\n" }),
      result: /^(?!.*5853).*"lines": 3/s,
    },
    { job: { ...guests, draw: { name: hasId ? "First prize" : "Second prize" } }, result: /"(Ada|Ben|Chloe) / },
  ];
}

/**
 * Interrupts a script, a table and a draw, each with and without an `id`, and a project and a batch.
 *
 * @returns How many runs were finished.
 * @throws AssertionError if a call pays again, or doesn't return the verified result of its paid job.
 */
export async function finishPaidRuns(
  { market }: HonestMarket,
  { earlier, today }: { readonly earlier: Version; readonly today: Version },
): Promise<number> {
  const { client, deployment, folder } = market;
  const privateKey = generatePrivateKey();
  const account = privateKeyToAddress(privateKey);
  await createFaucet(client, deployment.token).fund([{ account, ether: "10", tokens: dollars(100_000) }]);

  const project = join(folder, "project");
  mkdirSync(join(project, "input"), { recursive: true });
  const files = { "list.mjs": LIST_INPUT, "input/sales.txt": "350", "input/passphrase.txt": "correct horse" };
  for (const [name, text] of Object.entries(files)) writeFileSync(join(project, name), text);

  const cases = [...listCases(true), ...listCases(false), FILTERED];
  const jobs = cases.map(({ job }) => job);
  const shared = {
    network: join(folder, "network.json"),
    home: join(folder, "backend"),
    privateKey,
    jobs,
    batch: BATCH,
  };

  const paid = await runRequester(earlier, { ...shared, crashes: true }, project);
  const finished = await runRequester(today, { ...shared, crashes: false }, project);
  for (const [index, { result, isNamed = false }] of cases.entries()) {
    const expected = { jobId: paid.jobs[index]?.jobId, verified: true, wasNamed: isNamed };
    assert.partialDeepStrictEqual(finished.jobs[index], expected);
    assert.match(finished.jobs[index]?.text ?? "", result);
  }
  assert.deepEqual(finished.batch, { jobs: paid.batch?.jobs, texts: ["11\n", null], problems: ["BATCH_OUTDATED"] });

  const payments = await countPayments(market, account);
  assert.equal(payments, cases.length + 1, "each call is paid for once");
  return payments;
}
