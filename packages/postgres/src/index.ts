export { type PostgresStore, type PostgresStoreOptions, postgresStore } from "./store.ts";
