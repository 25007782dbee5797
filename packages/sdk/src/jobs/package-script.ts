import { checkOptions, FatalError, utf8 } from "@quorate/core/internal";
import { PROJECT_ENGINES, withLauncher } from "@quorate/sandbox/internal/project";
import { encodeFiles } from "../common/encode-files.ts";
import type { MakePackageParameters } from "../programs/make-package.ts";
import { type LimitOptions, resolveLimits } from "./limits.ts";
import type { RunParameters } from "./types.ts";

const PROGRAM = "main.js";

/** Parameters of {@link packageScript}. */
export type PackageScriptParameters = {
  /** JavaScript source code. */
  readonly script: string;
  readonly files?: MakePackageParameters["files"] | undefined;
  readonly args?: readonly string[] | undefined;
  readonly limits?: LimitOptions | undefined;
};

/** Makes the `package` of a run from JavaScript and data in memory, as in a browser. The script's file is `main.js`. */
export function packageScript(parameters: PackageScriptParameters): RunParameters["package"] {
  checkOptions("packageScript", parameters, { script: true, files: true, args: true, limits: true });
  const { script, files = {}, args = [], limits } = parameters;
  const data = encodeFiles(files);
  if (data.has(PROGRAM))
    throw new FatalError("USAGE_FILE", `${PROGRAM} is the script's name. Give the file another one.`);
  return withLauncher("javascript", {
    manifest: {
      version: 1,
      engine: PROJECT_ENGINES.javascript,
      program: PROGRAM,
      args,
      env: {},
      limits: resolveLimits(limits),
    },
    files: new Map([[PROGRAM, utf8(script)], ...data]),
  });
}
