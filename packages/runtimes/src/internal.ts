// For Quorate's own packages. Any release may change these.

export { findRuntime, languages, runtimeOf, runtimes } from "./catalog.ts";
export * from "./index.ts";
export { choosePython } from "./python/choose-python.ts";
export { describeVersions, explainScriptError } from "./python/explain-run.ts";
