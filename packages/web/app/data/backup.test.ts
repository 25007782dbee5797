import assert from "node:assert/strict";
import { test } from "node:test";
import { isQuorateError } from "@quorate/core";
import { encodeSubjectState, type SubjectState, subjectStateId } from "@quorate/sdk/internal/queries";
import { assertCode, damagedJson, testAddress } from "@quorate/testkit";
import { planImport, type Records } from "./backup.ts";
import { openBackup } from "./backup-file.ts";

const header = { format: "quorate-backup", version: 1, kdf: "PBKDF2-SHA-256", iterations: 1, cipher: "AES-256-GCM" };
const base64 = (bytes: Uint8Array): string => Buffer.from(bytes).toString("base64");

/** A backup as the app writes it, but for the time that the real number of iterations takes. */
async function buildBackup(content: string): Promise<Record<string, unknown>> {
  const [salt, iv] = [new Uint8Array(16).fill(1), new Uint8Array(12).fill(2)];
  const material = await crypto.subtle.importKey("raw", Buffer.from("words"), "PBKDF2", false, ["deriveKey"]);
  const derivation = { name: "PBKDF2", hash: "SHA-256", salt, iterations: 1 };
  const key = await crypto.subtle.deriveKey(derivation, material, { name: "AES-GCM", length: 256 }, false, ["encrypt"]);
  const additionalData = Buffer.from(Object.values(header).join("/"));
  const data = await crypto.subtle.encrypt({ name: "AES-GCM", iv, additionalData }, key, Buffer.from(content));
  return { ...header, salt: base64(salt), iv: base64(iv), data: base64(new Uint8Array(data)) };
}
const open = (json: unknown): Promise<Records> => openBackup(new Blob([JSON.stringify(json)]), "words");

const of = { chainId: 1, market: testAddress(2), provider: testAddress(1), subjectKey: [1n, 2n] as const };
const state: SubjectState = { version: 1, stateId: subjectStateId(of), ...of, persons: {}, seen: [], consents: [] };
const records: Records = {
  purses: {},
  recoveryKeys: {},
  jobs: {},
  runs: {},
  evidence: {},
  queries: {},
  subjects: { [state.stateId]: encodeSubjectState(state) },
};
const nothing: Records = { purses: {}, recoveryKeys: {}, jobs: {}, runs: {}, evidence: {}, queries: {}, subjects: {} };

test("a damaged backup either opens intact or is rejected with an error code", async () => {
  const sample = await buildBackup(JSON.stringify(records));
  assert.deepEqual(await open(sample), records);
  for (const json of damagedJson([sample], 1, 300)) {
    try {
      assert.deepEqual(await open(json), records);
    } catch (error) {
      const isRefused = ["BACKUP_UNREADABLE", "BACKUP_PASSPHRASE_WRONG"].some((code) => isQuorateError(error, code));
      assert.ok(isRefused, `${JSON.stringify(json).slice(0, 1_000)}: ${error}`);
    }
  }
});

test("a backup from before there were runs still opens", async () => {
  const { runs: _, purses: __, recoveryKeys: ___, evidence: ____, ...released } = records;
  assert.deepEqual(await open(await buildBackup(JSON.stringify(released))), records);
});

test("rejects a backup whose version can't be converted to text", async () => {
  const { message } = await assertCode(open({ ...header, version: { toString: 1 } }), "BACKUP_UNREADABLE");
  assert.match(message, /version \{"toString":1\} belongs to another/);
});

test("validates each record of an untrusted backup against its key", async () => {
  const { stateId } = state;
  for (const json of damagedJson([records], 2, 300)) {
    try {
      const { add } = planImport(await open(await buildBackup(JSON.stringify(json))), nothing);
      assert.deepEqual(
        add.map(({ store, key }) => [store, key]),
        add.map(() => ["subjects", stateId]),
      );
    } catch (error) {
      assert.ok(isQuorateError(error, "BACKUP_UNREADABLE"), `${JSON.stringify(json).slice(0, 1_000)}: ${error}`);
    }
  }
  const swapped = { ...nothing, subjects: { other: encodeSubjectState(state) } };
  assert.equal(planImport(swapped, nothing).damaged.length, 1);
});

test("rejects a backup that is too large or too deeply nested", async () => {
  const deep = `${"[".repeat(100_000)}${"]".repeat(100_000)}`;
  await assertCode(openBackup(new Blob([deep]), "words"), "BACKUP_UNREADABLE");
  await assertCode(buildBackup(deep).then(open), "BACKUP_UNREADABLE");
  // Its size is looked at before anything is read.
  const large = Object.defineProperty(new Blob(), "size", { value: 2 ** 40 });
  await assertCode(openBackup(large, "words"), "BACKUP_UNREADABLE");
});
