import assert from "node:assert/strict";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { concatHex, hexToBytes, numberToHex } from "viem";
import { findLeaks, type PublicBytes, readFolderBytes, splitIntoWords } from "./public-bytes.ts";

const word = (value: bigint): `0x${string}` => numberToHex(value, { size: 32 });
const input = (...parts: readonly `0x${string}`[]): PublicBytes => ({
  where: "input of transaction 0x1",
  bytes: hexToBytes(concatHex(["0x12345678", ...parts])),
});
const text = (value: string): PublicBytes => ({ where: "relay", bytes: new TextEncoder().encode(value) });

test("finds a number as a word, even in a nested call, and in decimal and hex", async () => {
  const canaries = [{ name: "income", value: 120_205n }];
  const forms = async (...all: readonly PublicBytes[]) => (await findLeaks(all, canaries)).map(({ form }) => form);
  assert.deepEqual(await forms(input(word(1n), word(120_205n))), ["word"]);
  assert.deepEqual(await forms(input("0xa9059cbb", word(120_205n))), ["word"]);
  assert.deepEqual(await forms(text('{"income":120205}')), ["decimal"]);
  assert.deepEqual(await forms(text(`"${word(120_205n)}"`)), ["hex word"]);
});

test("finds a key at any offset, but no amount that is a small field and the start of the next", async () => {
  const key = 2n ** 64n;
  assert.equal((await findLeaks([input("0xff", word(key))], [{ name: "key", value: key }])).length, 1);

  const hash = `0xd58d${"ab".repeat(30)}` as const;
  const amounts = [0xd58dn, 0x01d58dn].map((value) => ({ name: "amount", value }));
  assert.deepEqual(await findLeaks([input(word(0n), hash), input(word(1n), hash)], amounts), []);
});

test("ignores short numbers, and numbers inside longer ones", async () => {
  assert.deepEqual(await findLeaks([text("1120205"), text("1202050")], [{ name: "income", value: 120_205n }]), []);
  assert.deepEqual(await findLeaks([text("score 720")], [{ name: "score", value: 720n }]), []);
  const hash = "9c1f120205be7704a1d2c3b4a5968778695a4b3c2d1e0f9a8b7c6d5e4f3a2b1c";
  const income = [{ name: "income", value: 120_205n }];
  assert.deepEqual(await findLeaks([text(`{"hash":"0x${hash}"}`), text(hash.toUpperCase())], income), []);
  assert.equal((await findLeaks([text("EUR120205EUR"), text("120205")], income)).length, 2);
});

test("finds text as is, in hex and in base64", async () => {
  const canaries = [{ name: "name", value: "NADIA PARK" }];
  assert.deepEqual(await findLeaks([text('"NADIA PARK"')], canaries), [
    { canary: "name", form: "text", where: "relay" },
  ]);
  assert.equal((await findLeaks([text(Buffer.from("NADIA PARK").toString("hex"))], canaries))[0]?.form, "hex");
  assert.equal((await findLeaks([text(Buffer.from("NADIA PARK!").toString("base64"))], canaries))[0]?.form, "base64");
});

test("tells apart secrets that begin alike, and ignores one that is cut off", async () => {
  const canaries = ["NADIA PARK", "NADIA PETROV", "NADIA ROSSI"].map((value) => ({ name: value, value }));
  const leaks = await findLeaks([text("NADIA PETROV, NADIA PARK, NADIA ROSS")], canaries);
  assert.deepEqual(
    leaks.map(({ canary }) => canary),
    ["NADIA PARK", "NADIA PETROV"],
  );
});

test("reports each copy of a file", async () => {
  const copies = ["relay 1", "relay 2"].map((where) => ({ ...text("120205"), where }));
  const leaks = await findLeaks(copies, [{ name: "income", value: 120_205n }]);
  assert.deepEqual(
    leaks.map(({ where }) => where),
    ["relay 1", "relay 2"],
  );
});

test("splits calldata into words after the selector, and logs from their start", () => {
  const log = { where: "log of transaction 0x1", bytes: hexToBytes(concatHex([word(7n), word(8n)])) };
  assert.deepEqual([...splitIntoWords([input(word(5n), word(6n)), log])], [5n, 6n, 7n, 8n]);
});

test("reads every file in a folder, recursively", async () => {
  const folder = mkdtempSync(join(tmpdir(), "quorate-bytes-"));
  try {
    writeFileSync(join(folder, "messages.db"), "secret income 120205");
    assert.equal((await findLeaks(readFolderBytes(folder), [{ name: "income", value: 120_205n }])).length, 1);
  } finally {
    rmSync(folder, { recursive: true });
  }
});

test("matches a whole word, not just its end", async () => {
  const search = (hex: string) =>
    findLeaks([{ where: "here", bytes: Buffer.from(hex, "hex") }], [{ name: "income", value: 0x01d4c0n }]);
  assert.deepEqual(await search(`${"00".repeat(29)}01d4c0`), [{ canary: "income", form: "word", where: "here" }]);
  assert.deepEqual(await search(`ff${"00".repeat(28)}01d4c0`), []);
  assert.deepEqual(await search(`${"00".repeat(28)}01d4c0`), []);
});
