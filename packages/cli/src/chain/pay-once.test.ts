import assert from "node:assert/strict";
import { test } from "node:test";
import { type MarketClient, memorySendingStore } from "@quorate/sdk/internal";
import { sendGasMoney, settleJob } from "@quorate/sdk/internal/actions";
import { buildTerms, testAddress, testHash } from "@quorate/testkit";
import { createPublicClient, createWalletClient, custom, type Hex, keccak256 } from "viem";
import { privateKeyToAccount } from "viem/accounts";
import type { Context, SigningClient } from "../framework/context.ts";
import { withErrorCode } from "../framework/exit-codes.ts";
import { payOnce, payShortfall, reportResumed } from "./pay-once.ts";

const account = privateKeyToAccount(testHash(7));
const market = testAddress(0x3a);
const zero = `0x${"00".repeat(256)}`;

/** A fake node that mines instantly, and a disk that is full from then on. */
function createFixture(): { client: SigningClient; sent: Hex[]; disk: { isFull: boolean } } {
  const sent: Hex[] = [];
  const disk = { isFull: false };
  const block = {
    number: "0x10",
    hash: testHash(16),
    timestamp: "0x6900",
    baseFeePerGas: "0x7",
    gasLimit: "0x1c9c380",
    transactions: [],
  };
  const answers: Record<string, (params: readonly unknown[]) => unknown> = {
    eth_chainId: () => "0x7a69",
    eth_call: () => "0x",
    eth_getCode: () => "0x60",
    eth_estimateGas: () => "0x5208",
    eth_getTransactionCount: () => `0x${sent.length}`,
    eth_maxPriorityFeePerGas: () => "0x1",
    eth_blockNumber: () => "0x10",
    eth_getBlockByNumber: () => block,
    eth_sendRawTransaction([raw]) {
      const hash = keccak256(raw as Hex);
      if (sent.includes(hash)) return hash;
      disk.isFull = true;
      sent.push(hash);
      return hash;
    },
    eth_getTransactionReceipt: ([hash]) =>
      sent.includes(hash as Hex)
        ? {
            transactionHash: hash,
            blockHash: block.hash,
            blockNumber: block.number,
            transactionIndex: "0x0",
            status: "0x1",
            from: account.address,
            to: market,
            logs: [],
            logsBloom: zero,
            gasUsed: "0x1",
            cumulativeGasUsed: "0x1",
            effectiveGasPrice: "0x1",
            type: "0x2",
          }
        : null,
  };
  const transport = custom({
    async request({ method, params = [] }: { method: string; params?: readonly unknown[] }) {
      return answers[method]?.(params);
    },
  });
  const store = memorySendingStore();
  const client: MarketClient = {
    public: createPublicClient({ transport, pollingInterval: 5, cacheTime: 0 }),
    wallet: createWalletClient({ account, transport }),
    chainId: 31_337,
    market,
    sending: {
      ...store,
      write(name, text) {
        if (!disk.isFull) return store.write(name, text);
        return Promise.reject(Object.assign(new Error("ENOSPC: no space left on device, write"), { code: "ENOSPC" }));
      },
    },
  };
  return { client: { ...client, account } as unknown as SigningClient, sent, disk };
}

test("a disk that fills up after a payment is mined doesn't fail the payment or repeat it", async () => {
  const { client, sent, disk } = createFixture();
  const context = {
    signal: new AbortController().signal,
    output: { progress() {} },
    sending: (body: () => Promise<unknown>) => body(),
  } as unknown as Context;
  const pay = () =>
    payOnce(context, client, ["deposit"], async (hooks) => {
      const job = { jobId: testHash(1), terms: buildTerms() };
      return (await settleJob(client, { ...job, ...hooks })).hash;
    });
  const paid = await pay();
  assert.deepEqual([paid, reportResumed(paid)], [{ hash: sent[0] }, []]);

  const full = await pay().then(
    () => undefined,
    (error: unknown) => withErrorCode(error) as Error,
  );
  assert.match(full?.message ?? "", /disk is full/);
  assert.equal(sent.length, 1);

  disk.isFull = false;
  const found = await pay();
  assert.deepEqual(found, { hash: sent[0], resumed: true });
  assert.match(reportResumed(found)[0] ?? "", /already sent it/);
  assert.equal(sent.length, 1);
});

test("pays a shortfall once, even if the command was interrupted between paying and recording it", async () => {
  const { client, sent, disk } = createFixture();
  const context = {
    signal: new AbortController().signal,
    output: { progress() {} },
    sending: (body: () => Promise<unknown>) => body(),
  } as unknown as Context;
  const agent = testAddress(8);
  const fundServer = (goal: bigint) =>
    payShortfall(
      context,
      client,
      ["gas"],
      async () => goal - BigInt(sent.length),
      async (amount, hooks) => (await sendGasMoney(client, { account: agent, amount, ...hooks })).hash,
    );
  assert.equal(await fundServer(1n), 1n);
  disk.isFull = false;
  assert.equal(await fundServer(1n), 0n);
  assert.equal(sent.length, 1);
  assert.equal(await fundServer(3n), 2n);
  assert.equal(sent.length, 2);
});
