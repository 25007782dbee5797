import type { RunResult } from "@quorate/sandbox";
import { previewPackage } from "@quorate/sdk/internal/steps";
import { serveTask } from "./ask-worker.ts";
import { interpreted } from "./interpreted.ts";
import type { RunTask } from "./run.ts";

/** Interpreters that are compiled, with the memory that they were compiled for. */
const compiled = new Set<string>();

serveTask<RunTask, RunResult>(async ({ pkg, headroom, timeShift }, onStart) => {
  const whole = await interpreted(pkg);
  const memoryBytes = Math.max(whole.manifest.limits.memoryBytes, headroom?.memoryBytes ?? 0);
  const interpreter = `${whole.manifest.program} ${memoryBytes}`;
  if (!pkg.files.has(whole.manifest.program) && !compiled.has(interpreter)) {
    // Without fuel, it's only compiled. What is measured from then on is the program's own time.
    const { tasks: _, limits, ...manifest } = whole.manifest;
    await previewPackage({
      manifest: { ...manifest, limits: { ...limits, memoryBytes, fuel: 1 } },
      files: whole.files,
    });
    compiled.add(interpreter);
  }
  onStart();
  return await previewPackage(whole, { headroom, timeShift });
});
