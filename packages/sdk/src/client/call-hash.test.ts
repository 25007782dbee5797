import assert from "node:assert/strict";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { testAddress } from "@quorate/testkit";
import type { JobClient } from "../jobs/client.ts";
import { hashBatchCall, hashJobCall } from "../jobs/find/call-hash.ts";
import { hashInputs } from "./load-work.ts";

const client = { client: { chainId: 1, market: testAddress(1) }, contract: { address: testAddress(2) } } as JobClient;
const job = { program: "main.js", files: { "main.js": "print(1)", "a b.csv": "1" } };

async function hash(changes: object = {}, terms: object = {}, defaultTerms?: readonly string[]) {
  const request = { ...job, ...changes };
  const options = { token: testAddress(3), priceCeiling: 5n, ...terms };
  return hashJobCall(client, await hashInputs(request), { ...request, options }, defaultTerms);
}

const OTHER_CALLS: readonly (readonly [request: object, terms?: object])[] = [
  [{ program: "a b.csv" }],
  [{ files: { ...job.files, "a b.csv": "2" } }],
  [{ files: { "main.js": "print(1)", "a_b.csv": "1" } }],
  [{ stdin: "a b.csv" }],
  [{ args: ["1"] }],
  [{ env: { A: "1" } }],
  [{ runtime: "js" }],
  [{ limits: { fuel: 1 } }],
  [{ settings: { winners: "1" } }],
  [{ table: { where: { Status: "Paid" } } }],
  [{ origins: [{ kind: "job" }] }],
  [{ label: "May" }],
  [{ public: true }],
  [{ replication: "two-first" }],
  [{ draw: {} }],
  [{ draw: { name: "May" } }],
  [{}, { token: testAddress(4) }],
  [{}, { quorum: 3 }],
  [{}, { bond: 9n }],
  [{}, { acceptProbation: true }],
];

test("a call keeps the hash that saved runs hold", async () => {
  const request = Object.assign({}, ...OTHER_CALLS.map(([request]) => request));
  const terms = Object.assign({}, ...OTHER_CALLS.map(([, terms]) => terms));
  const batch = { ...job, tasks: [{ args: ["1"], files: { a: "1" } }] };

  assert.deepEqual(
    [await hash(), await hash(request, terms), hashBatchCall(client, await hashInputs(batch), batch.tasks)],
    ["b96618565f1cd2e9ed7501beb1ade693", "91ccbde77274a8a6d5c0e5b98ea19133", "c0d32c975ce40bffb9263172b705c8d8"],
  );
});

test("every input and term makes another call", async () => {
  const hashes = await Promise.all([hash(), ...OTHER_CALLS.map((changes) => hash(...changes))]);
  assert.equal(new Set(hashes).size, hashes.length);
});

test("the price limit, the budget and the spelling of a request don't", async () => {
  const files = { "a b.csv": Uint8Array.of(0x31), "main.js": "print(1)" };
  const request = { files, args: [], table: { sheet: undefined }, public: false, maxTotal: "9", localRun: false };
  assert.equal(await hash(request, { priceCeiling: 6n, offerWindow: 60 }), await hash());
});

test("a front end's default terms don't count", async () => {
  const request = { frontEnd: { inputsHash: "1" } };
  assert.equal(await hash(request, { seats: 3 }, ["seats"]), await hash(request, { seats: 5 }, ["seats"]));
});

test("a file on disk counts by its content wherever it's named, unless local files are ruled out", async (t) => {
  const root = mkdtempSync(join(tmpdir(), "quorate-call-"));
  t.after(() => rmSync(root, { recursive: true }));
  const folder = join(root, "lists");
  const path = join(folder, "april.csv");
  mkdirSync(folder);

  const countsContent = async (request: object) => {
    writeFileSync(path, "one");
    const first = await hash(request);
    writeFileSync(path, "two");
    return first !== (await hash(request));
  };

  for (const request of [
    { program: path },
    { stdin: path },
    ...[path, `other.csv=${path}`, folder, join(folder, "*.csv")].map((data) => ({ data })),
    { program: "reward-root", settings: { previous: path } },
    { table: { mapping: path } },
  ]) {
    assert.equal(await countsContent(request), true, JSON.stringify(request));
    assert.equal(await countsContent({ ...request, localFiles: false }), false, JSON.stringify(request));
  }
});
