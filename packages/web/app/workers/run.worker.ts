import type { Package } from "@quorate/core";
import type { RunResult } from "@quorate/sandbox";
import { previewPackage } from "@quorate/sdk/steps";
import { serveTask } from "./ask-worker.ts";
import { interpreted } from "./interpreted.ts";

/** Interpreters that are compiled, with the memory that they were compiled for. */
const compiled = new Set<string>();

serveTask<Package, RunResult>(async (pkg, onStart) => {
  const whole = await interpreted(pkg);
  const interpreter = `${whole.manifest.program} ${whole.manifest.limits.memoryBytes}`;
  if (!pkg.files.has(whole.manifest.program) && !compiled.has(interpreter)) {
    // Without fuel, it's only compiled. What is measured from then on is the program's own time.
    const { tasks: _, limits, ...manifest } = whole.manifest;
    await previewPackage({ manifest: { ...manifest, limits: { ...limits, fuel: 1 } }, files: whole.files });
    compiled.add(interpreter);
  }
  onStart();
  return await previewPackage(whole);
});
