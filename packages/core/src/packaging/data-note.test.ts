import assert from "node:assert/strict";
import { test } from "node:test";
import { openDataNote, readDataNote, sealDataNote, withDataNote } from "./data-note.ts";
import { parseManifest } from "./manifest.ts";

const limits = { fuel: 1, memoryBytes: 1, outputBytes: 1, wallTimeMs: 1 };
const engine = { name: "quickjs", version: "1" };
const manifest = parseManifest({ version: 1, engine, program: "a.js", args: [], env: { TZ: "UTC" }, limits });
const plain = { manifest, files: new Map() };
const key = new Uint8Array(32).fill(1);

test("a long note fits a manifest, and only the content key opens it", () => {
  const pkg = withDataNote(plain, `a${"🗳".repeat(5_000)}`);
  const sealed = sealDataNote(pkg, key);
  for (const each of [pkg, sealed]) assert.deepEqual(parseManifest(each.manifest), each.manifest);

  assert.deepEqual(openDataNote(sealed, key), pkg);
  assert.deepEqual(openDataNote(sealed, new Uint8Array(32)), sealed);
  assert.deepEqual(withDataNote(sealed, undefined), plain);
});

test("sealing is repeatable, and hides a note's exact length", () => {
  const seal = (note: string) => readDataNote(sealDataNote(withDataNote(plain, note), key));
  assert.equal(seal("a"), seal("a"));
  assert.equal(seal("a")?.length, seal("b".repeat(500))?.length);
});
