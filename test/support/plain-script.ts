import type { Package } from "@quorate/core";
import { interpretedBy, type Runtime, withInterpreter } from "@quorate/runtimes";
import { newestEngine, withRequiredEngine } from "@quorate/sandbox/internal";
import { encodeFiles } from "../../packages/sdk/src/common/encode-files.ts";
import { resolveLimits } from "../../packages/sdk/src/jobs/limits.ts";
import type { ProgramSource } from "../../packages/sdk/src/load/types.ts";

/** Packages a script without a launcher, as 0.6.0 did. JavaScript has no `runtime`. */
export async function packagePlainScript(
  { program, files = {}, args = [] }: Pick<ProgramSource, "program" | "files" | "args">,
  runtime?: Runtime,
): Promise<Package> {
  const engine = newestEngine(runtime === undefined ? "quickjs" : "wasi-p1");
  const manifest = { version: 1, engine, program, args, env: {}, limits: resolveLimits({}, runtime) } as const;
  const pkg = withRequiredEngine({ manifest, files: encodeFiles(files) });
  return runtime === undefined ? pkg : await withInterpreter(interpretedBy({ ...runtime, contents: new Map() }, pkg));
}
