import assert from "node:assert/strict";
import { test } from "node:test";
import { type Manifest, type Package, utf8, withDataNote } from "@quorate/core/internal";
import { findProgram, programs } from "@quorate/programs";
import type { PrepareOptions, TableMapping } from "@quorate/tables/internal";
import { testAddress } from "@quorate/testkit";
import { sha256 } from "viem";
import { examplePackage } from "../../testing/example-package.ts";
import { buildJob } from "../../testing/identified-job.ts";
import { encodeTableRecord } from "../tables/write-record.ts";
import { type IdentifiedJob, listDataFiles, listDecidingSettings, listRules } from "./coverage.ts";
import { formatEngine } from "./engines.ts";
import { getRulesHash, hashRules } from "./hash-rules.ts";

const FILES = { "lib.js": "1", "more.js": "1", "a.csv": "1" };
const hashScript = (files: Record<string, string> = {}, changes: Partial<Manifest> = {}) =>
  hashRules(buildJob("print(1)", { ...FILES, ...files }, { args: ["a", "b"], env: { A: "1", B: "1" }, ...changes }))
    .hash;
const { limits } = buildJob("").manifest;

const count = await examplePackage(findProgram("stv@1.2") ?? assert.fail());
const program: Package = { ...count, files: new Map([...count.files].slice(0, 1)) };

function assertDistinct(hashes: readonly string[]): void {
  assert.deepEqual(
    hashes.map((hash) => hashes.indexOf(hash)),
    [...hashes.keys()],
  );
}

test("every choice about custom code changes its hash, except its data and its time limit", () => {
  const files = [{ "main.js": "print(2)" }, { "lib.js": "2" }, { "more.js": "2" }, { "b.csv": "1" }];
  const changes: Partial<Manifest>[] = [
    { args: ["a", "c"] },
    { args: ["b", "a"] },
    { env: { A: "1", B: "2" } },
    { env: { A: "2", B: "1" } },
    { stdin: "a.csv" },
    { tasks: [{ args: ["1"] }] },
    { engine: { name: "quickjs", version: "0.32.0+7" } },
    ...["fuel", "memoryBytes", "outputBytes"].map((name) => ({ limits: { ...limits, [name]: 7 } })),
    ...["1", "2"].map((cid) => ({ shared: { "a.js": { cid: "1", bytes: 1 }, "b.js": { cid, bytes: 1 } } })),
  ];

  assertDistinct([
    hashScript(),
    ...files.map((each) => hashScript(each)),
    ...changes.map((each) => hashScript({}, each)),
  ]);
  assert.equal(hashScript({ "a.csv": "2" }, { limits: { ...limits, wallTimeMs: 7 } }), hashScript());
});

test("custom code without arguments has no settings, and its own file is never data", () => {
  const job = buildJob("print(1)", { "run.txt": "", "a.csv": "" }, { program: "run.txt", args: [] });

  assert.ok(!listRules(job).some(({ part }) => part === "args"));
  assert.deepEqual(listDataFiles(job), ["a.csv"]);
});

test("a ready program's file names only count where they decide the format", () => {
  const listFiles = (name: string, file = "main.js") => {
    const job = buildJob("stv@1.1", { [name]: "1,2" });
    return listRules({ ...job, program: { ...job.program, file } }).find(({ part }) => part === "files")?.value;
  };
  assert.deepEqual(
    [listFiles("a.csv"), listFiles("a.blt"), listFiles("a.blt", "a.blt")],
    [undefined, { "a.blt": "blt" }, undefined],
  );
});

test("every setting of a ready program is a rule, except a seed and how totals are read", () => {
  for (const ready of programs) {
    const settings = Object.fromEntries(ready.options.map(({ name }) => [name, "7"]));
    const expected = ready.options.filter(({ name, comesLater }) => !comesLater && name !== "total-line");
    assert.deepEqual(
      listDecidingSettings(ready, settings),
      expected.map(({ name }) => [name, "7"]),
    );
  }
});

