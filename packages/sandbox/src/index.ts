export { withRequiredEngine } from "./required-engine.ts";
export type { RunOptions, RunResult } from "./result.ts";
export { runPackage } from "./run-package.ts";
