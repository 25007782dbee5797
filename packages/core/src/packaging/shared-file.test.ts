import assert from "node:assert/strict";
import { Hash } from "node:crypto";
import { test } from "node:test";
import { assertCode, buildPackage } from "@quorate/testkit";
import { utf8 } from "../bytes.ts";
import { contentHashOf } from "./content-hash.ts";
import { decodePackage, encodePackage } from "./package.ts";
import { completePackage, readSharedFile, shareFile } from "./shared-file.ts";

/** Serves a file's blocks, and counts the reads. */
function store(blocks: ReturnType<typeof shareFile>["blocks"]) {
  const byCid = new Map(blocks.map(({ cid, bytes }) => [cid, bytes]));
  const asked: string[] = [];
  return {
    asked,
    getBlock: async (cid: string) => {
      asked.push(cid);
      return byCid.get(cid) ?? assert.fail(`${cid} is unknown`);
    },
  };
}

const large = new Uint8Array(2_500_000).map((_, index) => index % 251);

test("a shared file has its IPFS CID, and can be read by it", async () => {
  assert.deepEqual(shareFile(utf8("hello world")).shared, {
    cid: "bafkreifzjut3te2nhyekklss27nh3k72ysco7y32koao5eei66wof36n5e",
    bytes: 11,
  });
  for (const bytes of [utf8("hello world"), large]) {
    const { shared, blocks } = shareFile(bytes);
    assert.deepEqual(await readSharedFile(shared, store(blocks).getBlock), bytes);
  }
});

test("rejects a file that exceeds its declared size before fetching its blocks", async () => {
  const { shared, blocks } = shareFile(large);
  const { asked, getBlock } = store(blocks);
  await assertCode(readSharedFile({ ...shared, bytes: 1_000 }, getBlock), "PACKAGE_MISMATCH");
  assert.deepEqual(asked, [shared.cid]);
  const small = shareFile(utf8("hello"));
  await assertCode(readSharedFile({ ...small.shared, bytes: 4 }, store(small.blocks).getBlock), "PACKAGE_MISMATCH");
});

test("a package is bound to its shared files without including them", async () => {
  const { shared, blocks } = shareFile(large);
  const whole = buildPackage({ shared: { "python.wasm": shared }, program: "python.wasm" }, { "python.wasm": large });
  const encoded = encodePackage(whole);
  assert.ok(encoded.length < 1_000);
  const decoded = decodePackage(encoded);
  assert.deepEqual([...decoded.files.keys()], ["main.js"]);
  assert.deepEqual(await completePackage(decoded, (file) => readSharedFile(file, store(blocks).getBlock)), {
    manifest: whole.manifest,
    files: new Map([...decoded.files, ["python.wasm", large]]),
  });
  const key = new Uint8Array(32);
  const other = buildPackage({ shared: { "python.wasm": shareFile(utf8("x")).shared }, program: "python.wasm" });
  assert.notEqual(contentHashOf(key, encodePackage(other)), contentHashOf(key, encoded));
});

test("shared files have the same name and size limits as others", async () => {
  const { shared } = shareFile(utf8("x"));
  const wrong = [
    {},
    { "../x": shared },
    { x: { ...shared, cid: "x" } },
    { x: { ...shared, bytes: 2 ** 27 }, y: { ...shared, bytes: 2 ** 27 } },
  ];
  for (const files of wrong) {
    await assertCode(() => encodePackage(buildPackage({ shared: files })), "MANIFEST_MALFORMED");
  }
  await assertCode(() => encodePackage(buildPackage({ shared: { "main.js/x": shared } })), "PACKAGE_MALFORMED");
});

test("hashes a file once, however often it's shared", (t) => {
  const update = t.mock.method(Hash.prototype, "update");
  const bytes = large.slice();

  assert.deepEqual(shareFile(bytes), shareFile(bytes));

  const hashed = update.mock.calls.reduce((sum, { arguments: [data] }) => sum + Buffer.byteLength(data), 0);
  assert.equal(Math.round(hashed / bytes.length), 1);
});

test("notices a change to a file or its blocks since it was last shared", () => {
  for (const bytes of [large.slice(), Buffer.from(large)]) {
    shareFile(bytes);
    bytes.fill(255, bytes.length - 1);
    const expected = shareFile(new Uint8Array(bytes));
    assert.deepEqual(shareFile(bytes), expected);

    for (const block of shareFile(bytes).blocks) block.bytes.fill(0);
    assert.deepEqual(shareFile(bytes), expected);
  }
});