test("a draw's hash covers its chain, its account and its name", () => {
  const draw = { chainId: 1, requester: testAddress(0xa), name: "May" };
  const hash = (changes: object) => hashRules(program, { draw: { ...draw, ...changes } }).hash;

  assertDistinct([
    hashRules(program).hash,
    ...[{}, { chainId: 2 }, { requester: testAddress(2) }, { name: "June" }].map(hash),
  ]);
  assert.equal(hash({ name: " May", requester: `0x${"A".padStart(40, "0")}` }), hash({}));
});

test("every choice about a table changes the hash", () => {
  const Status = { keep: ["Due", "Paid"], skip: ["Late", "Test"], public: true };
  const mapping: TableMapping = {
    version: 1,
    columns: { 1: "A", 2: "B" },
    where: { Shop: Status, Status },
    ignore: ["X", "Y"],
  };
  const hash = (options: PrepareOptions) =>
    hashRules(withDataNote(program, encodeTableRecord({ mapping, ...options }, []))).hash;

  const changes: Partial<TableMapping>[] = [
    { columns: { 1: "A", 2: "C" } },
    ...(["ranks", "reversed"] as const).map((layout) => ({ ranking: { layout, columns: ["A", "B"] } })),
    { ranking: { layout: "ranks", columns: ["A", "C"] } },
    { unique: "ID" },
    { time: "ID" },
    { ignore: ["X", "Z"] },
    { where: { Shop: Status } },
    { where: { Shop: Status, Status: { ...Status, keep: ["Due", "Sent"] } } },
    { where: { Shop: Status, Status: { ...Status, skip: ["Late", "Void"] } } },
    ...[true, false].map((endsWithTotal) => ({ endsWithTotal })),
    { encoding: "utf-16le" },
    { delimiter: ";" },
    { sheet: "May" },
    { header: 2 },
    { decimal: "," },
    { dates: "mdy" },
    { hiddenRows: "skip" },
  ];
  const answers = [{}, { keepLines: [2] }, { skipLines: [2] }, { settings: { "total-line": "data" } }];
  assertDistinct([...answers, ...changes.map((each) => ({ mapping: { ...mapping, ...each } }))].map(hash));
});

test("a table's published hash never changes, and custom code's has no table", () => {
  const note = encodeTableRecord({ sheet: "May" }, []);
  assert.deepEqual(hashRules(withDataNote(count, note)), {
    hash: "0xbddaadcf24e42f12839581895f60dd89c8f8f0e70fee23c554c3ffabf7f141e6",
    dataFiles: [],
    runnableData: [],
  });

  const script = withDataNote(buildJob(""), note);
  assert.equal(hashRules(script).hash, getRulesHash(script as IdentifiedJob));
});

test("a job whose program can't be identified has no rules hash", () => {
  const code = "USAGE_PROGRAM";
  assert.throws(() => hashRules({ ...program, files: new Map() }), { code, message: /its missing file/ });
  assert.throws(() => hashRules({ ...program, manifest: { ...program.manifest, stdin: "a" } }), {
    code,
    message: /its stdin/,
  });
});

test("the rules of custom code have each choice in full", () => {
  const shared = { "big.js": { cid: "1", bytes: 1 }, "big.csv": { cid: "2", bytes: 1 } };
  const choices = {
    args: ["a", "b"],
    env: { A: "1", B: "2" },
    stdin: "a.csv",
    tasks: [{ args: ["1"] }, { args: ["2"] }],
  };
  const job = buildJob("print(1)", FILES, { ...choices, shared });
  const { wallTimeMs: _, ...deciding } = limits;

  assert.deepEqual(Object.fromEntries(listRules(job).map(({ part, value }) => [part, value])), {
    ...choices,
    ...deciding,
    engine: formatEngine(job.manifest.engine),
    program: "main.js",
    shared: { command: ["main.js"], files: { "big.js": shared["big.js"] } },
    files: { "lib.js": sha256(utf8("1")), "more.js": sha256(utf8("1")), "a.csv": "data", "big.csv": "data" },
  });
});
