// Origins that are written by hand, as a requester could.
import assert from "node:assert/strict";
import { test } from "node:test";
import { type Manifest, Outcome, resultHashOf } from "@quorate/core/internal";
import { testAddress, testHash } from "@quorate/testkit";
import { createPublicClient, custom, hexToBytes, type PublicClient, zeroAddress } from "viem";
import { type ChainOrigin, encodeOrigins, type Origin, type OriginRecipe } from "../../chain/origins/recipe.ts";
import { fetchOrigins } from "../../jobs/origins/fetch-origins.ts";
import { knownInterpreters } from "../../programs/identify/interpreters.ts";
import { hangUp } from "../../testing/fake-chain.ts";
import { buildJob } from "../../testing/identified-job.ts";
import { type Call, createArchive, makeTransfer, TOKEN, TRANSFER, toWords } from "../../testing/origin-chain.ts";
import type { ParsedJob } from "../parse/parse-job.ts";
import { readBalances, readOrigins } from "../read/read-origins.ts";
import { describeOriginProblem, describeOrigins } from "../verdict/describe-origins.ts";
import { originWording as wording } from "../wording/origins.ts";
import { listHoldersDoubts } from "./holders.ts";
import { compareOriginClaims } from "./origin-claims.ts";
import { compareOrigins } from "./origins.ts";

const connect = (endpoint: (call: Call) => unknown) =>
  createPublicClient({
    transport: custom({ request: async (call) => endpoint(call) }, { retryCount: 0 }),
  }) as PublicClient;
const mints = [makeTransfer(10, 0, 1, 50)];
const client = connect(createArchive(mints));
const events = {
  version: 1,
  kind: "events",
  chainId: 31_337,
  contract: TOKEN,
  event: TRANSFER,
  fromBlock: 10,
  block: 10,
} as const;
const [table = assert.fail()] = await fetchOrigins([events], { client });

/** The chain's table, and every job's result. */
const TEXT = new TextDecoder().decode(table.bytes);
const ofJob = (number: number) => ({ version: 1, kind: "job", jobId: testHash(number) }) as const;
const result = (number: number, file = `${number}.csv`): Origin => ({ ...ofJob(number), file, resultKey: testHash(9) });
const settled = { phase: 2, outcome: Outcome.Ok, resultHash: resultHashOf(hexToBytes(testHash(9)), table.bytes) };

type Case = {
  readonly required?: readonly OriginRecipe[];
  readonly isWhole?: boolean;
  readonly isOffline?: boolean;
  readonly signal?: AbortSignal;
  readonly origins?: readonly Origin[];
  readonly source?: string;
  readonly files?: Record<string, string>;
  readonly manifest?: Partial<Manifest>;
  readonly state?: () => object;
};

async function check({
  origins = [result(1)],
  source = "totals",
  files,
  manifest,
  state,
  required,
  isWhole = true,
  isOffline,
  signal,
}: Case) {
  const texts = { ...Object.fromEntries(origins.map(({ file }) => [file, TEXT])), ...files };
  const pkg = buildJob(source, texts, { env: encodeOrigins(origins), ...manifest });
  const reader = { readContract: async () => ({ ...settled, ...(await state?.()) }) } as unknown as PublicClient;
  const job = { certificate: { market: testAddress(1) }, pkg, program: pkg.program, isWhole };

  const claims = compareOriginClaims(job, required);
  if (claims.state !== "claimed") return claims;

  const parsed = job as unknown as ParsedJob;
  const readings = isOffline ? undefined : await readOrigins(parsed, claims.origins, () => reader, { client, signal });
  return compareOrigins(job, claims, readings);
}

const [lua = assert.fail()] = knownInterpreters;
const share = (cid = "other") => ({ shared: { [lua.program]: { cid, bytes: 1 } } });
const required = [ofJob(1)];

