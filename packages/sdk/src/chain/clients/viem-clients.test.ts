// The type check is the test: none of this compiles if a chain's client doesn't fit.
import assert from "node:assert/strict";
import { test } from "node:test";
import { createPublicClient, createWalletClient, custom, type PublicClient, type WalletClient } from "viem";
import { base, celo, mainnet, optimism, zksync } from "viem/chains";
import type { MarketClient } from "./market-client.ts";

const transport = custom({ request: () => assert.fail("it made a request") });

test("a market client takes any chain's public client, which still passes for viem's plain one", () => {
  const clients: MarketClient["public"][] = [
    createPublicClient({ chain: mainnet, transport }),
    createPublicClient({ chain: base, transport }),
    createPublicClient({ chain: optimism, transport }),
    createPublicClient({ chain: celo, transport }),
    createPublicClient({ chain: zksync, transport }),
  ];
  const plain: PublicClient[] = clients;
  assert.deepEqual(
    plain.map(({ chain }) => chain?.id),
    [1, 8453, 10, 42_220, 324],
  );

  // @ts-expect-error A wallet can't read the chain.
  clients.push(createWalletClient({ transport }));
});

test("a market client takes any chain's wallet", () => {
  const wallets: NonNullable<MarketClient["wallet"]>[] = [
    createWalletClient({ chain: base, transport }),
    createWalletClient({ chain: celo, transport }),
    createWalletClient({ chain: zksync, transport }),
  ];
  const plain: WalletClient[] = wallets;
  assert.deepEqual(
    plain.map(({ chain }) => chain?.id),
    [8453, 42_220, 324],
  );
});
