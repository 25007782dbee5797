export { scenarios } from "./demo/scenarios.ts";
export { deployMarket, localWindows } from "./deploy.ts";
export { createFaucet } from "./faucet.ts";
export { type LocalMarket, startLocalMarket } from "./market.ts";
export { startActor, waitForLine } from "./processes.ts";
export { connectJobClient } from "./requester-client.ts";
export { runDevnet } from "./run-devnet.ts";
