// For Quorate's own packages. Any release may change these.

export {
  defaultLimits,
  parseRelayConfig,
  type RelayConfig,
  type RelayConfigInput,
  type RelayLimits,
  relayConfigSchema,
} from "./config.ts";
export * from "./index.ts";
export { getRelayStorage } from "./storage.ts";
