export {
  defaultLimits,
  parseRelayConfig,
  type RelayConfig,
  type RelayConfigInput,
  type RelayLimits,
  relayConfigSchema,
} from "./config.ts";
export { relayHoldings } from "./legacy/deprecated.ts";
export { type RunningRelay, runRelay, type StartRelayOptions, startRelay } from "./relay.ts";
export { getRelayStorage } from "./storage.ts";
