import assert from "node:assert/strict";
import {
  closeSync,
  ftruncateSync,
  mkdirSync,
  mkdtempSync,
  openSync,
  rmSync,
  truncateSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, describe, it } from "node:test";
import { ownFiles } from "@quorate/core/internal";
import { decodeName } from "@quorate/sandbox/internal/project";
import { loadProgram } from "./load-program.ts";
import type { LoadedProgram, ProgramSource } from "./types.ts";

describe("loadProgram", () => {
  const folder = mkdtempSync(join(tmpdir(), "quorate files "));
  after(() => rmSync(folder, { recursive: true, force: true }));

  function write(name: string, content: string | Uint8Array): string {
    const path = join(folder, name);
    writeFileSync(path, content);
    return path;
  }

  const program = write("program.js", "export default () => 1");
  const load = (source: Partial<ProgramSource>): Promise<LoadedProgram> => loadProgram({ program, ...source });
  const getNames = async (data: ProgramSource["data"]): Promise<string[]> =>
    ownFiles(await load({ data }))
      .filter((name) => name !== "program.js")
      .map(decodeName);

  it("packs the program, its data by name, arguments, environment and limits", async () => {
    const limits = { fuel: 1_000, memoryBytes: 67_108_864, outputBytes: 1_048_576, wallTimeMs: 30_000 };
    const { manifest, files } = await load({
      data: [write("a.csv", "1"), `b/c.csv=${write("my data.csv", "2")}`],
      files: { "d.txt": "4" },
      stdin: write("in.txt", "3"),
      args: ["-v", "two words"],
      env: { A: "b=c" },
      limits,
    });
    assert.deepEqual(
      [...files.keys()],
      ["program.js", "a.csv", "b/c.csv", "d.txt", "quorate-stdin.txt", "quorate-script.js"],
    );
    assert.equal(manifest.engine.name, "quickjs");
    assert.deepEqual([manifest.stdin, manifest.args], ["quorate-stdin.txt", ["program.js", "-v", "two words"]]);
    assert.deepEqual([manifest.env, manifest.limits], [{ A: "b=c" }, limits]);
  });

  it("fills in limits, derives fuel from the time, and rejects limits that no provider accepts", async () => {
    const defaults = { fuel: 10 ** 11, memoryBytes: 2 ** 28, outputBytes: 2 ** 22, wallTimeMs: 60_000 };
    assert.deepEqual((await load({})).manifest.limits, defaults);
    assert.equal((await load({ limits: { wallTimeMs: 600_000 } })).manifest.limits.fuel, 10 ** 12);
    for (const limits of [{ wallTimeMs: 8 * 86_400_000 }, { memoryBytes: 2 ** 33 }])
      await assert.rejects(load({ limits }), { code: "MANIFEST_MALFORMED" });
  });

  it("picks the runtime by the extension, or as it's told", async () => {
    assert.equal((await load({ program: write("p.wasm", "x") })).manifest.engine.name, "wasi-p1");
    assert.equal((await load({ program: write("p.bin", "x"), runtime: "wasi" })).manifest.engine.name, "wasi-p1");
    for (const source of [{ program: write("p.lua", "x") }, { program: write("p.txt", "x"), runtime: "lua" }])
      assert.match((await load(source)).manifest.program, /^lua/);
    await assert.rejects(load({ program: write("p.go", "x") }), {
      code: "USAGE_RUNTIME",
      message: /p\.go can't run here\. Programs are .*Python .* or WebAssembly/,
    });
    await assert.rejects(load({ program: write("p.ipynb", "x") }), /jupyter nbconvert/);
    await assert.rejects(load({ runtime: "constructor" }), { code: "USAGE_RUNTIME" });
  });

  it("doesn't split the path of an existing file at an equals sign", async () => {
    const path = write("x=y.csv", "1");
    assert.deepEqual([await getNames(path), await getNames(`z.csv=${path}`)], [["x=y.csv"], ["z.csv"]]);
  });

  it("gives a program without a launcher a name with spaces, and refuses one that it can't get", async () => {
    const lua = write("p.lua", "");
    const { manifest, files } = await load({ program: lua, data: write("May (1).csv", ""), stdin: write("ä.csv", "") });
    assert.deepEqual([files.has("May (1).csv"), manifest.stdin], [true, "a.csv"]);
    await assert.rejects(load({ program: lua, data: write("Umsätze.csv", "") }), {
      code: "USAGE_FILE",
      message: /data: \["Umsatze\.csv=.*Umsätze\.csv"\]$/,
    });

    mkdirSync(join(folder, "in"));
    const data = [join(folder, "in"), `in/a.csv=${write("in/ä.csv", "")}`];
    assert.deepEqual(ownFiles(await load({ program: lua, data })), ["in/a.csv", "p.lua"]);
  });

  it("packs a folder under its name, without hidden files", async () => {
    for (const name of ["stats/deep", "stats/__pycache__"]) mkdirSync(join(folder, name), { recursive: true });
    for (const name of ["__init__.py", "deep/__init__.py", ".env", "__pycache__/a.pyc"]) write(`stats/${name}`, "");
    for (const path of ["stats", "stats/", "stat?"])
      assert.deepEqual(await getNames(join(folder, path)), ["stats/__init__.py", "stats/deep/__init__.py"]);
    assert.deepEqual(await getNames(`lib=${join(folder, "stats/deep")}`), ["lib/__init__.py"]);
  });

  it("refuses a file that is missing, the working directory or too large", async () => {
    const large = openSync(join(folder, "large.bin"), "w");
    // A sparse file takes no room on the disk, and would take all of the memory.
    ftruncateSync(large, 2 ** 40);
    closeSync(large);
    for (const data of [join(folder, "none.csv"), ".", join(folder, "large.bin")])
      await assert.rejects(load({ data }), { code: "USAGE_FILE" });
    await assert.rejects(load({ program: join(folder, "none.js") }), { code: "USAGE_FILE" });
  });

  it("doesn't look on disk for a name in files that reads like name=path", async () => {
    const path = write("private.bin", "");
    truncateSync(path, 2 ** 28);

    const stdin = `in=${path}`;
    const { manifest, files } = await load({
      program: "a.js",
      stdin,
      files: { "a.js": "", [stdin]: "1" },
      localFiles: false,
    });
    assert.deepEqual(files.get(manifest.stdin as string), Uint8Array.of(0x31));
  });

  it("gives the total of files that are only too large together", async () => {
    const data = [90_000_000, 50_000_000].map((bytes) => {
      const path = write(`${bytes}.bin`, "");
      truncateSync(path, bytes);
      return path;
    });
    await assert.rejects(load({ data }), {
      code: "USAGE_FILE",
      message: /140,000,022 bytes in all.* at most 134,217,720\. The largest file is .*90000000\.bin/,
    });
  });

  it("refuses to guess a table's decimal mark, and takes the option that the error names", async () => {
    const source = { program: "statistics", files: { "t.csv": "value;note\n1.200;a\n3.400;b\n" } };
    await assert.rejects(loadProgram(source), { code: "USAGE_FILE", message: /table: {"decimal":","}/ });
    const { files } = await loadProgram({ ...source, table: { decimal: "," } });
    assert.match(new TextDecoder().decode(files.get("t.csv")), /1200/);
  });

  it("rejects a draw without a seed, unless it's a dry run", async () => {
    const source = { program: "draw", files: { "t.csv": "name\nAda\nBo\n" }, settings: { seats: "1" } };
    await assert.rejects(loadProgram(source), { code: "USAGE_PROGRAM", message: /needs settings: {"seed"/ });
    assert.equal((await loadProgram(source, { rehearse: true })).isRehearsal, true);
  });
});

it("without local files, no part of a request reads from disk", async () => {
  const path = import.meta.filename;
  const script = { program: "main.js", files: { "main.js": "print(1)" } };
  const table = { program: "totals", files: { "hours.csv": "group,amount\nAda,7\n" } };
  const sources = [
    { program: path },
    { program: `main.js=${path}` },
    { ...script, data: path },
    { ...script, data: ["main.js"] },
    { ...script, stdin: path },
    { ...table, table: { mapping: path } },
    { ...table, program: "reward-root", settings: { previous: path } },
  ];

  for (const source of sources)
    await assert.rejects(loadProgram({ ...source, localFiles: false }), { message: /can't read local files/ });
  for (const source of [script, table])
    assert.deepEqual(await loadProgram({ ...source, localFiles: false }), await loadProgram(source));
});
