export { loadRuntime } from "./catalog.ts";
export { chooseRuntime } from "./choose-runtime.ts";
export { interpretedBy } from "./interpreted-by.ts";
export type { LoadedRuntime, Runtime } from "./runtime.ts";
export { withInterpreter } from "./with-interpreter.ts";
