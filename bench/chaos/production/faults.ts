// What goes wrong on the chain.
import assert from "node:assert/strict";
import { pause } from "@quorate/core/internal";
import { until } from "@quorate/testkit";
import { type Address, type Hex, isAddressEqual, parseGwei } from "viem";
import { BLOCK_GAS, type Geth } from "./geth.ts";
import type { Lender } from "./lender.ts";

const PATIENCE = { timeoutMs: 600_000, everyMs: 200 };
const OUTAGE_MS = 30_000;

/** A deployment with an invalid instruction uses all its gas. */
const FILLER = { data: "0xfe", gas: BLOCK_GAS / 4n, maxFeePerGas: parseGwei("50") } as const;
const WAITING_FILLERS = 16;

/** Waits until this account has a transaction in the pool. */
export async function awaitPayment({ public: node }: Geth, address: Address): Promise<void> {
  const count = (blockTag: "latest" | "pending"): Promise<number> => node.getTransactionCount({ address, blockTag });
  await until(async () => (await count("pending")) > (await count("latest")), { ...PATIENCE, what: "a payment" });
}

export async function restartGeth(geth: Geth): Promise<void> {
  await geth.stop();
  await pause(OUTAGE_MS);
  await geth.start();
}

/** Fills all blocks at rising fees, until this account has replaced a transaction with one that pays more. */
export async function priceOut(geth: Geth, account: Address): Promise<void> {
  const { public: node, wallet } = geth;
  const filter = await node.createPendingTransactionFilter();
  const versions = new Map<number, Hex>();
  async function isReplaced(): Promise<boolean> {
    for (const hash of await node.getFilterChanges({ filter })) {
      const { from, nonce } = await node.getTransaction({ hash });
      if (!isAddressEqual(from, account)) continue;
      if ((versions.get(nonce) ?? hash) !== hash) return true;
      versions.set(nonce, hash);
    }
    return false;
  }

  const { address } = wallet.account;
  let nonce = await node.getTransactionCount({ address });
  let tip = 2n * (await node.estimateMaxPriorityFeePerGas());
  const deadline = performance.now() + PATIENCE.timeoutMs;
  while (!(await isReplaced())) {
    assert.ok(performance.now() < deadline, "no fee was raised");

    const mined = await node.getTransactionCount({ address });
    for (; nonce < mined + WAITING_FILLERS; nonce += 1) {
      await wallet.sendTransaction({ ...FILLER, nonce, maxPriorityFeePerGas: tip });
      tip += tip / 100n;
    }
    await pause(PATIENCE.everyMs);
  }
}

/** Another program uses the lender's key, with a tip that Geth's pool takes and its blocks don't. Returns the nonce. */
export async function leaveStuckNonce(geth: Geth, { key }: Lender): Promise<number> {
  const wallet = geth.getWallet(key);
  const fees = { maxFeePerGas: parseGwei("1"), maxPriorityFeePerGas: 1n };
  const hash = await wallet.sendTransaction({ to: wallet.account.address, ...fees });
  return (await geth.public.getTransaction({ hash })).nonce;
}

/** The lender's operator reads in the log which nonce is stuck, and replaces it. */
export async function clearStuckNonce(geth: Geth, { key, replicas }: Lender, nonce: number): Promise<void> {
  const isReported = (): boolean => replicas.some(({ log }) => log().includes(`waits behind nonce ${nonce} `));
  await until(isReported, { ...PATIENCE, what: "the lender's report of the stuck nonce" });

  const wallet = geth.getWallet(key);
  await wallet.sendTransaction({ to: wallet.account.address, nonce, maxFeePerGas: parseGwei("2") });
}
