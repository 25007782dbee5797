// Former names of `internal.ts`.

import { createChainClient } from "../client/public-client.ts";
import {
  createNetworkClients,
  type NetworkClients,
  type NetworkSettings,
  type NetworkSigner,
} from "../directory/network-clients.ts";

/** @deprecated Use {@link NetworkClients}. */
export type MarketConnection = NetworkClients;

/** @deprecated Use {@link createNetworkClients}. */
export const createConnection: typeof createNetworkClients = createNetworkClients;

/** @deprecated Use {@link createChainClient}. */
export const createNetworkClient: typeof createChainClient = createChainClient;

/** @deprecated Use {@link NetworkSettings}. */
export type ConnectionSettings = NetworkSettings;

/** @deprecated Use {@link NetworkSigner}. */
export type ConnectionSigner = NetworkSigner;
