import assert from "node:assert/strict";
import { describe, it } from "node:test";
import { utf8, withDataNote } from "@quorate/core/internal";
import { listProgramFiles, type ProgramFile, parseProgramFiles, toOrderProgram, withOrderInput } from "./program.ts";

describe("orderable programs", () => {
  const limits = { fuel: 1, memoryBytes: 1, outputBytes: 65_536, wallTimeMs: 1 };
  const engine = { name: "quickjs", version: "0.32.0+8" } as const;
  const manifest = { version: 1, engine, program: "main.js", args: [], env: {}, limits } as const;
  const files = new Map([
    ["main.js", utf8("1")],
    ["a.txt", utf8("a")],
  ]);
  const program = toOrderProgram({ manifest, files });
  const published = listProgramFiles(program.package);
  const INVALID = { code: "ORDER_PROGRAM_INVALID" };

  it("are published in package order, and parse back to the same program", () => {
    assert.deepEqual(
      published.map(({ name }) => name),
      ["", "a.txt", "input", "main.js"],
    );
    assert.deepEqual(parseProgramFiles(published), program);
  });

  it("neither publish a table's record nor get another ID for it", () => {
    assert.deepEqual(toOrderProgram(withDataNote({ manifest, files }, "Secret heading")), program);
  });

  it("get another ID for other limits, code or file names", () => {
    const others = [
      { manifest: { ...manifest, limits: { ...limits, fuel: 2 } }, files },
      { manifest, files: new Map(files).set("main.js", utf8("2")) },
      {
        manifest,
        files: new Map([
          ["main.js", utf8("1")],
          ["b.txt", utf8("a")],
        ]),
      },
    ];
    for (const other of others) assert.notEqual(toOrderProgram(other).id, program.id);
  });

  it("can't have their own input, tasks, a larger output or too many files", () => {
    const many = Array.from({ length: 13 }, (_, index) => [`f${index}`, utf8("")] as const);
    for (const pkg of [
      { manifest: { ...manifest, stdin: "a.txt" }, files },
      { manifest, files: new Map(files).set("input", utf8("mine")) },
      { manifest: { ...manifest, tasks: [{ args: [] }] }, files },
      { manifest: { ...manifest, limits: { ...limits, outputBytes: 65_537 } }, files },
      { manifest, files: new Map([...files, ...many]) },
    ])
      assert.throws(() => toOrderProgram(pkg), INVALID);
  });

  it("reject published parts that providers would hash differently", () => {
    const [first, a, input, main] = published as [ProgramFile, ProgramFile, ProgramFile, ProgramFile];
    const spaced = { name: "", content: utf8(JSON.stringify(program.package.manifest, null, 1)) };
    const unsafe = { name: "../a", content: utf8("a") };
    for (const parts of [
      [],
      [first, main, input, a],
      [first, a, a, input, main],
      [spaced, a, input, main],
      [first, unsafe, input, main],
      [first, a, main],
    ])
      assert.throws(() => parseProgramFiles(parts), INVALID);
  });

  it("take an input up to the contract's limit", () => {
    assert.equal(withOrderInput(program, new Uint8Array(65_536)).files.get("input")?.length, 65_536);
    assert.throws(() => withOrderInput(program, new Uint8Array(65_537)), { code: "ORDER_INPUT_TOO_LARGE" });
  });
});
