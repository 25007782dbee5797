import assert from "node:assert/strict";
import { test } from "node:test";
import { canAnswer } from "./encoding-doubt.ts";
import { findEncodingDoubt, openText } from "./text.ts";

const latin1 = (text: string): Uint8Array => Buffer.from(text, "latin1");

async function read(bytes: Uint8Array, stated?: string, isByVoters?: boolean) {
  const { doubts, pieces } = await openText(() => [bytes], stated, isByVoters);
  const readings = doubts[0]?.readings.map(({ value, meaning }) => `${value}: ${meaning}`);
  return { readings, text: (await Array.fromAsync(pieces())).join("") };
}

test("UTF-8 and a file with a byte order mark raise no doubt", async () => {
  const marked = Buffer.from("\ufeffHélène", "utf16le");
  for (const bytes of [Buffer.from("Hélène"), Buffer.from("\ufeffHélène"), marked, Buffer.from(marked).swap16()])
    assert.deepEqual(await read(bytes), { readings: undefined, text: "Hélène" });
});

test("any other file offers each distinct reading, Windows-1252 first", async () => {
  const { readings } = await read(latin1("name\nJos\xe9\nH\xe9l\xe8ne\nH\xe9l\xe8ne\n"));
  assert.deepEqual(readings, [
    "windows-1252: Hélène, José",
    "windows-1250: Hélčne, José",
    "windows-1251: Hйlиne, Josй",
    "windows-1253: Hιlθne, Josι",
    "macintosh: HÈlËne, JosÈ",
    "cp850: HÚlÞne, JosÚ",
  ]);
});

test("readings that only differ in a rare word show that word", async () => {
  const { readings = [] } = await read(latin1(`${"\xe4a \xe4b \xe4c\n".repeat(9)}\xa3ukasz`));
  assert.deepEqual(readings.slice(0, 2), ["windows-1252: äa, äb, äc, £ukasz", "windows-1250: äa, äb, äc, Łukasz"]);
});

test("East Asian encodings and UTF-16 without its mark are offered, and read once they're stated", async () => {
  for (const [encoding, hex, name] of [
    ["shift_jis", "8e529363", "山田"],
    ["gbk", "d5c5c8fd", "张三"],
    ["euc-kr", "b1e8c3b6bcf6", "김철수"],
    ["big5", "b3afa46aa4e5", "陳大文"],
    ["utf-16le", "41006400", "Ad"],
    ["utf-16be", "00410064", "Ad"],
  ] as const) {
    const bytes = Buffer.from(hex, "hex");
    assert.ok((await read(bytes)).readings?.includes(`${encoding}: ${name}`), encoding);
    assert.deepEqual(await read(bytes, encoding), { readings: undefined, text: name });
  }
});

test("invalid bytes stop a table, but no voter's stop a count", async () => {
  const bytes = latin1("1\nM\xc3\xbcller\n\xff\n");
  await assert.rejects(read(bytes, "utf-8"), TypeError);

  assert.ok((await read(bytes, undefined, true)).readings?.includes("utf-8: Müller, \ufffd"));
  assert.equal((await read(bytes, "utf-8", true)).text, "1\nMüller\n\ufffd\n");
  assert.equal((await read(latin1("1\n\x8e\x52\n\xff"), "shift_jis", true)).text, "1\n山\n\ufffd");
  assert.equal((await read(Buffer.from("1\n\0Müller"), "cp850", true)).text, "1\n\0Müller");
});

test("a saved encoding only answers for a file of its kind", async () => {
  const listAnswers = async (bytes: Uint8Array): Promise<readonly string[]> => {
    const doubt = (await findEncodingDoubt(bytes)) ?? assert.fail();
    return ["utf-8", "utf-16le", "cp1141"].filter((saved) => canAnswer(doubt, saved));
  };
  assert.deepEqual(await listAnswers(latin1("K\xf6ln")), ["cp1141"]);
  assert.deepEqual(await listAnswers(Buffer.from("Köln", "utf16le")), ["utf-16le"]);
});
