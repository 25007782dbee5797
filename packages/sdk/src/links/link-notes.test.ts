import assert from "node:assert/strict";
import { createHash } from "node:crypto";
import { test } from "node:test";
import { type Package, utf8 } from "@quorate/core/internal";
import { assertCode, testHash } from "@quorate/testkit";
import { memoryRunStore } from "../store/run-store.ts";
import { getJobNoteKey, listJobNotes, notePrivateFilters, openLinkNotes, readJobNote } from "./link-notes.ts";

const files = new Map([
  ["stv.js", utf8("count")],
  ["ballots.csv", utf8("1\nZoë\n")],
]);
const key = createHash("sha256").update("5:count7:1\nZoë\n").digest("hex");

test("finds a job's note as the command line of 0.6.0 stored it, and only for its own link", async () => {
  const store = memoryRunStore();
  const notes = openLinkNotes(store, { hash: testHash(1) });
  const note = { version: 1, jobId: testHash(7), showsData: false };
  await notes.put(key, `${JSON.stringify(note)}\n`);
  await notePrivateFilters(notes);

  assert.deepEqual(await readJobNote(notes, getJobNoteKey({ files } as unknown as Package)), note);
  assert.deepEqual(await listJobNotes(notes), [note]);
  assert.deepEqual(await listJobNotes(openLinkNotes(store, { hash: testHash(2) })), []);
});

test("doesn't take a damaged note for a job that was never paid for", async () => {
  const notes = memoryRunStore();
  await notes.put(key, "{");
  await assertCode(readJobNote(notes, key), "USAGE_FILE");
});
