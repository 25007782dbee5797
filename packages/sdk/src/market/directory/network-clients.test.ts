import assert from "node:assert/strict";
import { test } from "node:test";
import { testAddress, testDomain } from "@quorate/testkit";
import type { PublicClient } from "viem";
import { memorySendingStore } from "../../chain/clients/sending-store.ts";
import { createNetworkClients, type NetworkSettings, type NetworkSigner, withSigner } from "./network-clients.ts";

const endpoint = {} as PublicClient;
const queryMarket = testAddress(5);
const sending = memorySendingStore();

const connect = (settings: Partial<NetworkSettings> = {}) =>
  createNetworkClients({ ...testDomain, rpc: [], ...settings } as NetworkSettings, endpoint);

test("a network without options gives a client without any", () => {
  const { jobs, queries } = withSigner(connect(), { wallet: undefined, sending });
  assert.deepEqual([jobs, queries], [{ ...testDomain, public: endpoint, sending }, undefined]);
});

test("both markets get the network's quorum and fee limit, and the signer's settings", () => {
  const clients = connect({ queryMarket, agreement: 3, maxFeeGwei: 1.5 });
  const signer = { wallet: {}, paymaster: {}, sending, hasExplicitNonces: true } as NetworkSigner;
  const { jobs, queries } = withSigner(clients, signer);

  assert.deepEqual(jobs, { ...testDomain, public: endpoint, agreement: 3, maxFeePerGas: 1_500_000_000n, ...signer });
  assert.deepEqual(queries, { ...jobs, market: queryMarket });
  assert.equal(withSigner(clients, { ...signer, maxFeePerGas: 7n }).queries?.maxFeePerGas, 7n);
});

test("each RPC endpoint is a source of its own, or else the client is the only one", () => {
  const rpc = ["http://127.0.0.1:1", "http://127.0.0.1:2"];
  assert.deepEqual([connect({ rpc }).sources.length, connect().sources.length], [2, 1]);
});
