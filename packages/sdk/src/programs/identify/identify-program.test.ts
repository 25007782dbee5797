import assert from "node:assert/strict";
import { test } from "node:test";
import { type Manifest, type Package, utf8 } from "@quorate/core/internal";
import { findProgram, type Program, programs } from "@quorate/programs";
import { runPackage } from "@quorate/sandbox";
import { examplePackage } from "../../testing/example-package.ts";
import { identifyProgram } from "./identify-program.ts";

const totals = findProgram("totals") as Program;
const withFile = (pkg: Package, name: string): Package => ({
  ...pkg,
  files: new Map(pkg.files).set(name, utf8("a\n1\n")),
});

test("names every ready program that runs its example", async () => {
  for (const program of programs) {
    const found = identifyProgram(await examplePackage(program));
    assert.deepEqual(found.kind === "ready" && [found.name, found.version], [program.name, program.version]);
  }
});

test("doesn't name a ready program with anything that could change it", async () => {
  const pkg = await examplePackage(findProgram("draw") as Program);
  const { args } = pkg.manifest;
  const cases: readonly (readonly [string, Partial<Manifest>])[] = [
    ["engine", { engine: { name: "wasi-p1", version: pkg.manifest.engine.version } }],
    ["engine", { engine: { name: "quickjs", version: "0.32.0+4" } }],
    ["engine", { engine: { name: "quickjs", version: "9" } }],
    ["environment", { env: { A: "" } }],
    ["shared", { shared: { more: { cid: "bafkreifzjut3te2nhyekklss27nh3k72ysco7y32koao5eei66wof36n5e", bytes: 11 } } }],
    ["stdin", { stdin: "list.csv" }],
    ["tasks", { tasks: [{ args: [] }] }],
    ["settings", { args: [...args, "block=1"] }],
    ["settings", { args: [...args, "seats"] }],
    ["settings", { args: [...args, " seats=1"] }],
    ["settings", { args: [...args, args[0] as string] }],
  ];
  for (const [reason, change] of cases) {
    const found = identifyProgram({ ...pkg, manifest: { ...pkg.manifest, ...change } });
    assert.deepEqual(found, { kind: "unidentified", reason }, JSON.stringify(change));
  }
  assert.deepEqual(identifyProgram(withFile(pkg, "more.csv")), { kind: "unidentified", reason: "files" });
});

// A certificate that shows only the program can't prove how many other files there were.
test("every ready program fails when given an unexpected file", async () => {
  for (const program of programs) {
    const run = await runPackage(withFile(await examplePackage(program), "more.csv"));
    assert.equal(run.kind, "failed", `${program.name}@${program.version}`);
  }
});

test("no ready program loads code, catches an error, or reads randomness or the environment", async () => {
  for (const program of programs) {
    // The engine's own hashes are no file of the package.
    const source = (await program.source()).replace('const { createHash } = require("node:crypto");', "");
    const code = source.replaceAll(/^\s*\/\/.*$/gm, "");
    const forbidden = /^import\b|\b(import|require|eval|Function)\(|\b(catch|finally) ?[({]|Math\.random|\bcrypto\b/m;
    assert.doesNotMatch(code, forbidden, `${program.name}@${program.version}`);
    assert.doesNotMatch(code, /\benv\b/, `${program.name}@${program.version}`);
  }
});

test("on an earlier engine, a ready program gives its usual result or none", async () => {
  for (const name of ["draw", "reward-root", "totals"]) {
    const pkg = await examplePackage(findProgram(name) as Program);
    const usual = await runPackage(pkg);
    assert.ok(usual.kind === "ok");

    for (const version of ["0.32.0+6", "0.32.0+7", "0.32.0+8"]) {
      const run = await runPackage({ ...pkg, manifest: { ...pkg.manifest, engine: { name: "quickjs", version } } });
      // Keccak came with the next engine.
      if (name === "reward-root") assert.equal(run.kind, "failed", version);
      else assert.deepEqual(run.kind === "ok" && run.output, usual.output, `${name} on ${version}`);
    }
  }
});

test("a tight limit makes a ready program fail, and never changes its result", async () => {
  const pkg = await examplePackage(totals);
  const whole = await runPackage(pkg);
  assert.equal(whole.kind, "ok");
  const { fuel, outputBytes } = whole.usage;
  for (const limit of [
    { fuel: fuel - 1 },
    { fuel: fuel >> 1 },
    { outputBytes: outputBytes - 1 },
    { memoryBytes: 2 ** 20 },
  ]) {
    const run = await runPackage({
      ...pkg,
      manifest: { ...pkg.manifest, limits: { ...pkg.manifest.limits, ...limit } },
    });
    assert.equal(run.kind, "failed", JSON.stringify(limit));
  }
});

test("a ready program may have one more file for a setting that names it", async () => {
  const pkg = await examplePackage(findProgram("reward-root") as Program, { options: { previous: "old.csv" } });
  assert.equal(identifyProgram(withFile(pkg, "old.csv")).kind, "ready");
});
