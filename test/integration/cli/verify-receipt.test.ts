// `quorate query verify` against a mock market: what it prints for receipts that must not read as an answer.

import assert from "node:assert/strict";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type TestContext, test } from "node:test";
import { sealSpelling } from "@quorate/receipt-check/internal/questions";
import { type MockReceiptParameters, mockQueryMarket } from "@quorate/receipt-check/testing";
import { startRpcNode } from "@quorate/testkit";
import { createOutput } from "../../../packages/cli/src/output/output.ts";
import { run } from "../../../packages/cli/src/program.ts";

const income = { name: "yearly income", unit: "EUR", scale: 2, signed: false, description: "Gross income of 2025" };
const statement = { kind: "attribute", attribute: income, relation: "at-least", value: "100000" } as const;
const papers = { name: "Ada Sample", birthDate: "1990-05-17", documentNumber: "X-1" };
const ID = ["--name", papers.name, "--birth-date", papers.birthDate, "--document", papers.documentNumber];

type Case = {
  readonly receipt?: Partial<MockReceiptParameters>;
  readonly spelling?: string;
  readonly transaction?: string;
  /** The content of the file for `--expect`. */
  readonly expected?: unknown;
  readonly flags?: readonly string[];
  readonly endpoints?: (working: readonly string[], broken: string) => readonly string[];
};

async function verify(
  t: TestContext,
  { receipt, spelling, transaction, expected = statement, flags = ID, endpoints = (all) => all }: Case,
): Promise<[number, string]> {
  const home = mkdtempSync(join(tmpdir(), "quorate-verify-"));
  t.after(() => rmSync(home, { recursive: true, force: true }));
  const write = (name: string, json: unknown): string => {
    writeFileSync(join(home, name), JSON.stringify(json));
    return join(home, name);
  };
  const mock = mockQueryMarket();
  const { chainId, market, providers, verifiers, verificationKeys } = mock.accepts;
  const broken = await startRpcNode({}, () => Promise.reject(new Error("down")));
  t.after(() => broken.close());
  const rpc = endpoints(await mock.listen(), broken.url);
  const network = { chainId, rpc, market, queryMarket: market, verifiers, verificationKeys, agreement: 2 };
  write("config.json", { version: 1, network: "mock", networks: { mock: network } });
  const file = write("receipt.json", { ...mock.receipt({ statement, papers, ...receipt }), spelling, transaction });
  const argv = ["query", "verify", file, "--provider", ...providers, "--expect", write("expected.json", expected)];
  let printed = "";
  const sink = { write: (text: string | Uint8Array) => (printed += String(text)) };
  const json = flags.includes("--json");
  const stderr = json ? { write: () => true } : sink;
  const code = await run(["--home", home, ...argv, ...flags], () => createOutput({ json, stdout: sink, stderr }));
  return [code, printed.replaceAll(/^….*\n/gm, "")];
}

test("prints True or False for an accepted receipt", async (t) => {
  assert.match((await verify(t, {}))[1], /^True\nThe receipt is good\. Yes: yearly income/);
  assert.match((await verify(t, { receipt: { kind: "no" } }))[1], /^False\nThe receipt is good, and its answer is no/);
});

test("names the person, and says that a made-up transaction is unchecked", async (t) => {
  const [code, printed] = await verify(t, { transaction: `0x${"ab".repeat(32)}` });
  assert.equal(code, 0);
  assert.match(printed, /^True\nThe receipt is good\. Its transaction hash is unchecked/);
  assert.match(printed, /^It's about Ada Sample, born 1990-05-17\.$/m);
});

test("accepts the details that were asked about, if the data provider spells them differently", async (t) => {
  const written = { ...papers, name: "Ada 王 Sample" };
  const asked = { ...papers, name: "Ada Wang" };
  const given = { receipt: { papers: written }, spelling: sealSpelling(written, asked), flags: ID.with(1, asked.name) };
  assert.match((await verify(t, given))[1], /^True\n/);
});

test("begins with what isn't known", async (t) => {
  assert.match((await verify(t, { flags: [] }))[1], /^The proof is valid, but you haven't compared[^.]*\. It claims/);
  const { verdict, isYes, sentence } = JSON.parse((await verify(t, { flags: [...ID, "--offline", "--json"] }))[1]);
  assert.deepEqual([verdict, isYes], ["unanchored", false]);
  assert.match(sentence, /the chain wasn't asked/);
  assert.match((await verify(t, { endpoints: (all) => all.slice(1) }))[1], /good, but only one connection/);
});

test("exits with 0 only for a receipt without caveats", async (t) => {
  for (const [given, expected] of [
    [{}, 0],
    [{ flags: [] }, 6],
    [{ endpoints: (all) => all.slice(1) }, 6],
    [{ flags: [...ID, "--offline"] }, 7],
  ] satisfies [Case, number][])
    assert.equal((await verify(t, given))[0], expected);
});

test("says that a receipt may be a copy, and words a challenge for its presenter", async (t) => {
  assert.match((await verify(t, { flags: ["--offline"] }))[1], /may have copied it.*\n.* add --as YOUR_NAME/);

  const [, printed] = await verify(t, { flags: ["--offline", "--as", "Harbor Mortgage", "--json"] });
  assert.match(JSON.parse(printed).challenge, /^For Harbor Mortgage, \d{4}-/);
});

test("takes neither an attribute's name alone nor a receipt as the expected statement", async (t) => {
  for (const [expected, reason] of [
    [{ kind: "attribute", attribute: income.name }, /STATEMENT_INVALID.*name alone/],
    [mockQueryMarket().receipt({ statement, papers }), /USAGE_EXPECT/],
  ] as const) {
    const [code, printed] = await verify(t, { expected });
    assert.equal(code, 2);
    assert.match(printed, reason);
  }
});

test("refuses another person's receipt offline too", async (t) => {
  const receipt = { papers: { ...papers, name: "Bo Other" } };
  const [code, printed] = await verify(t, { receipt, flags: [...ID, "--offline", "--json"] });
  assert.deepEqual([code, JSON.parse(printed).error.code], [4, "RECEIPT_PERSON"]);
});

test("shows no answer for another person, another question, or when only one of two endpoints answers", async (t) => {
  const cases: readonly (readonly [Case, string])[] = [
    [{ receipt: { papers: { ...papers, name: "Bo Other" } } }, "RECEIPT_PERSON"],
    [{ receipt: { statement: { ...statement, value: "1" } } }, "RECEIPT_STATEMENT"],
    [{ endpoints: ([first = ""], broken) => [first, broken] }, "NODES_SILENT"],
  ];
  for (const [given, expected] of cases) {
    const [code, printed] = await verify(t, { ...given, flags: [...ID, "--json"] });
    assert.notEqual(code, 0);
    assert.equal(JSON.parse(printed).error.code, expected);
    assert.doesNotMatch(printed, /"answer"|True|Yes/);
  }
});
