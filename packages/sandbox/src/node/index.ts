export { ProcessesAhead } from "./processes-ahead.ts";
export { type IsolatedRunOptions, runIsolated } from "./run-isolated.ts";
export { runPackageCached } from "./run-package-cached.ts";
