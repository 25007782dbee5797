export { JAVASCRIPT_LAUNCHER, PYTHON_LAUNCHER, SCRIPT_LAUNCHER } from "../generated/launchers.ts";
export { hasLauncher } from "../internal/launcher-files.ts";
export { isUtf8 } from "../internal/quickjs/source.ts";
export { LAUNCHER_FILES, type TraceEvent } from "../internal/trace.ts";
export { decodeName, encodeName, toStdinName } from "./file-names.ts";
export { parseProgram, readProject, toText, writeProgram } from "./format.ts";
export { isNodeModule, NODE_MODULES } from "./node-modules.ts";
export { findLauncher, PROJECT_ENGINES, withLauncher } from "./one-file.ts";
export type {
  Bindings,
  CodeFile,
  Content,
  JavaScriptFile,
  Project,
} from "./types.ts";
