import "fake-indexeddb/auto";
import assert from "node:assert/strict";
import { chmod, cp, mkdir, mkdtemp, readdir, readFile, rm, stat, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type TestContext, test } from "node:test";
import { requirementsOf } from "@quorate/core/internal";
import { assertCode, buildManifest, buildRequest, buildSignedOffer, testAddress, testHash } from "@quorate/testkit";
import { openDB } from "idb";
import { getAddress } from "viem";
import { browserStore } from "../../../store/browser-store.ts";
import { browserKeyStore } from "./browser-key-store.ts";
import { fileKeyStore } from "./file-key-store.ts";
import { memoryKeyStore, type RequesterKeyStore } from "./key-store.ts";
import { decodeJobRecord, encodeJobRecord, type JobRecord } from "./record.ts";

const SECRET = testHash(0x5ec4e7);

function makeRecord(id: number, changes: Partial<JobRecord> = {}): JobRecord {
  return {
    version: 1,
    jobId: testHash(id),
    chainId: 31337,
    market: testAddress(0x3a),
    // Addresses are checksummed when parsed.
    request: buildRequest({
      nonce: 2n ** 255n,
      requester: getAddress(testAddress(0xa11ce)),
      token: getAddress(testAddress(0x70ce)),
    }),
    requirements: requirementsOf(buildManifest()),
    packageCid: "bafybeigdyrzt5sfp7udm7hu76uh7y26nf3efuylqabf3oclgtqy55fbzdi",
    packageKey: SECRET,
    encryptionPrivateKey: testHash(0x5ec4e8),
    createdAt: 1_000 + id,
    createdAtBlock: 7,
    selection: {
      spares: 1,
      offers: [buildSignedOffer({ price: 123n })],
      reasons: [{ role: "seat", reasons: ["because"] }],
    },
    transactions: [{ purpose: "open", hash: testHash(9), raw: "0x02", nonce: 3, from: testAddress(1), sentAt: 5 }],
    ...changes,
  };
}

async function folder(t: TestContext): Promise<string> {
  const directory = await mkdtemp(join(tmpdir(), "quorate-keys-"));
  t.after(() => rm(directory, { recursive: true, force: true }));
  return join(directory, "store");
}

async function writePlain(directory: string, id: number, record: JobRecord): Promise<void> {
  await mkdir(directory, { recursive: true });
  await writeFile(join(directory, `${testHash(id)}.json`), encodeJobRecord(record));
}

async function checkStore(store: RequesterKeyStore): Promise<void> {
  assert.deepEqual(await store.list(), []);
  assert.equal(await store.get(testHash(1)), undefined);
  await store.put(makeRecord(2));
  await store.put(makeRecord(1));
  assert.deepEqual(await store.get(testHash(1)), makeRecord(1));
  assert.deepEqual(
    (await store.list()).map(({ jobId }) => jobId),
    [testHash(1), testHash(2)],
  );
  await store.put(makeRecord(1, { publishedAt: 9 }));
  assert.equal((await store.get(testHash(1)))?.publishedAt, 9);
  await store.delete(testHash(1));
  await store.delete(testHash(1));
  assert.equal(await store.get(testHash(1)), undefined);
  assert.equal((await store.list()).length, 1);
}

test("the memory store puts, replaces, lists by age and deletes", () => checkStore(memoryKeyStore()));

test("the browser store puts, replaces, lists by age and deletes", () => checkStore(browserKeyStore()));

test("the browser store encrypts a release's records, and new ones, under a key that can't be exported", async () => {
  const [earlier, later] = [makeRecord(1), makeRecord(2)];
  const released = await openDB("site", 1, { upgrade: (database) => void database.createObjectStore("records") });
  await released.put("records", encodeJobRecord(earlier), earlier.jobId);
  released.close();

  await browserKeyStore("site").put(later);
  assert.deepEqual(await browserKeyStore("site").list(), [earlier, later]);

  const store = browserStore("site");
  for (const { jobId } of [earlier, later]) assert.equal((await store.get(`jobs/${jobId}`))?.includes(SECRET), false);
  assert.equal(await (await openDB("site")).count("records"), 0);
  await assert.rejects(crypto.subtle.exportKey("raw", (await store.getKey()) as never), /not extractable/);
});

