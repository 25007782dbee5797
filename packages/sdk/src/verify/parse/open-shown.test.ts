import assert from "node:assert/strict";
import { test } from "node:test";
import { derivePackageKeys, encodePackage, type ShownParts, shareFile, showParts, utf8 } from "@quorate/core/internal";
import { findProgram, type Program } from "@quorate/programs";
import { buildManifest, buildRequest, testHash } from "@quorate/testkit";
import { concat, keccak256, sha256, stringToHex } from "viem";
import { mockJobMarket } from "../../client/mock/index.ts";
import { makePackage, type PreparedPackage } from "../../programs/make-package.ts";
import { examplePackage } from "../../testing/example-package.ts";
import { isFailure } from "../findings.ts";
import { type Certificate, type CertificateShows, parseCertificate, type ShownPackage } from "./certificate.ts";
import { openShown } from "./open-shown.ts";

const [foreignFiles, noProgram, newerProgram] = ["foreignFiles", "noProgram", "newerProgram"];
const market = mockJobMarket();
const example = await examplePackage(findProgram("totals") as Program);
const ready = makePackage(example);
const manifest = buildManifest({ engine: example.manifest.engine });
const script = makePackage({ manifest, files: { "main.js": "print(1)", "lib.js": "print(3)" }, shared: ["lib.js"] });

async function open(prepared: PreparedPackage, shows: CertificateShows, changes: object = {}) {
  const certificate = parseCertificate(market.certificate("", { prepared, shows }));
  const opened = await openShown({ ...certificate, package: { ...certificate.package, ...changes } as ShownPackage });
  if (isFailure(opened)) throw new Error(opened.code);
  return opened;
}

function showOnly({ packageKey, package: pkg }: PreparedPackage, names: string[]): object {
  return showParts(derivePackageKeys(packageKey).contentKey, pkg, names);
}

test("opens a script's shared files, and fills in a ready program", async () => {
  for (const shows of ["program", "everything"] as const) {
    assert.deepEqual((await open(script, shows))?.files.get("lib.js"), utf8("print(3)"));
    assert.deepEqual((await open(ready, shows))?.files.get("totals.js"), example.files.get("totals.js"));
  }
});

const withDecoy = encodePackage({ ...example, files: new Map(example.files).set("totals.js", utf8("decoy")) });
const withEmptyData = makePackage({ ...example, files: new Map(example.files).set("a.csv", utf8("")) });

for (const [what, prepared, shows, changes, message] of [
  [
    "a shared file with other content of the same length",
    script,
    "everything",
    { shared: { "lib.js": utf8("print(4)") } },
    foreignFiles,
  ],
  ["a shared file under another name", script, "everything", { shared: { "main.js": utf8("print(3)") } }, foreignFiles],
  ["an empty shared file", script, "everything", { shared: { "lib.js": utf8("") } }, foreignFiles],
  ["another content key", script, "everything", { contentKey: testHash(1) }, foreignFiles],
  ["genuine parts without the program", script, "program", showOnly(script, []), noProgram],
  ["a ready program that isn't known", ready, "everything", { ready: "0".repeat(64) }, newerProgram],
  ["another ready program", ready, "everything", { ready: findProgram("draw")?.sha256 }, foreignFiles],
  [
    "another ready program among its parts",
    ready,
    "program",
    { ready: findProgram("draw")?.sha256 },
    /isn't part of it/,
  ],
  ["a file in the place of a ready program", ready, "everything", { bytes: withDecoy }, foreignFiles],
  [
    "a part in the place of a ready program",
    withEmptyData,
    "program",
    showOnly(withEmptyData, ["a.csv", "totals.js"]),
    foreignFiles,
  ],
  ["a ready program without a manifest", ready, "program", { parts: [] }, foreignFiles],
] as const) {
  test(`refuses ${what}`, async () => {
    await assert.rejects(open(prepared, shows, changes), { message });
  });
}

test("the parts may come in any order", async () => {
  const shown = parseCertificate(market.certificate("", { prepared: ready, shows: "program" })).package as ShownParts;
  assert.deepEqual(await open(ready, "program", { parts: shown.parts.toReversed() }), await open(ready, "program"));
});

test("refuses an empty shared file even if the manifest has its CID, since no provider would take it", async () => {
  const empty = new Uint8Array();
  const bytes = utf8(JSON.stringify({ ...manifest, shared: { "main.js": { ...shareFile(empty).shared, bytes: 1 } } }));
  const salt = testHash(1);
  const hashes = [keccak256(concat([salt, sha256(bytes)]))];
  const contentHash = keccak256(concat([stringToHex("quorate/package-parts/v1", { size: 32 }), ...hashes]));

  const shown: ShownPackage = { hashes, parts: [{ index: 0, salt, name: "", bytes }], shared: { "main.js": empty } };
  const certificate = { request: buildRequest({ contentHash }), package: shown } as Certificate;
  assert.partialDeepStrictEqual(await openShown(certificate), { code: foreignFiles });
});
