export type { AgentConfig } from "./internal/config/config.ts";
export { runAgent } from "./internal/runtime/run-agent.ts";