const cases: readonly (readonly [string, Case, string])[] = [
  ["an accepted result", { required }, "passed"],
  ["a script's pinned origin", { required, source: "print(1)" }, "passed"],
  ["the result of a job without a quorum", { state: () => ({ phase: 3 }) }, "refused"],
  ["the output of a job that failed", { state: () => ({ outcome: Outcome.Failed }) }, "refused"],
  ["another result", { files: { "1.csv": "other" } }, "refused"],
  ["no origin", { origins: [] }, "unknown"],
  ["a missing required origin", { origins: [], required }, "refused"],
  ["hidden data", { isWhole: false }, "unknown"],
  ["hidden data with a required origin", { isWhole: false, required }, "refused"],
  ["a further file", { files: { "more.csv": "" }, required }, "refused"],
  ["a shared interpreter", { manifest: share(lua.files[lua.program]), required }, "passed"],
  ["shared data under an interpreter's name", { manifest: share(), required }, "refused"],
  ["a required origin twice", { origins: [result(1), result(1, "again.csv")], required }, "refused"],
  [
    "one required origin in place of another",
    { origins: [result(1), result(1, "again.csv")], required: [ofJob(1), ofJob(2)] },
    "refused",
  ],
  [
    "a foreign origin beside one that is required twice",
    { origins: [result(1), result(2)], required: [ofJob(1), ofJob(1)] },
    "refused",
  ],
  ["origins that are required by file", { origins: [result(1), result(2)], required: [result(1), ofJob(2)] }, "passed"],
  [
    "a wrong table after an unchecked result",
    { origins: [result(1), table.origin], state: hangUp, files: { "events.csv": "" } },
    "refused",
  ],
];

for (const [what, given, expected] of cases) {
  test(`${what} is ${expected}`, async () => {
    const found = await check(given);
    assert.deepEqual([found.state, "caveats" in found ? found.caveats : []], [expected, []]);
  });
}

test("the data as a whole is vouched for only if all of it is from a chain", async () => {
  const describe = async (given: Case) => {
    const found = await check(given);
    assert.ok(found.state === "passed");
    const { sentence, description } = describeOrigins(found, wording).at(-1) ?? assert.fail();
    return [found.isAllFromChain, sentence, description.includes(wording.balancesMatch)];
  };
  assert.deepEqual(await describe({ origins: [table.origin] }), [true, wording.held(10), false]);

  for (const given of [{ origins: [table.origin, result(1)] }, { origins: [table.origin], files: { "more.csv": "" } }])
    assert.deepEqual(await describe(given), [false, wording.fileHeld("events.csv", 10), false]);
});

test("an unchecked origin says which and why, and an abort ends a check that hangs", async () => {
  const explain = async (given: Case): Promise<string> => {
    const found = await check(given);
    return "problem" in found ? describeOriginProblem(found.problem, wording) : assert.fail();
  };
  assert.equal(await explain({ isOffline: true }), wording.offline);
  assert.equal(await explain({ state: hangUp }), wording.unchecked("1.csv", wording.obstacles.silent));
  const elsewhere = await explain({ origins: [{ ...table.origin, chainId: 7 } as Origin] });
  assert.ok(elsewhere.includes(wording.place("events.csv", 7, 10)));

  const signal = AbortSignal.abort(new Error("stop"));
  await assert.rejects(check({ signal, state: () => new Promise(() => {}) }), /stop/);
});

test("holders are in doubt only if an earlier round is after the table's end, or the token disagrees", async () => {
  const origin = table.origin as ChainOrigin;
  const find = async (args: readonly string[], endpoints: object = {}) => {
    const balances = await readBalances(origin, table.bytes, args, { rpc: () => [], client, ...endpoints });
    return listHoldersDoubts({ origin, isFromCreation: true }, args, balances);
  };
  assert.deepEqual(await find(["earlier=10:1"]), []);
  assert.deepEqual(await find(["earlier=11:1"]), [{ code: "earlyEnd" }]);

  // This token reports a balance for the zero address that isn't part of its supply.
  const keepsBurned = connect(createArchive(mints, () => toWords(50)));
  assert.deepEqual(await find([`exclude=${zeroAddress},nobody`], { client: keepsBurned }), []);
  await assert.rejects(find([], { signal: AbortSignal.abort(new Error("stop")) }), /stop/);
});
