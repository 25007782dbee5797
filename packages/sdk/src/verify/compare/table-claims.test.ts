// A job's note about its table is the requester's claim, so these tests write it by hand.
import assert from "node:assert/strict";
import { test } from "node:test";
import { utf8, withDataNote } from "@quorate/core/internal";
import { testAddress, testHash } from "@quorate/testkit";
import { sha256 } from "viem";
import { encodeOrigins, type Origin } from "../../chain/origins/recipe.ts";
import type { IdentifiedJob } from "../../programs/rules/coverage.ts";
import {
  hashSkipped,
  NO_ORIGINAL,
  type RecordedTable,
  readTableRecord,
  type TableChoices,
} from "../../programs/tables/record.ts";
import { buildJob } from "../../testing/identified-job.ts";
import { TOKEN, TRANSFER } from "../../testing/origin-chain.ts";
import { isFailure } from "../findings.ts";
import { listTableFacts } from "../verdict/describe-tables.ts";
import { tableWording } from "../wording/tables.ts";
import { type ComparedTables, compareTables, revealFilters } from "./tables.ts";

const DATA = "group,amount\nA,1\n";
const ORIGINAL = "group,amount,Status\nA,1,Paid\nB,2,Void\n";
const SPARE = "group,amount,Net\nA,120,100\n";
const UNSAFE = "group,amount,token\nA,2,ETH\nA,500,USDC\n";
const [differs, untrue, unrecorded] = ["otherTable", "tableUntrue", "tableUnrecorded"];

const hash = (text: string): string => sha256(utf8(text)).slice(2);
const columns = { group: "group", amount: "amount" };
const filtered = {
  choices: { columns, where: { Status: { keep: ["Paid"] } }, skipHashes: { Status: [hashSkipped("Void")] } },
};

type Case = {
  readonly job?: IdentifiedJob;
  readonly claim?: Partial<RecordedTable>;
  readonly published?: string;
  readonly coverage?: "all" | "allButSkips";
};

const totals = (text = DATA, changes = {}): IdentifiedJob => buildJob("totals@1.2", { "t.csv": text }, changes);

function check({ job = totals(), claim, published, coverage }: Case): ReturnType<typeof compareTables> {
  const plain = {
    file: "t.csv",
    original: hash(ORIGINAL),
    choices: { columns },
    isConfirmed: true,
    rows: 1,
    leftOut: 0,
  };
  const note = claim && JSON.stringify({ version: 2, options: {}, tables: [{ ...plain, ...claim }] });
  return compareTables({
    job: { ...job, ...(note && withDataNote(job, note)) },
    published: published === undefined ? undefined : utf8(published),
    coverage: coverage && {
      announced: { ...claim?.choices, ...(coverage === "allButSkips" && { skipHashes: undefined }) },
      isComplete: true,
    },
  });
}

const script = buildJob("print(1)", { "t.csv": DATA });
const countingTotals = totals(DATA, { args: ["total-line=data"] });
const withOrigin = (origin: object) =>
  totals(UNSAFE, { env: encodeOrigins([{ version: 1, file: "t.csv", ...origin } as Origin]) });
const fromChain = withOrigin({
  kind: "events",
  chainId: 1,
  contract: TOKEN,
  event: TRANSFER,
  fromBlock: 1,
  block: 2,
  blockHash: testHash(2),
});
const fromJob = withOrigin({ kind: "job", jobId: testHash(1), resultKey: testHash(1) });

/** A job on `ORIGINAL` with private filters, each of which keeps the value in one line. */
function pickRows(data: string, choices: TableChoices, picked: Record<string, number>): Case {
  const filters = Object.entries(picked).map(([name, line]) => [name, { action: "keep", lines: [line] }]);
  const claim = { choices: { ...choices, privateFilters: Object.fromEntries(filters) } };
  return { job: totals(data), claim, published: ORIGINAL, coverage: "all" };
}

const summed = { columns, ignore: ["Status"] };
const counted = { columns: { group: "group" }, ignore: ["Status", "amount"] };
const [VOID, COUNT] = ["group,amount\nB,2\n", "group\nA\n"];

