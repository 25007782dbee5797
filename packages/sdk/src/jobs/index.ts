export * from "./browserRunStore.ts";
export * from "./budget.ts";
export * from "./client.ts";
export * from "./estimate.ts";
export * from "./options.ts";
export * from "./prices.ts";
export { memoryRunStore, type RunStore, type Unlock } from "./runStore.ts";
export type * from "./types.ts";