test("the encrypted file store puts, replaces, lists by age and deletes", async (t) =>
  checkStore(fileKeyStore({ directory: await folder(t), passphrase: "correct horse" })));

test("makes files private, even existing ones, and leaves no temporary file", async (t) => {
  const directory = await folder(t);
  const store = fileKeyStore({ directory, key: async () => new Uint8Array(32) });
  await store.put(makeRecord(1));
  const file = join(directory, `${testHash(1)}.json`);
  assert.equal((await stat(directory)).mode & 0o777, 0o700);
  assert.equal((await stat(file)).mode & 0o777, 0o600);
  await chmod(file, 0o644);
  await store.put(makeRecord(1, { publishedAt: 1 }));
  assert.equal((await stat(file)).mode & 0o777, 0o600);
  assert.deepEqual(await readdir(directory), [`${testHash(1)}.json`]);
});

test("a passphrase keeps secrets out of the file, and decrypts it in another session", async (t) => {
  const directory = await folder(t);
  await fileKeyStore({ directory, passphrase: "correct horse" }).put(makeRecord(1));
  const text = await readFile(join(directory, `${testHash(1)}.json`), "utf8");
  assert.ok(!text.includes(SECRET.slice(2)) && !text.includes("packageKey"));
  const again = fileKeyStore({ directory, passphrase: "correct horse" });
  assert.deepEqual(await again.get(testHash(1)), makeRecord(1));
  await again.put(makeRecord(2));
  assert.equal((await fileKeyStore({ directory, passphrase: "correct horse" }).list()).length, 2);
});

test("a wrong passphrase, a missing one and a tampered file each get their error code", async (t) => {
  const directory = await folder(t);
  const file = join(directory, `${testHash(1)}.json`);
  await fileKeyStore({ directory, passphrase: "correct horse" }).put(makeRecord(1));
  await assertCode(fileKeyStore({ directory, passphrase: "wrong" }).get(testHash(1)), "KEY_STORE_PASSPHRASE_WRONG");
  await assertCode(fileKeyStore({ directory }).get(testHash(1)), "KEY_STORE_LOCKED");
  const sealed = JSON.parse(await readFile(file, "utf8"));
  const bytes = Buffer.from(sealed.ciphertext, "base64");
  bytes[0] = (bytes[0] ?? 0) ^ 1;
  await writeFile(file, JSON.stringify({ ...sealed, ciphertext: bytes.toString("base64") }));
  const store = fileKeyStore({ directory, passphrase: "correct horse" });
  await assertCode(store.get(testHash(1)), "KEY_STORE_PASSPHRASE_WRONG");
});

test("an encrypted record cannot be passed off as another job's", async (t) => {
  const directory = await folder(t);
  const store = fileKeyStore({ directory, passphrase: "correct horse" });
  await store.put(makeRecord(1));
  const text = await readFile(join(directory, `${testHash(1)}.json`), "utf8");
  await writeFile(join(directory, `${testHash(2)}.json`), text);
  await assertCode(store.get(testHash(2)), "KEY_STORE_PASSPHRASE_WRONG");
  await writePlain(directory, 2, makeRecord(1));
  await assertCode(fileKeyStore({ directory }).get(testHash(2)), "KEY_STORE_DAMAGED");
});

test("the error for a damaged record names its fields, but never their values", async () => {
  await assertCode(() => decodeJobRecord("{"), "KEY_STORE_DAMAGED");
  const json = { ...JSON.parse(encodeJobRecord(makeRecord(1))), packageKey: `${SECRET}00` };
  const error = await assertCode(() => decodeJobRecord(JSON.stringify(json)), "KEY_STORE_DAMAGED");
  assert.match(error.message, /packageKey/);
  assert.ok(!error.message.includes(SECRET.slice(2)));
});

test("never uses a malformed job ID as a path", async (t) => {
  const store = fileKeyStore({ directory: await folder(t) });
  await assertCode(store.get("0x../../etc/passwd"), "JOB_ID_INVALID");
});

