import assert from "node:assert/strict";
import { test } from "node:test";
import { encodePackage, type Package, utf8 } from "@quorate/core/internal";
import { findRuntime, interpretedBy, type Runtime } from "@quorate/runtimes/internal";
import { newestEngine } from "@quorate/sandbox/internal";
import { buildManifest } from "@quorate/testkit";
import { toHashedPackage } from "./hashed-package.ts";

function build(runtime: Runtime, version: string, source: string): Package {
  const manifest = buildManifest({ engine: { name: "wasi-p1", version }, program: "script", args: ["x"] });
  const contents = new Map(Object.keys(runtime.files).map((name) => [name, utf8(name)]));
  return interpretedBy({ ...runtime, contents }, { manifest, files: new Map([["script", utf8(source)]]) });
}

for (const name of ["python", "python-pandas", "lua"]) {
  test(`a ${name} package is hashed without its versions, but with its script`, () => {
    const runtime = findRuntime(name) as Runtime;
    const before = encodePackage(toHashedPackage(build({ ...runtime, ...runtime.earlier?.[0] }, "1.2.0", "1")));
    const now = (source: string) =>
      encodePackage(toHashedPackage(build(runtime, newestEngine("wasi-p1").version, source)));
    assert.deepEqual(now("1"), before);
    assert.notDeepEqual(now("2"), before);
  });
}
