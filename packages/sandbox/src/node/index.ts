export { checkHost } from "./check-host.ts";
export { availableIsolations, type Isolation } from "./isolation.ts";
export { type ExpectedPackage, ProcessesAhead, type StartedProcess } from "./processes-ahead.ts";
export { type HostLimits, type IsolatedRunOptions, runIsolated } from "./run-isolated.ts";
export { runPackageCached } from "./run-package-cached.ts";
export { ENGINE_STACK_KIB } from "./start-process.ts";
