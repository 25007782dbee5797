import assert from "node:assert/strict";
import { createHash } from "node:crypto";
import { test } from "node:test";
import { utf8 } from "@quorate/core/internal";
import { runPackage } from "@quorate/sandbox";
import { withInterpreter } from "./index.ts";

const start = { cid: "bafkreiaqyfyszuztul3foqb54piu6pib74c5qlmyemdkaq3f72ulgsa65u", bytes: 1294 };
const released = {
  "python-3.11.2.wasm": { cid: "bafybeibpdyklw5a7ufrk57yyjf2hfga5rmvuz4a5wz44exrjtcuqi7jk2y", bytes: 16_377_291 },
  "python-pandas-1.5.3.wasm": { cid: "bafybeihbcuuwls5kxkyhjqfdndvttrcovd3xpxdmxvx6xnpsscdjhxhl6e", bytes: 51_214_317 },
};

for (const [program, file] of Object.entries(released)) {
  test(`a released job that names ${program} still runs, and behaves as it did`, async () => {
    const pkg = await withInterpreter({
      manifest: {
        version: 1,
        engine: { name: "wasi-p1", version: "1.2.0" },
        program,
        args: ["/python-start", "a.py"],
        env: {},
        limits: { fuel: 10 ** 9, memoryBytes: 2 ** 28, outputBytes: 100, wallTimeMs: 60_000 },
        shared: { [program]: file, "python-start": start },
      },
      files: new Map([["a.py", utf8('import time; print(__file__, repr(time.strftime("%l")))')]]),
    });
    assert.equal(
      createHash("sha256")
        .update(pkg.files.get("python-start") ?? "")
        .digest("hex"),
      "10c1712cd333a2f657403de3d14f3d01ff05d82d982306a04365fea8b3481eed",
    );
    const result = await runPackage(pkg);
    assert.equal(result.kind === "ok" && new TextDecoder().decode(result.output), "a.py ''\n");
  });
}
