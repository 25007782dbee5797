export type { DomainConfig } from "./internal/config.ts";
export { runDomain } from "./internal/run-domain.ts";
