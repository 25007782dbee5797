import assert from "node:assert/strict";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type TestContext, test } from "node:test";
import { type PublishedProgram, signProgram } from "@quorate/sdk/internal";
import { testHash } from "@quorate/testkit";
import { privateKeyToAccount } from "viem/accounts";
import { createOutput } from "../output/output.ts";
import { run } from "../program.ts";

const [ada, mallory] = [privateKeyToAccount(testHash(1)), privateKeyToAccount(testHash(2))];

function sign(id: string, author = ada): Promise<PublishedProgram> {
  const [name = "", version = ""] = id.split("@");
  const example = { file: "list.csv", text: "", options: {} };
  const description = { name, version, title: "Fair draw", about: "Draws.", columns: [], options: [], example };
  return signProgram(description, `print("${author.address}")`, author);
}

function createHome(t: TestContext) {
  const home = mkdtempSync(join(tmpdir(), "quorate-programs-"));
  t.after(() => rmSync(home, { recursive: true, force: true }));
  const program = async (...argv: readonly string[]): Promise<string> => {
    let printed = "";
    const sink = { write: (text: string | Uint8Array) => (printed += Buffer.from(text).toString()) };
    await run(["--home", home, "program", ...argv], () => createOutput({ json: false, stdout: sink, stderr: sink }));
    return printed;
  };
  const add = async (id: string, author = ada, ...flags: readonly string[]): Promise<string> => {
    const file = join(home, "signed.json");
    writeFileSync(file, (await sign(id, author)).file);
    return program("add", file, ...flags);
  };
  return { home, program, add };
}

test("a file is added only if the named author signed it", async (t) => {
  const { program, add } = createHome(t);
  assert.match(await add("lottery@1.0", mallory, "--author", ada.address), /^USAGE_PROGRAM: .* is by 0x\w+, not by 0x/);
  assert.match(await add("lottery@1.0", ada, "--author", "0x12"), /^USAGE_ADDRESS/);
  assert.doesNotMatch(await program("list"), /lottery/);
  assert.match(await add("lottery@1.0", ada, "--author", ada.address.toLowerCase()), /^Fair draw 1.0, by 0x/);
});

test("a name has one author until all its versions are removed", async (t) => {
  const { program, add } = createHome(t);
  await add("lottery@1.0");
  assert.match(await add("lottery@2.0", mallory), /^USAGE_PROGRAM: .*program remove lottery@1\.0/);
  await add("lottery@1.1");
  assert.equal(await program("show", "lottery", "--source"), `print("${ada.address}")`);
  for (const id of ["lottery@1.0", "lottery@1.1"]) await program("remove", id);
  await add("lottery@2.0", mallory);
  assert.equal(await program("show", "lottery", "--source"), `print("${mallory.address}")`);
});

test("rejects a name that looks like a ready program's or another author's", async (t) => {
  const { add } = createHome(t);
  await add("lottery@1.0");
  for (const name of ["draw", "dravv", "draw-", "rewardroot", "reward-r0ot", "settlernent", "l0ttery", "iottery"])
    assert.match(await add(`${name}@3.0`, mallory), /^USAGE_PROGRAM/, name);
  for (const [id, author] of [
    ["drawing@1.0", mallory],
    ["lot-tery@1.0", ada],
  ] as const)
    assert.match(await add(id, author), /^Fair draw/, id);
});

test("if a release stored two authors under one name, the bare name resolves to neither", async (t) => {
  const { home, program } = createHome(t);
  mkdirSync(join(home, "programs"));
  for (const [id, author] of [
    ["lottery@1.0", ada],
    ["lottery@2.0", mallory],
  ] as const)
    writeFileSync(join(home, "programs", `${id}.json`), (await sign(id, author)).file);
  assert.match(await program("show", "lottery"), /^USAGE_PROGRAM: .*lottery@1\.0 by 0x\w+, lottery@2\.0 by 0x/);
  assert.equal(await program("show", "lottery@1.0", "--source"), `print("${ada.address}")`);
  await program("remove", "lottery@2.0");
  assert.equal(await program("show", "lottery", "--source"), `print("${ada.address}")`);
});
