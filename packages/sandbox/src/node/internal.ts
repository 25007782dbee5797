// For Quorate's own packages. Any release may change these.

export { checkHost } from "./check-host.ts";
export * from "./index.ts";
export { availableIsolations, type Isolation } from "./isolation.ts";
export type { StartedProcess } from "./processes-ahead.ts";
export type { HostLimits } from "./run-isolated.ts";
export { ENGINE_STACK_KIB } from "./start-process.ts";
