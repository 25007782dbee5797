// For Quorate's own packages. Any release may change these.

export * from "./index.ts";
export { afterCommit, inTransaction, onRollback } from "./transaction.ts";
