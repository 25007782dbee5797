import assert from "node:assert/strict";
import { test } from "node:test";
import { utf8 } from "../bytes.ts";
import { readArchive } from "./archive.ts";
import { readProgramResult } from "./program-result.ts";

/** `tar --format=ustar` of a file `a` containing `1`, without the owner, time and mode, which the sandbox omits. */
function archive(name: string, { at = 0, byte = 0 } = {}): Uint8Array {
  const bytes = new Uint8Array(2_048);
  bytes.set(utf8(name));
  bytes.set(utf8("0000644\x000000000\x000000000\x0000000000001\x0000000000000\x00        0"), 100);
  bytes.set(utf8("ustar\x0000"), 257);
  const sum = bytes.reduce((total, one) => total + one, 0);
  bytes.set(utf8(`${sum.toString(8).padStart(6, "0")}\x00 1`), 148);
  bytes[156] = 0x30;
  bytes[512] = 0x31;
  if (at > 0) bytes[at] = byte;
  return bytes;
}

test("recognizes output files by their canonical archive", () => {
  const { output, files } = readProgramResult(archive("files/a"));
  assert.deepEqual([output, [...files]], [new Uint8Array(0), [["a", utf8("1")]]]);
  const others = [
    utf8("42\n"),
    new Uint8Array(0),
    archive("a"),
    archive("stdout"),
    ...["../a", "/etc/a", "a//b", "./a", "a/../../b", ".bashrc", "a\\b", "a\nb", ""].map((name) =>
      archive(`files/${name}`),
    ),
    archive("files/a", { at: 110, byte: 0x31 }),
    archive("files/a", { at: 300, byte: 0x31 }),
    archive("files/a", { at: 513, byte: 1 }),
    archive("files/a", { at: 2_047, byte: 1 }),
    archive("files/a").subarray(0, 1_536),
  ];
  for (const result of others) assert.deepEqual(readProgramResult(result), { output: result, files: new Map() });
  assert.equal(readArchive(archive("a"))?.[0]?.name, "a");
});