test("a passphrase is as costly to guess as a wallet keystore's, and can't be empty", async (t) => {
  const directory = await folder(t);
  await fileKeyStore({ directory, passphrase: "correct horse" }).put(makeRecord(1));
  const { kdf, n } = JSON.parse(await readFile(join(directory, `${testHash(1)}.json`), "utf8"));
  assert.deepEqual([kdf, n], ["scrypt", 2 ** 17]);
  // Another process reuses the derived key, so reading a folder costs one derivation.
  await fileKeyStore({ directory, passphrase: "correct horse" }).put(makeRecord(2));
  const salts = [1, 2].map(
    async (id) => JSON.parse(await readFile(join(directory, `${testHash(id)}.json`), "utf8")).salt,
  );
  assert.equal(new Set(await Promise.all(salts)).size, 1);
  await assertCode(fileKeyStore({ directory, passphrase: "" }).put(makeRecord(3)), "PASSPHRASE_EMPTY");
  assert.equal((await readdir(directory)).length, 2);
});

test("decrypts an earlier version's records, and rewrites them at the higher cost", async (t) => {
  const directory = await folder(t);
  await cp(new URL("../../../fixtures/released", import.meta.url), directory, { recursive: true });
  const store = fileKeyStore({ directory, passphrase: "correct horse" });
  const record = await store.get(testHash(1));
  assert.equal(record?.label, "Prices of a week");
  assert.equal(record?.packageKey, SECRET);
  await assertCode(fileKeyStore({ directory, passphrase: "wrong" }).get(testHash(1)), "KEY_STORE_PASSPHRASE_WRONG");
  await store.put(record as JobRecord);
  assert.equal(JSON.parse(await readFile(join(directory, `${testHash(1)}.json`), "utf8")).version, 2);
  assert.deepEqual(await fileKeyStore({ directory, passphrase: "correct horse" }).get(testHash(1)), record);
});

test("with a requester's key, only the summary stays readable", async (t) => {
  const directory = await folder(t);
  const asked: string[] = [];
  const keyed = (fill: number): ReturnType<typeof fileKeyStore> =>
    fileKeyStore({
      directory,
      key: async (requester) => {
        asked.push(requester);
        return new Uint8Array(32).fill(fill);
      },
    });
  await checkStore(keyed(1));
  const record = makeRecord(1, { label: "mine" });
  await keyed(1).put(record);
  assert.deepEqual(new Set(asked), new Set([record.request.requester]));
  const file = join(directory, `${testHash(1)}.json`);
  const text = await readFile(file, "utf8");
  assert.ok(!text.includes(SECRET.slice(2)) && !text.includes("because"));

  asked.length = 0;
  const expected = {
    jobId: testHash(1),
    requester: record.request.requester,
    token: record.request.token,
    label: "mine",
    createdAt: 1_001,
    createdAtBlock: 7,
    isSent: true,
    expiry: record.request.expiry,
  };
  assert.deepEqual(await keyed(1).summary(testHash(1)), expected);
  assert.deepEqual(await fileKeyStore({ directory }).summary(testHash(1)), expected);
  assert.deepEqual(asked, [], "nobody is asked for a key");
  await assertCode(fileKeyStore({ directory }).get(testHash(1)), "KEY_STORE_LOCKED");
  await assertCode(keyed(2).get(testHash(1)), "KEY_STORE_PASSPHRASE_WRONG");
  // The summary is authenticated, so a changed label fails to decrypt.
  await writeFile(file, text.replace('"mine"', '"ours"'));
  await assertCode(keyed(1).get(testHash(1)), "KEY_STORE_PASSPHRASE_WRONG");
});

test("without a secret, it opens and updates a plain record, but stores no new one", async (t) => {
  const directory = await folder(t);
  await writePlain(directory, 1, makeRecord(1));
  const store = fileKeyStore({ directory });

  await store.put(makeRecord(1, { publishedAt: 9 }));
  await assertCode(store.put(makeRecord(2)), "STORE_NEEDS_PASSPHRASE");
  assert.deepEqual(await store.list(), [makeRecord(1, { publishedAt: 9 })]);
});