const cases: readonly (readonly [string, Case, string])[] = [
  ["a script's own file", { job: script, published: DATA }, ""],
  ["a script's file beside a note that only it may read", { job: script, published: DATA, claim: { rows: -1 } }, ""],
  ["a file that a script doesn't have", { job: script, published: ORIGINAL }, differs],
  ["a script's source as its table", { job: script, published: "print(1)" }, differs],
  ["plain data without a note", {}, ""],
  ["the original that the note names", { claim: filtered, published: ORIGINAL, coverage: "all" }, ""],
  ["an original with another amount", { claim: filtered, published: ORIGINAL.replace("1", "3") }, differs],
  ["an original that no note explains", { published: ORIGINAL }, unrecorded],
  ["the job's copy as the original", { claim: filtered, published: DATA }, "ownCopy"],
  ["unsafe data that is sent as it is", { job: totals(UNSAFE), published: UNSAFE }, "tableUnsafe"],
  ["a note that is untrue of the data itself", { claim: { ...filtered, original: hash(DATA) } }, untrue],
  ["that note, with the same file", { claim: { ...filtered, original: hash(DATA) }, published: DATA }, differs],
  [
    "an original that was sent with its spare column",
    { job: totals(SPARE), claim: { original: hash(SPARE), choices: { columns, ignore: ["Net"] } }, coverage: "all" },
    "",
  ],
  ["a note about another file", { claim: { ...filtered, file: "other.csv" } }, ""],
  ["a filter that wasn't announced", { claim: filtered, published: ORIGINAL }, "tableChosen"],
  ["a filter that nobody confirmed", { claim: { ...filtered, isConfirmed: false } }, "tableGuessed"],
  [
    "skipped values that weren't announced",
    { claim: filtered, published: ORIGINAL, coverage: "allButSkips" },
    "tableRows",
  ],
  ["a private filter on a column that is read", pickRows(DATA, summed, { AMOUNT: 2 }), "privateFilter"],
  ["a private filter on one that is ignored", pickRows(COUNT, counted, { amount: 2 }), "privateFilter"],
  [
    "a private filter that hides a missing role",
    pickRows(COUNT, { ...counted, ignore: ["Status"] }, { amount: 2 }),
    differs,
  ],
  ["a private filter that reads an ignored column", pickRows(DATA, { ...counted, columns }, { amount: 2 }), differs],
  [
    "the same, in other letter case",
    pickRows(DATA, { ...counted, columns: { ...columns, amount: "AMOUNT" } }, { amount: 2 }),
    differs,
  ],
  ["private filters in place of a public one", pickRows(VOID, filtered.choices, { Status: 3, status: 3 }), differs],
  ["a spare column without a note", { job: totals(SPARE), coverage: "all" }, "tableGuessed"],
  ["announced totals", { job: countingTotals, claim: { choices: { hasNoTotals: true } }, coverage: "all" }, ""],
  ["totals that weren't announced", { job: countingTotals, claim: { choices: { hasNoTotals: true } } }, "tableTotals"],
  ["totals that the note doesn't explain", { job: countingTotals, claim: {}, coverage: "all" }, "tableTotals"],
  ["announced kept lines", { claim: { choices: { keepLines: [2] } }, coverage: "all" }, ""],
  ["kept lines that weren't announced", { claim: { choices: { keepLines: [2] } } }, "tableTotals"],
  ["data from a chain", { job: fromChain, claim: { file: "other.csv" } }, ""],
  ["data from a chain with a note", { job: fromChain, claim: {} }, "tableUnsafe"],
  ["data from an earlier job", { job: fromJob }, "tableUnsafe"],
  ["data with a malformed origin", { job: totals(UNSAFE, { env: { QUORATE_ORIGINS_0: "{" } }) }, "tableUnsafe"],
];

for (const [what, given, expected] of cases) {
  test(`the refusal or caveats for ${what}`, async () => {
    const found = await check(given);
    assert.equal(isFailure(found) ? found.code : found.doubts.join(), expected);
  });
}

test("an original counts as compared only if it was read, and nothing else is claimed", async () => {
  const { stated, compared, withheld, otherFile } = tableWording.original;
  for (const [given, original] of [
    [{ claim: {} }, stated(hash(ORIGINAL))],
    [{ claim: { original: NO_ORIGINAL } }, withheld],
    [{ claim: {}, published: DATA }, `${compared(hash(DATA))} ${otherFile}`],
    [{ claim: { original: hash(DATA) } }, compared(hash(DATA))],
    [{ published: DATA }, compared(hash(DATA))],
  ] as const) {
    const { tables } = (await check(given)) as ComparedTables;
    const facts = tables.flatMap((table) => listTableFacts(table, tableWording));
    assert.equal(facts[0]?.text, original);
    assert.deepEqual(
      facts.map(({ id }) => id),
      ["tableOriginal", "tableColumns", "tableRows"],
    );
  }
});

test("a reader's table is compared with the main table, and not with one that a setting names", async () => {
  const list = (amount: number): string => `address,amount\n${testAddress(1)},${amount}\n`;
  const job = buildJob("reward-root", { "t.csv": list(2), "old.csv": list(1) }, { args: ["previous=old.csv"] });
  assert.ok(!isFailure(await check({ job, published: list(2) })));
  assert.partialDeepStrictEqual(await check({ job, published: list(1) }), { code: unrecorded });
});

test("only the main table's own private filters get their values from the reader's table", async () => {
  const privateFilters = { Status: { action: "skip", lines: [3] } };
  const claim = { original: NO_ORIGINAL, isConfirmed: true, rows: 1, leftOut: 1 };
  const other = { ...claim, file: "other.csv", choices: {} };
  const main = {
    ...claim,
    file: "t.csv",
    choices: { columns, ignore: ["Status"], privateFilters, skipHashes: { Status: ["00"] } },
  };
  const reveal = async (tables: object[], published: string) => {
    const job = withDataNote(totals(), JSON.stringify({ version: 2, options: {}, tables }));
    return readTableRecord(await revealFilters(job, utf8(published)))?.tables[0];
  };

  assert.partialDeepStrictEqual(await reveal([other, main], ORIGINAL), filtered);
  assert.equal((await reveal([other], DATA))?.file, "other.csv");
});
