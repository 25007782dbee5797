// For `@quorate/cluster`. Any release may change these.
export { connectPostgres, connectSession, openPool } from "./connect.ts";
export { embedVariables } from "./settings.ts";
export { databaseError, databaseName, docsPath, isRefusal, postgresSetting } from "./url.ts";
