// A provider whose disk is full runs without the cache, and must vote like the others.
import assert from "node:assert/strict";
import { mkdtempSync, readdirSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { FailureCause, type Package } from "@quorate/core/internal";
import { type RunResult, runPackage } from "@quorate/sandbox";
import { runIsolated, runPackageCached } from "@quorate/sandbox/node";
import { binaryModule, leb, name, section } from "../../../packages/sandbox/src/testing/binary.ts";
import { command, wasiPackage, wasm } from "../../../packages/sandbox/src/testing/build.ts";
import { conformancePackages } from "../../../packages/sandbox/src/testing/conformance.ts";

const folder = mkdtempSync(join(tmpdir(), "quorate-cache-"));
after(() => rmSync(folder, { recursive: true }));

type Runner = (pkg: Package, keep: string) => Promise<RunResult>;

const inChild: Runner = (pkg, keep) => runIsolated(pkg, { isolation: "process", keep });

/** What a provider votes, and the counts that all hosts share. */
function getVote(result: RunResult): object {
  if (result.kind === "report") return { code: result.code };

  const { fuel, memoryBytes } = result.usage;
  return { ...result, diagnostics: "", trace: undefined, usage: { fuel, memoryBytes } };
}

/** Runs a package without a cache, with an empty one, and with a filled one. Returns whether it was cached. */
async function assertSameVote(pkg: Package, label: string, run: Runner = runPackageCached): Promise<boolean> {
  const manifest = { ...pkg.manifest, shared: { [pkg.manifest.program]: { cid: "any", bytes: 1 } } };
  // The engine remembers the programs of this process by their arrays.
  const copy = (): Package => ({ manifest, files: structuredClone(pkg.files) });
  const keep = mkdtempSync(join(folder, "keep-"));

  const expected = getVote(await runPackage(copy()));
  assert.deepEqual(getVote(await run(copy(), keep)), expected, `${label}, with an empty cache`);
  assert.deepEqual(getVote(await run(copy(), keep)), expected, `${label}, from the cache`);
  return readdirSync(keep).length > 0;
}

/** A program with 2 MiB of memory that does nothing, and has one-byte data segments at an encoded offset. */
function withData(offset: readonly number[], count = 1): Package {
  const segments = Array.from({ length: count }, () => [0, 0x41, ...offset, 0x0b, 1, 42]).flat();
  const module = binaryModule(
    section(3, [1, 0]),
    section(5, [1, 0, 32]),
    section(7, [2, ...name("_start"), 0, 0, ...name("memory"), 2, 0]),
    section(10, [1, 2, 0, 0x0b]),
    section(11, [...leb(count), ...segments]),
  );
  return wasiPackage(module);
}

test("every WebAssembly conformance case gets the same vote with the cache", async () => {
  let cached = 0;
  for (const [label, create] of conformancePackages) {
    const pkg = create();
    if (pkg.manifest.engine.name === "wasi-p1" && (await assertSameVote(pkg, label))) cached += 1;
  }
  assert.ok(cached > 50, `${cached} were cached`);
});

test("a module with any one byte damaged gets the same vote with the cache", async () => {
  const data = '(data (i32.const 16) "hello") (data (i32.const 18) "!") (table 1 funcref) (elem (i32.const 0) $write)';
  const valid = wasm(command("(call $write (i32.const 16) (i32.const 5))", data));

  for (const [at, byte] of valid.entries()) {
    for (const bit of [0x01, 0x40, 0x80]) {
      const pkg = wasiPackage(valid.with(at, byte ^ bit), { limits: { fuel: 100_000 } });
      await assertSameVote(pkg, `bit ${bit} of byte ${at}`);
    }
  }
});

test("padded, negative and overlong data offsets get the same vote with the cache", async () => {
  for (let padding = 0; padding <= 5; padding += 1) {
    for (const last of [0x00, 0x01, 0x07, 0x08, 0x10, 0x20, 0x40, 0x70, 0x78, 0x7f]) {
      const offset = [...Array<number>(padding).fill(0x80), last];
      await assertSameVote(withData(offset), offset.join());
    }
  }
});

test("an isolated process gives the same vote with the cache", async () => {
  assert.ok(await assertSameVote(withData([0x80, 0x80, 0x80, 0x80, 0x10]), "a stray bit", inChild));
  assert.ok(await assertSameVote(withData(leb(1_000_000), 100_000), "the most segments", inChild));
});

test("a program whose bytes change between runs is compiled again", async () => {
  const module = wasm(command(""));
  const pkg = wasiPackage(module);
  assert.equal((await runPackage(pkg)).kind, "ok");

  module.fill(0);
  const result = await runPackage(pkg);
  assert.equal(result.kind === "failed" && result.cause, FailureCause.ProgramInvalid);
});
