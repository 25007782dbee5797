import assert from "node:assert/strict";
import { createHash } from "node:crypto";
import { test } from "node:test";
import { assertCode, buildPackage } from "@quorate/testkit";
import { type Hex, hexToBytes, keccak256 } from "viem";
import { concatBytes, utf8 } from "../bytes.ts";
import { contentHashOf, openParts, programFileOf, programHashOf, type ShownParts, showParts } from "./content-hash.ts";
import { encodePackage } from "./package.ts";

const key = new Uint8Array(32).fill(3);
const engine = { name: "quickjs", version: "0.32.0+4" } as const;
const pkg = buildPackage({ engine }, { "list.csv": utf8("Ada,1"), "rules/weights.json": utf8("{}") });
const contentHash = contentHashOf(key, encodePackage(pkg));
const program = pkg.files.get(pkg.manifest.program) as Uint8Array;
const shown = showParts(key, pkg, [pkg.manifest.program]);

test("discloses a program and manifest without the names, sizes or number of other files", () => {
  const { manifest, files } = openParts(contentHash, shown);
  assert.deepEqual(manifest, pkg.manifest);
  assert.deepEqual([...files], [[pkg.manifest.program, program]]);
  assert.equal(shown.hashes.length, 8);
  assert.equal(showParts(key, buildPackage({ engine }), []).hashes.length, 8);
  assert.doesNotMatch(JSON.stringify(shown), /list|rules/);
});

test("binds a disclosed program to the content hash by its SHA-256", () => {
  const part = shown.parts.find(({ name }) => name === pkg.manifest.program);
  assert.ok(part !== undefined);
  const digest = createHash("sha256").update(program).digest();
  assert.equal(programHashOf(pkg), digest.toString("hex"));
  const leaf = keccak256(concatBytes(Buffer.from(part.salt.slice(2), "hex"), digest, utf8(part.name)));
  assert.equal(shown.hashes[part.index], leaf);
});

test("rejects a different program, manifest, name, index or hash list", async () => {
  const [manifest, file] = shown.parts;
  assert.ok(manifest !== undefined && file !== undefined);
  const forged: ShownParts[] = [
    { ...shown, parts: [manifest, { ...file, bytes: utf8("export default 42") }] },
    { ...shown, parts: [manifest, { ...file, name: "list.csv" }] },
    { ...shown, parts: [manifest, { ...file, index: 0 }] },
    { ...shown, parts: [manifest, { ...file, index: 99 }] },
    { ...shown, parts: [{ ...manifest, bytes: utf8("{}") }, file] },
    { ...shown, parts: [file] },
    { ...shown, hashes: [...shown.hashes].reverse() },
    { hashes: [], parts: [] },
  ];
  for (const each of forged) await assertCode(() => openParts(contentHash, each), "PACKAGE_MISMATCH");
});

/** Parts with any names, and the content hash that a requester can choose for them. */
function forgeParts(names: readonly string[]): [contentHash: Hex, shown: ShownParts] {
  const [manifest] = shown.parts;
  assert.ok(manifest !== undefined);
  const parts = [manifest, ...names.map((name, at) => ({ ...manifest, index: at + 1, name, bytes: utf8(`${at}`) }))];
  const hashes = parts.map(({ salt, name, bytes }) =>
    keccak256(concatBytes(hexToBytes(salt), createHash("sha256").update(bytes).digest(), utf8(name))),
  );
  const label = new Uint8Array(32);
  label.set(utf8("quorate/package-parts/v1"));
  return [keccak256(concatBytes(label, ...hashes.map((hash) => hexToBytes(hash)))), { hashes, parts }];
}

test("rejects unsafe and repeated names even when the content hash matches", async () => {
  assert.deepEqual([...openParts(...forgeParts(["main.js", "lib/a.js"])).files.keys()], ["main.js", "lib/a.js"]);
  const unsafe = [
    "../outside.txt",
    "a/../../b",
    "/etc/profile",
    "..\\a",
    "C:a",
    ".bashrc",
    "a//b",
    "",
    "a\nb",
    "\u001bc",
  ];
  for (const names of [...unsafe.map((name) => [name]), ["main.js"], ["main.js/a"]]) {
    await assertCode(() => openParts(...forgeParts(["main.js", ...names])), "PACKAGE_MALFORMED");
  }
});

test("hashes and discloses a package for an older engine only as a whole", async () => {
  const earlier = buildPackage({ engine: { name: "quickjs", version: "0.32.0+1" } });
  const plaintext = encodePackage(earlier);
  assert.equal(contentHashOf(key, plaintext), keccak256(concatBytes(key, plaintext)));
  await assertCode(() => showParts(key, earlier, []), "PACKAGE_IN_ONE_PIECE");
});

test("treats the script as the program when a package only references its interpreter", () => {
  const shared = { "python.wasm": { cid: "bafkreihdwdcefgh4dqkjv67uzcmw7ojee6xedzdetojuzjevtenxquvyku", bytes: 9 } };
  const script = buildPackage({ engine, program: "python.wasm", args: ["-O", "main.js", "list.csv"], shared });
  assert.equal(programFileOf(script), "main.js");
  assert.equal(programFileOf(pkg), "main.js");
  assert.equal(programHashOf(script), programHashOf(pkg));
});
