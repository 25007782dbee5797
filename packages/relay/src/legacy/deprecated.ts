import { getRelayStorage } from "../storage.ts";

/** @deprecated Use {@link getRelayStorage}. */
export const relayHoldings: typeof getRelayStorage = getRelayStorage;
