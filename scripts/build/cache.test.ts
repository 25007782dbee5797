import assert from "node:assert/strict";
import {
  existsSync,
  globSync,
  mkdtempSync,
  realpathSync,
  rmSync,
  symlinkSync,
  utimesSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { buildCached } from "./cache.ts";
import { compileCached } from "./solc-cache.ts";

const folder = mkdtempSync(join(tmpdir(), "quorate-build-"));
process.env.XDG_CACHE_HOME = folder;
after(() => rmSync(folder, { recursive: true }));

function compile(version: string, input: object, output: object) {
  return compileCached(version, input as never, async () => output as never);
}

test("solc's output is reused only for the same version, sources and settings", async () => {
  const input = { sources: { "A.sol": { content: "a" } }, settings: { viaIR: true } };
  await compile("1", input, { run: 1 });

  assert.deepEqual(await compile("1", input, { run: 2 }), { run: 1 });
  assert.deepEqual(await compile("2", input, { run: 3 }), { run: 3 });
  assert.deepEqual(await compile("1", { ...input, sources: { "A.sol": { content: "b" } } }, { run: 4 }), { run: 4 });
  assert.deepEqual(await compile("1", { ...input, settings: { viaIR: false } }, { run: 5 }), { run: 5 });
});

test("a compilation that crashes or has errors is reported, and isn't kept", async () => {
  const failed = { errors: [{ severity: "error" }] };
  await assert.rejects(
    compileCached("1", {} as never, () => Promise.reject(new Error("killed"))),
    /killed/,
  );

  assert.deepEqual(await compile("1", {}, failed), failed);
  assert.deepEqual(await compile("1", {}, { run: 1 }), { run: 1 });
});

test("a damaged entry is compiled again", async () => {
  await compile("damaged", {}, { run: 1 });
  for (const file of globSync("**/*.gz", { cwd: folder })) writeFileSync(join(folder, file), "");

  assert.deepEqual(await compile("damaged", {}, { run: 2 }), { run: 2 });
});

test("an entry has a real path, also if the cache folder is a link or can't be created", async (t) => {
  t.after(() => Object.assign(process.env, { XDG_CACHE_HOME: folder }));
  symlinkSync(mkdtempSync(join(folder, "target-")), join(folder, "link"));
  writeFileSync(join(folder, "file"), "");

  for (const name of ["link", "file"]) {
    process.env.XDG_CACHE_HOME = join(folder, name);
    const entry = await buildCached("test", [name], async () => {});
    assert.equal(entry, realpathSync(entry));
  }
});

test("a build removes old entries, unless they were used since", async () => {
  const build = (input: string) => buildCached("test", [input], async () => {});
  const entries = [await build("used"), await build("unused")];
  for (const entry of entries) utimesSync(entry, 0, 0);

  await build("used");
  await build("new");

  assert.deepEqual(entries.map(existsSync), [true, false]);
});
