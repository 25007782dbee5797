export { findRuntime, languages, loadRuntime, runtimeOf, runtimes } from "./catalogue.ts";
export { cautionsOf, findScriptWarnings } from "./cautions.ts";
export { interpretedBy } from "./interpreted-by.ts";
export type { LoadedRuntime, Runtime, RuntimeFile } from "./runtime.ts";
export { withInterpreter } from "./with-interpreter.ts";
