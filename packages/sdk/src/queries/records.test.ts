import assert from "node:assert/strict";
import { mkdtemp, readdir, readFile, rm, stat, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type TestContext, test } from "node:test";
import { fileURLToPath } from "node:url";
import { assertCode, testAddress, testHash } from "@quorate/testkit";
import { build } from "esbuild";
import { getAddress } from "viem";
import { ANSWER_KEY, makeQueryRecord } from "../testing/query-record.ts";
import { fileQueryStore } from "./storage/file-query-store.ts";
import { fileSubjectStore } from "./storage/file-subject-store.ts";
import { decodeQueryRecord, encodeQueryRecord } from "./storage/record.ts";
import { memoryQueryStore, type QueryStore } from "./storage/store.ts";
import { memorySubjectStore, type SubjectState, type SubjectStore, subjectStateId } from "./storage/subject-store.ts";

const address = (index: number): `0x${string}` => getAddress(testAddress(index));

const makeState = (): SubjectState => {
  const of = { chainId: 31_337, market: address(9), provider: address(2), subjectKey: [5n, 6n] as const };
  return {
    version: 1,
    stateId: subjectStateId(of),
    ...of,
    persons: { [testHash(7)]: 12n },
    seen: [{ dataset: testHash(7), topic: 3n, values: [10_234_550n], validFrom: 1, validUntil: 9, budget: 5 }],
    consents: [
      {
        query: 4n,
        dataset: testHash(7),
        asker: address(1),
        statement: { kind: "attribute" },
        validFrom: 1,
        notAfter: 8,
        givenAt: 6,
      },
    ],
  };
};

async function folder(t: TestContext): Promise<string> {
  const directory = await mkdtemp(join(tmpdir(), "quorate-queries-"));
  t.after(() => rm(directory, { recursive: true, force: true }));
  return join(directory, "store");
}

const stores: readonly [string, (t: TestContext) => Promise<[QueryStore, SubjectStore]>][] = [
  ["memory", async () => [memoryQueryStore(), memorySubjectStore()]],
  [
    "encrypted files",
    async (t) => {
      const options = { directory: await folder(t), passphrase: "correct horse" };
      return [fileQueryStore(options), fileSubjectStore({ ...options, directory: join(options.directory, "subject") })];
    },
  ],
];
for (const [name, open] of stores) {
  test(`the ${name} store returns records oldest first, and deletes them permanently`, async (t) => {
    const [queries, subjects] = await open(t);
    assert.equal(await queries.get(testHash(1)), undefined);
    await queries.put(makeQueryRecord(2));
    await queries.put(makeQueryRecord(1));
    assert.deepEqual(await queries.get(testHash(1)), makeQueryRecord(1));
    assert.equal(await subjects.get(makeState().stateId), undefined);
    await queries.put(makeQueryRecord(1, { refusedAt: 9 }));
    assert.deepEqual(
      (await queries.list()).map(({ queryId, refusedAt }) => [queryId, refusedAt]),
      [
        [testHash(1), 9],
        [testHash(2), undefined],
      ],
    );
    await queries.delete(testHash(1));
    assert.equal(await queries.get(testHash(1)), undefined);
    await subjects.put(makeState());
    assert.deepEqual(await subjects.get(makeState().stateId), makeState());
  });
}

test("an encrypted record leaks nothing, is private to its owner, and can't be swapped", async (t) => {
  const directory = await folder(t);
  const store = fileQueryStore({ directory, passphrase: "correct horse" });
  await store.put(makeQueryRecord(1));
  const path = join(directory, `${testHash(1)}.json`);
  const text = await readFile(path, "utf8");
  assert.doesNotMatch(text, new RegExp(`${ANSWER_KEY}|payroll|attribute`));
  assert.equal((await stat(path)).mode & 0o777, 0o600);
  assert.deepEqual(await readdir(directory), [`${testHash(1)}.json`], "no temporary file is left");
  await writeFile(join(directory, `${testHash(2)}.json`), text);
  await assertCode(store.get(testHash(2)), "KEY_STORE_PASSPHRASE_WRONG");
  await assertCode(store.get("0x../../etc/passwd"), "QUERY_ID_INVALID");
});

test("the error for a damaged record names its fields, but never their values", async () => {
  const json = JSON.parse(encodeQueryRecord(makeQueryRecord(1))) as Record<string, unknown>;
  const error = await assertCode(
    () => decodeQueryRecord(JSON.stringify({ ...json, k: `${ANSWER_KEY}x` })),
    "KEY_STORE_DAMAGED",
  );
  assert.match(error.message, /: k\./);
  assert.doesNotMatch(error.message, new RegExp(String(ANSWER_KEY)));
  await assertCode(() => decodeQueryRecord("{"), "KEY_STORE_DAMAGED");
  await assertCode(() => decodeQueryRecord(JSON.stringify({ ...json, more: 1 })), "KEY_STORE_DAMAGED");
});

test("the queries entry bundles for browsers, and the main entry doesn't include @quorate/proofs", async () => {
  const getInputs = async (entry: string): Promise<string[]> => {
    const { metafile } = await build({
      entryPoints: [fileURLToPath(new URL(entry, import.meta.url))],
      bundle: true,
      write: false,
      metafile: true,
      platform: "browser",
      format: "esm",
      splitting: true,
      outdir: "unused",
      logLevel: "silent",
    });
    return Object.keys(metafile.inputs);
  };
  const queries = await getInputs("./index.ts");
  assert.ok(queries.some((name) => name.endsWith("create-asker.ts")));
  assert.ok(queries.some((name) => name.includes("packages/proofs/")));
  assert.deepEqual(
    queries.filter((name) => name.startsWith("node:") || name.endsWith("sealed-files.ts")),
    [],
  );
  assert.deepEqual(
    (await getInputs("../index.ts")).filter((name) => name.includes("packages/proofs/")),
    [],
  );
});
