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
  if (whole.manifest.program !== pkg.manifest.program && !compiled.has(interpreter)) {
    // With an empty script, so that what is measured from then on is the program's own time.
    const { tasks: _, stdin: __, ...manifest } = pkg.manifest;
    await previewPackage(await interpreted({ manifest, files: new Map([[manifest.program, new Uint8Array()]]) }));
    compiled.add(interpreter);
  }
  onStart();
  return await previewPackage(whole);
});
