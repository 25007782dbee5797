import assert from "node:assert/strict";
import { test } from "node:test";
import { type LocalAccount, parseGwei, zeroAddress, zeroHash } from "viem";
import { limitNonce, pay } from "../src/payment.ts";
import type { Payout } from "../src/project.ts";

type Registration = { readonly nonce: number; readonly maxFeePerGas: bigint };

const NONCE = 5;
const nonceTaken = { code: "TRANSACTION_REPLACED" };
const job = { jobId: zeroHash, request: {}, selection: { spares: 0, chosen: [] } } as unknown as Parameters<
  typeof pay
>[1];

/** A key with a fee limit of 50 gwei, at an endpoint that refuses every transaction. */
function createPayout({ feeGwei = "10", pending = NONCE, type = "json-rpc" }) {
  const sent: Registration[] = [];
  const writeContract = async (registration: Registration) => {
    sent.push(registration);
    throw new Error("Replacement transaction underpriced.");
  };
  const endpoint = {
    getTransactionCount: async ({ blockTag }: { blockTag: string }) => (blockTag === "pending" ? pending : NONCE),
    estimateFeesPerGas: async () => ({ maxFeePerGas: parseGwei(feeGwei), maxPriorityFeePerGas: 0n }),
  };

  const wallet = { account: { type, address: zeroAddress, signTransaction: async () => "0x01" }, writeContract };
  const client = { chainId: 31_337, market: zeroAddress, maxFeePerGas: parseGwei("50"), public: endpoint, wallet };
  return { sent, payout: { client, jobs: {}, quorate: wallet.account } as unknown as Payout };
}

test("nothing is sent once another transaction has the payment's nonce", async () => {
  const { payout, sent } = createPayout({ pending: NONCE + 1 });
  await assert.rejects(pay(payout, job, NONCE));
  assert.deepEqual(sent, []);
});

test("the payment is never signed with a later nonce", async () => {
  const { client } = limitNonce(createPayout({ type: "local" }).payout, NONCE);
  const { signTransaction } = (client.wallet?.account ?? assert.fail()) as LocalAccount;

  assert.equal(await signTransaction({ nonce: NONCE }), "0x01");
  await assert.rejects(signTransaction({ nonce: NONCE + 1 }), nonceTaken);
});

test("the registration follows the payment's nonce, and raises its fee only up to the limit", async (t) => {
  t.mock.method(console, "warn", () => {});
  const { payout, sent } = createPayout({});
  await assert.rejects(pay(payout, job, NONCE), /Only a private key/);

  assert.deepEqual(
    sent.map(({ nonce, maxFeePerGas }) => [nonce, maxFeePerGas]),
    ["20", "40", "10"].map((gwei) => [NONCE + 1, parseGwei(gwei)]),
  );
});

test("nothing is sent while gas costs more than the limit", async () => {
  const { payout, sent } = createPayout({ feeGwei: "51" });
  await assert.rejects(pay(payout, job, NONCE), { code: "FEE_ABOVE_LIMIT" });
  assert.deepEqual(sent, []);
});
