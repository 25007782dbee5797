import assert from "node:assert/strict";
import { globSync } from "node:fs";
import { test } from "node:test";
import { root } from "../lib/workspace.ts";
import { MODULES } from "./modules.ts";
import { assessReport } from "./report.ts";

test("an equivalence excuses only its own mutant, and only while that survives", () => {
  const mutants = ["Killed", "Survived", "NoCoverage", "RuntimeError", "Ignored"].map((status, index) => ({
    status,
    replacement: "true",
    location: { start: { line: index + 1, column: 5 }, end: { line: index + 1, column: 6 } },
  }));
  const report = { files: { "src/a.ts": { source: "if (x) stop();\n".repeat(5), mutants } } };

  assert.deepEqual(assessReport(report, { "a.ts: x → true": "Outdated.", "a.ts: x → true (2)": "Always true." }), {
    figures: { made: 4, detected: 1, equivalent: 1, survived: 2 },
    findings: [
      "NoCoverage in line 3 of a.ts: x → true (3)",
      "RuntimeError in line 4 of a.ts: x → true (4)",
      "Listed as equivalent, but detected or gone: a.ts: x → true",
    ],
  });
});

test("every file that a module names exists", () => {
  for (const module of Object.values(MODULES)) {
    for (const pattern of [...module.sources, ...module.tests]) {
      const found = globSync(`packages/${module.package}/src/${pattern}`, { cwd: root });
      assert.ok(found.length >= pattern.split(",").length, pattern);
    }
  }
});
