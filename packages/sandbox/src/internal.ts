// For Quorate's own packages. Any release may change these.

export * from "./index.ts";
export { dependsOnFuelLimit, engines, newestEngine } from "./internal/engines.ts";
export type { Usage } from "./result.ts";
export { supports } from "./supports.ts";
