import assert from "node:assert/strict";
import { describe, it } from "node:test";
import { encodePackage } from "@quorate/core";
import { engines } from "@quorate/sandbox/internal";
import { buildParts, getContentKey } from "./build-parts.ts";
import { type DraftFile, emptyDraft, readDraft } from "./draft.ts";
import { addFiles, findProgramProblem, getEngineName } from "./files.ts";
import { loadParts } from "./load-parts.ts";
import { unpackProgram } from "./unpack-program.ts";

const utf8 = (text: string): Uint8Array => new TextEncoder().encode(text);
const program: DraftFile = { name: "sum.js", bytes: utf8("export default 1") };
const data: readonly DraftFile[] = [{ name: "prices.csv", bytes: utf8("1\n2\n") }];

describe("a program that is dropped", () => {
  it("gets the engine for its file extension", () => {
    assert.equal(getEngineName("a.js"), "quickjs");
    assert.equal(getEngineName("A.MJS"), "quickjs");
    assert.equal(getEngineName("a.wasm"), "wasi-p1");
    assert.equal(getEngineName("A.py"), "wasi-p1");
    assert.equal(getEngineName("a.exe"), undefined);
  });

  it("is rejected with a reason if no engine can run it", () => {
    const module = Uint8Array.of(0, 0x61, 0x73, 0x6d, 1, 0, 0, 0);
    const component = Uint8Array.of(0, 0x61, 0x73, 0x6d, 0x0d, 0, 1, 0);
    assert.equal(findProgramProblem(program), undefined);
    assert.equal(findProgramProblem({ name: "p.wasm", bytes: module }), undefined);
    assert.match(findProgramProblem({ name: "p.wasm", bytes: component }) ?? "", /component/);
    assert.match(findProgramProblem({ name: "p.wasm", bytes: utf8("hello") }) ?? "", /isn't WebAssembly/);
    assert.match(findProgramProblem({ name: "p.exe", bytes: utf8("1") }) ?? "", /can't run here/);
    assert.match(findProgramProblem({ name: "p.py", bytes: Uint8Array.of(0xff) }) ?? "", /isn't text in UTF-8/);
  });
});

it("sorts dropped files into program and data, with names that are valid in a package", () => {
  const csv = { name: "Umsätze 2026.csv", bytes: utf8("a\n") };
  const { files, notices } = addFiles({ program: undefined, data: [...data, program] }, [csv, program]);
  assert.deepEqual(files, { program, data: [...data, { ...csv, name: "Umsatze_2026.csv", givenName: csv.name }] });
  assert.deepEqual(notices, []);
  const only = addFiles({ program: undefined, data: [] }, [csv]);
  assert.match(only.notices.join(), /can't run here/);
  const beside = addFiles(files, [{ name: "helper.js", bytes: utf8("1") }]);
  assert.deepEqual([beside.files.program?.name, beside.files.data.at(-1)?.name], ["sum.js", "helper.js"]);
});

it("replaces a script, a data file or a batch's input that is dropped again", () => {
  const make = (text: string) => {
    const file = (name: string) => ({ name, bytes: utf8(text) });
    return { program: file("sales.py"), data: [file("rates.csv")], each: [file("may.csv")] };
  };
  const corrected = make("480");

  const { files, notices } = addFiles(make("240"), Object.values(corrected).flat());
  assert.deepEqual(files, corrected);
  assert.deepEqual(notices, ["sales.py was replaced with the new version."]);
});

describe("the parts of a package", () => {
  it("are a package that can be encoded", () => {
    const draft = { ...emptyDraft, args: "a\nb\n", stdin: "prices.csv" };
    const parts = buildParts(draft, { program, data }, engines);
    assert.ok(parts.problems === undefined);
    assert.deepEqual(parts.manifest.args, ["a", "b"]);
    assert.equal(parts.manifest.limits.memoryBytes, 64 * 1024 ** 2);
    assert.ok(encodePackage(parts).length > 0);
  });

  it("report a problem for each invalid field", () => {
    const draft = {
      ...emptyDraft,
      stdin: "gone.csv",
      limits: { fuelMillions: "0", memoryMiB: "x", outputKiB: "65537", wallTimeS: "1.5" },
    };
    const { problems } = buildParts(draft, { program: undefined, data }, engines);
    assert.ok(problems !== undefined);
    assert.match(problems.program ?? "", /Choose what to do/);
    assert.match(problems.stdin ?? "", /isn't one of the data files/);
    assert.deepEqual(Object.keys(problems.limits), ["fuelMillions", "memoryMiB", "outputKiB", "wallTimeS"]);
  });

  it("get a different key when one byte or argument differs", async () => {
    const keyOf = async (args: string, files: readonly DraftFile[]): Promise<string> => {
      const parts = buildParts({ ...emptyDraft, args }, { program, data: files }, engines);
      assert.ok(parts.problems === undefined);
      return await getContentKey(parts);
    };
    const key = await keyOf("a", data);
    assert.equal(await keyOf("a", [{ name: "prices.csv", bytes: utf8("1\n2\n") }]), key);
    assert.notEqual(await keyOf("b", data), key);
    assert.notEqual(await keyOf("a", [{ name: "prices.csv", bytes: utf8("1\n3\n") }]), key);
  });
});

it("a stored draft is read with defaults, and one of another version is not", () => {
  assert.deepEqual(readDraft(undefined), emptyDraft);
  assert.deepEqual(readDraft({ version: 2, step: 4 }), emptyDraft);
  const read = readDraft({ version: 1, step: 3, label: "May", limits: { fuelMillions: "5" }, terms: { seats: "5" } });
  assert.equal(read.label, "May");
  assert.deepEqual(read.limits, { ...emptyDraft.limits, fuelMillions: "5" });
  assert.equal(read.terms.seats, "5");
});

it("gives the user's own program its files under their names, and makes the same form of its package", async () => {
  const given = ["May sales.csv", "Größe.csv", "b.ts"].map((name) => ({ name, bytes: utf8("") }));
  const program = { name: "a.ts", bytes: utf8('import "./b"') };
  const { files, notices } = addFiles({ program, data: [] }, given);
  const parts = buildParts({ ...emptyDraft, source: "file", args: "x", stdin: "Gro_e.csv" }, files, engines);
  assert.ok(parts.problems === undefined);
  assert.deepEqual([[...parts.files.keys()], notices], [["a.ts", ...given.map(({ name }) => name)], []]);

  const pkg = await loadParts(parts);
  assert.deepEqual(pkg.manifest.engine, parts.manifest.engine);
  const unpacked = unpackProgram(pkg);
  assert.partialDeepStrictEqual(unpacked, { program, args: ["x"], stdin: "stdin.csv" });
  assert.deepEqual(
    unpacked?.data.map(({ name, givenName = name }) => givenName),
    ["b.ts", "May sales.csv", "Größe.csv", "stdin.csv"],
  );

  const lua = addFiles({ program: { name: "a.lua", bytes: utf8("") }, data: [] }, given);
  assert.match(lua.notices.join(), /^Größe\.csv is called Gro_e\.csv here[^,]*$/);
});
