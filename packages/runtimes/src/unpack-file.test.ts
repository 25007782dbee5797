import assert from "node:assert/strict";
import { createHash } from "node:crypto";
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { pathToFileURL } from "node:url";
import { brotliCompressSync } from "node:zlib";
import { unpackFile } from "./unpack-file.ts";

test("unpacks an interpreter once, and again if the cached copy is corrupt", async () => {
  const folder = mkdtempSync(join(tmpdir(), "quorate runtimes "));
  const [packed, keep] = [join(folder, "packed.br"), join(folder, "kept")];
  const content = Buffer.from("interpreter ".repeat(10));
  const sha256 = createHash("sha256").update(content).digest("hex");
  const read = async (): Promise<string> =>
    Buffer.from(await unpackFile(pathToFileURL(packed), { cid: "", bytes: content.length, sha256 }, keep)).toString();
  try {
    writeFileSync(packed, brotliCompressSync(content));
    assert.equal(await read(), content.toString());
    assert.deepEqual(readdirSync(keep), [sha256]);
    writeFileSync(join(keep, sha256), "interpreted");
    assert.equal(await read(), content.toString());
    assert.equal(readFileSync(join(keep, sha256), "utf8"), content.toString());
    rmSync(packed);
    assert.equal(await read(), content.toString());
  } finally {
    rmSync(folder, { recursive: true });
  }
});
