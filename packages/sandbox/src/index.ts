export { dependsOnFuelLimit, engines, newestEngine } from "./internal/engines.ts";
export { hasModule } from "./internal/quickjs/builtin-modules.ts";
export { withRequiredEngine } from "./required-engine.ts";
export type { RunOptions, RunResult, Usage } from "./result.ts";
export { runPackage } from "./run-package.ts";
export { supports } from "./supports.ts";
