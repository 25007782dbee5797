export { JAVASCRIPT_LAUNCHER, PYTHON_LAUNCHER } from "../generated/launchers.ts";
export { LAUNCHER_FILES, type TraceEvent } from "../internal/trace.ts";
export { decodeName, encodeName, toStdinName } from "./file-names.ts";
export { readProject, toText, writeProgram } from "./format.ts";
export { isNodeModule, NODE_MODULES } from "./node-modules.ts";
export type {
  Bindings,
  CodeFile,
  Content,
  JavaScriptFile,
  Project,
} from "./types.ts";
