import "fake-indexeddb/auto";
import assert from "node:assert/strict";
import { test } from "node:test";
import { isQuorateError } from "@quorate/core";
import { encodeSubjectState, type SubjectState, subjectStateId } from "@quorate/sdk/internal/queries";
import { assertCode, damagedJson, testAddress } from "@quorate/testkit";
import type { Records } from "./backup.ts";
import { exportBackup, openBackup } from "./backup-file.ts";
import { planRestore } from "./restore.ts";

const header = { format: "quorate-backup", version: 2, kdf: "PBKDF2-SHA-256", iterations: 1, cipher: "AES-256-GCM" };
const base64 = (bytes: Uint8Array): string => Buffer.from(bytes).toString("base64");

/** A backup as the app writes it, but for the time that the real number of iterations takes. */
async function buildBackup(content: string, version = header.version): Promise<Record<string, unknown>> {
  const [salt, iv] = [new Uint8Array(16).fill(1), new Uint8Array(12).fill(2)];
  const material = await crypto.subtle.importKey("raw", Buffer.from("words"), "PBKDF2", false, ["deriveKey"]);
  const derivation = { name: "PBKDF2", hash: "SHA-256", salt, iterations: 1 };
  const key = await crypto.subtle.deriveKey(derivation, material, { name: "AES-GCM", length: 256 }, false, ["encrypt"]);
  const additionalData = Buffer.from(Object.values({ ...header, version }).join("/"));
  const data = await crypto.subtle.encrypt({ name: "AES-GCM", iv, additionalData }, key, Buffer.from(content));
  return { ...header, version, salt: base64(salt), iv: base64(iv), data: base64(new Uint8Array(data)) };
}
const open = (json: unknown): Promise<Records> => openBackup(new Blob([JSON.stringify(json)]), "words");

const of = { chainId: 1, market: testAddress(2), provider: testAddress(1), subjectKey: [1n, 2n] as const };
const state: SubjectState = { version: 1, stateId: subjectStateId(of), ...of, persons: {}, seen: [], consents: [] };
const nothing: Records = { jobs: {}, queries: {}, subjects: {}, runs: {}, sending: {}, drafts: {}, settings: {} };
const records: Records = { ...nothing, subjects: { [state.stateId]: encodeSubjectState(state) } };

test("opens a backup only with its passphrase, and explains failures", async () => {
  const text = await exportBackup(records, "correct horse battery");
  assert.equal(text.includes(state.stateId), false, "nothing of it is readable");
  assert.deepEqual(await openBackup(new Blob([text]), "correct horse battery"), records);

  await assertCode(open(JSON.parse(text)), "BACKUP_PASSPHRASE_WRONG");
  await assertCode(open({}), "BACKUP_UNREADABLE");
  await assertCode(open({ ...JSON.parse(text), version: 3 }), "BACKUP_UNREADABLE");
  await assertCode(exportBackup(records, "short"), "PASSPHRASE_TOO_SHORT");
});

test("writes no backup that would be too large to open", async () => {
  const drafts = { request: "x".repeat(200 * 2 ** 20) };
  await assertCode(exportBackup({ ...nothing, drafts }, "correct horse battery"), "BACKUP_TOO_LARGE");
});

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
  const released = { jobs: {}, queries: {}, subjects: records.subjects };
  assert.deepEqual(await open(await buildBackup(JSON.stringify(released), 1)), records);
});

test("rejects a backup whose version can't be converted to text", async () => {
  const { message } = await assertCode(open({ ...header, version: { toString: 1 } }), "BACKUP_UNREADABLE");
  assert.match(message, /version \{"toString":1\} belongs to another/);
});

test("validates each record of an untrusted backup against its key", async () => {
  const { stateId } = state;
  for (const json of damagedJson([records], 2, 300)) {
    try {
      const plan = await planRestore(await open(await buildBackup(JSON.stringify(json))));
      // The other sections take records of any name, as restore.test.ts shows.
      const add = plan.add.filter(({ section }) => ["jobs", "queries", "subjects"].includes(section));
      assert.deepEqual(
        add.map(({ section, name }) => [section, name]),
        add.map(() => ["subjects", stateId]),
      );
    } catch (error) {
      assert.ok(isQuorateError(error, "BACKUP_UNREADABLE"), `${JSON.stringify(json).slice(0, 1_000)}: ${error}`);
    }
  }
  const swapped = { ...nothing, subjects: { other: encodeSubjectState(state) } };
  assert.equal((await planRestore(swapped)).damaged.length, 1);
});

test("rejects a backup that is too large or too deeply nested", async () => {
  const deep = `${"[".repeat(100_000)}${"]".repeat(100_000)}`;
  await assertCode(openBackup(new Blob([deep]), "words"), "BACKUP_UNREADABLE");
  await assertCode(buildBackup(deep).then(open), "BACKUP_UNREADABLE");
  // Its size is looked at before anything is read.
  const large = Object.defineProperty(new Blob(), "size", { value: 2 ** 40 });
  await assertCode(openBackup(large, "words"), "BACKUP_UNREADABLE");
});
