import assert from "node:assert/strict";
import { test } from "node:test";
import type { ProgramDescription } from "@quorate/programs";
import { assertCode, testDomain, testHash } from "@quorate/testkit";
import { privateKeyToAccount } from "viem/accounts";
import { memoryRelays } from "../testing/memory-relays.ts";
import { findPrograms, publishProgram } from "./program-relays.ts";
import { readProgram, signProgram } from "./published-program.ts";

const author = privateKeyToAccount(testHash(1));
const other = privateKeyToAccount(testHash(2));
const source = "export default () => 42;\n";
const description: ProgramDescription = {
  name: "lottery",
  version: "1.0",
  title: "Lottery",
  about: "Draws numbers.",
  columns: [{ name: "name", about: "Who takes part." }],
  options: [{ name: "seed", about: "The number that nobody could choose." }],
  example: { file: "list.csv", text: "name\nAda\n", options: { seed: "1" } },
};

test("finds a published program by name, no matter who uploaded it", async () => {
  const relays = memoryRelays(testDomain);
  const versions = ["1.0", "1.10", "1.9"].map((version) => signProgram({ ...description, version }, source, author));
  for (const program of await Promise.all(versions)) await publishProgram(relays, program, other);
  await publishProgram(relays, await signProgram(description, "1", other), other);
  const found = await findPrograms(relays, "lottery");
  assert.deepEqual(
    found.map(({ version, author }) => [version, author]),
    [
      ["1.10", author.address],
      ["1.9", author.address],
      ["1.0", author.address],
      ["1.0", other.address],
    ],
  );
  assert.equal(await found[0]?.source(), source);
  assert.deepEqual(await findPrograms(relays, "draw"), []);
});

test("rejects a program that was changed after its author signed it", async () => {
  const { file } = await signProgram(description, source, author);
  assert.equal((await readProgram(file)).author, author.address);
  const json = JSON.parse(file);
  const changes: readonly object[] = [
    { source: "export default () => 43;\n" },
    { author: other.address },
    { description: { ...description, about: "Draws my number." } },
    { description: { ...description, version: "1.1" } },
  ];
  for (const change of changes) {
    const error = await assertCode(readProgram(JSON.stringify({ ...json, ...change })), "PROGRAM_MALFORMED");
    assert.match(error.message, /didn't sign it/);
  }
});

test("names the missing or invalid fields of a description", async () => {
  const wrong = { ...description, name: "Lottery!", about: "" };
  const error = await assertCode(signProgram(wrong, source, author), "PROGRAM_MALFORMED");
  assert.match(error.message, /name: expected lowercase letters.*about: /s);
  await assertCode(readProgram("<html>"), "PROGRAM_MALFORMED");
});
