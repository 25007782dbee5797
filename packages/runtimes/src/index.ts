export { findRuntime, languages, loadRuntime, runtimeOf, runtimes } from "./catalog.ts";
export { chooseRuntime } from "./choose-runtime.ts";
export { interpretedBy } from "./interpreted-by.ts";
export { findOutputWarnings } from "./output-warnings.ts";
export { describeVersions, explainScriptError } from "./python/explain-run.ts";
export { type Fallback, findFallback } from "./python/fallback.ts";
export type { LoadedRuntime, Runtime, RuntimeFile } from "./runtime.ts";
export { cautionsOf, findScriptWarnings } from "./warnings.ts";
export { withInterpreter } from "./with-interpreter.ts";
