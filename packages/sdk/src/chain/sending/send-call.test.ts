import assert from "node:assert/strict";
import { test } from "node:test";
import { RetryableError, silentLogger, systemClock } from "@quorate/core/internal";
import { assertCode, buildTerms, testAddress, testHash } from "@quorate/testkit";
import {
  createPublicClient,
  createWalletClient,
  custom,
  type Hex,
  keccak256,
  parseTransaction,
  RpcRequestError,
  UserRejectedRequestError,
} from "viem";
import { privateKeyToAccount } from "viem/accounts";
import { settleJob } from "../actions/settle-job.ts";
import type { MarketClient } from "../clients/market-client.ts";
import { memorySendingStore } from "../clients/sending-store.ts";
import { awaitMined } from "./await-mined.ts";
import { withNonceLock } from "./nonce-lock.ts";
import { resolvePending } from "./resolve-pending.ts";

const account = privateKeyToAccount(testHash(7));
const market = testAddress(0x3a);
const job = { jobId: testHash(1), terms: buildTerms() };

const block = {
  number: "0x10",
  hash: testHash(16),
  parentHash: testHash(15),
  timestamp: "0x6900",
  baseFeePerGas: "0x7",
  gasLimit: "0x1c9c380",
  gasUsed: "0x0",
  transactions: [],
  uncles: [],
};

type Handler = (params: readonly unknown[]) => unknown;

/** A fake RPC endpoint with handlers by method, and plausible defaults for the rest. */
function fakeEndpoint(handlers: Record<string, Handler> = {}): {
  client: MarketClient;
  calls: { method: string; params: readonly unknown[] }[];
} {
  const calls: { method: string; params: readonly unknown[] }[] = [];
  const ordinary: Record<string, Handler> = {
    eth_chainId: () => "0x7a69",
    eth_call: () => "0x",
    eth_getCode: () => "0x60",
    eth_estimateGas: () => "0x5208",
    eth_getTransactionCount: () => "0x3",
    eth_maxPriorityFeePerGas: () => "0x1",
    eth_gasPrice: () => "0x8",
    eth_blockNumber: () => "0x10",
    eth_getBlockByNumber: () => block,
    eth_getTransactionByHash: () => null,
    eth_getTransactionReceipt: () => null,
    eth_sendRawTransaction: ([raw]) => keccak256(raw as Hex),
  };
  const transport = custom(
    {
      async request({ method, params }: { method: string; params?: readonly unknown[] }) {
        calls.push({ method, params: params ?? [] });
        const handler = handlers[method] ?? ordinary[method];
        if (handler === undefined) throw new Error(`the fake node has no ${method}`);
        return handler(params ?? []);
      },
    },
    { retryCount: 0 },
  );
  return {
    calls,
    client: {
      public: createPublicClient({ transport, pollingInterval: 5, cacheTime: 0 }),
      wallet: createWalletClient({ account, transport }),
      chainId: 31337,
      market,
    },
  };
}

const makeReceipt = (hash: Hex, status = "0x1"): Record<string, unknown> => ({
  transactionHash: hash,
  blockHash: testHash(16),
  blockNumber: "0x10",
  transactionIndex: "0x0",
  status,
  from: account.address,
  to: market,
  logs: [],
  logsBloom: `0x${"00".repeat(256)}`,
  gasUsed: "0x1",
  cumulativeGasUsed: "0x1",
  effectiveGasPrice: "0x1",
  type: "0x2",
  contractAddress: null,
});

const rpcError = (message: string, code = -32000): RpcRequestError =>
  new RpcRequestError({ body: {}, url: "fake", error: { code, message } });

const sends = (calls: readonly { method: string }[]): number =>
  calls.filter(({ method }) => method === "eth_sendRawTransaction").length;

test("waits for the receipt when the broadcast's response is lost, and sends nothing twice", async () => {
  let sent: Hex | undefined;
  const { client, calls } = fakeEndpoint({
    eth_sendRawTransaction: ([raw]) => {
      sent = keccak256(raw as Hex);
      throw new TypeError("socket hang up");
    },
    eth_getTransactionReceipt: () => (sent === undefined ? null : makeReceipt(sent)),
  });
  const { hash, receipt } = await settleJob(client, { ...job, timeoutMs: 5_000 });
  assert.equal(hash, sent);
  assert.equal(receipt.status, "success");
  assert.equal(sends(calls), 1);
});

test("reports an unknown outcome with the hash if neither response nor receipt arrives", async () => {
  const stored: Hex[] = [];
  const { client, calls } = fakeEndpoint({
    eth_sendRawTransaction: () => {
      throw new TypeError("socket hang up");
    },
  });
  const error = await assertCode(
    settleJob(client, { ...job, timeoutMs: 200, onSigned: ({ hash }) => void stored.push(hash) }),
    "TRANSACTION_UNKNOWN",
  );
  assert.equal(error.details?.hash, stored[0]);
  assert.equal(sends(calls), 1);
});

test("names another sender's stuck nonce, and doesn't replace it", async () => {
  // Geth counts a transaction as pending even if its tip is too low for any block.
  const { client, calls } = fakeEndpoint({ eth_getTransactionCount: ([, tag]) => (tag === "pending" ? "0x4" : "0x3") });
  const error = await assertCode(settleJob(client, { ...job, timeoutMs: 1 }), "TRANSACTION_UNKNOWN");
  assert.match(error.message, /waits behind nonce 3 /);
  assert.deepEqual([error.details?.blockingNonce, sends(calls)], [3, 1]);
});

test("blames no other sender for its own stuck transactions", async () => {
  const { client } = fakeEndpoint();
  for (const nonce of [3, 4]) {
    const error = await assertCode(settleJob(client, { ...job, timeoutMs: 1 }), "TRANSACTION_UNKNOWN");
    assert.match(error.message, /may still be mined/, `nonce ${nonce}`);
  }
});

test("reports a rejection if the endpoint refuses the transaction and doesn't have it", async () => {
  const { client } = fakeEndpoint({
    eth_sendRawTransaction: () => {
      throw rpcError("nonce too low");
    },
  });
  await assertCode(settleJob(client, job), "TRANSACTION_REJECTED");
});

test("keeps waiting if the endpoint refuses a transaction that it already has", async () => {
  let sent: Hex | undefined;
  const { client } = fakeEndpoint({
    eth_sendRawTransaction: ([raw]) => {
      sent = keccak256(raw as Hex);
      throw rpcError("already known");
    },
    eth_getTransactionByHash: ([hash]) => ({
      hash,
      nonce: "0x3",
      from: account.address,
      type: "0x2",
      chainId: "0x7a69",
    }),
    eth_getTransactionReceipt: () => (sent === undefined ? null : makeReceipt(sent)),
  });
  assert.equal((await settleJob(client, { ...job, timeoutMs: 5_000 })).hash, sent);
});

test("doesn't treat an internal error after the broadcast as a rejection", async () => {
  let sent: Hex | undefined;
  const { client, calls } = fakeEndpoint({
    eth_sendRawTransaction: ([raw]) => {
      sent = keccak256(raw as Hex);
      throw rpcError("Internal error", -32603);
    },
    eth_getTransactionReceipt: () => (sent === undefined ? null : makeReceipt(sent)),
  });
  assert.equal((await settleJob(client, { ...job, timeoutMs: 5_000 })).hash, sent);
  assert.equal(sends(calls), 1);
});

/** An endpoint that mined the account's nonce 3 in block 12, and serves the block before the receipt. */
function endpointWithLateReceipt(mined: (sent: Hex) => Hex, polls: number): ReturnType<typeof fakeEndpoint> {
  let sent: Hex | undefined;
  let asked = 0;
  return fakeEndpoint({
    eth_sendRawTransaction: ([raw]) => {
      sent = keccak256(raw as Hex);
      return sent;
    },
    eth_getTransactionCount: ([, block]) =>
      sent !== undefined && (block === "latest" || block === "pending" || Number(block) >= 12) ? "0x4" : "0x3",
    eth_getBlockByNumber: ([number]) => ({
      ...block,
      number: number === "latest" ? block.number : number,
      transactions:
        number === "0xc" && sent !== undefined
          ? [{ hash: mined(sent), nonce: "0x3", from: account.address, type: "0x2", chainId: "0x7a69" }]
          : [],
    }),
    eth_getTransactionReceipt: ([hash]) => {
      asked += 1;
      return asked > polls && hash === sent && mined(sent as Hex) === sent ? makeReceipt(hash as Hex) : null;
    },
  });
}

test("waits for a receipt that lags behind its block, rather than reporting a replacement", async () => {
  const { client, calls } = endpointWithLateReceipt((sent) => sent, 30);
  assert.equal((await settleJob(client, { ...job, timeoutMs: 20_000 })).receipt.status, "success");
  assert.equal(sends(calls), 1);
});

test("reports a replacement if another transaction used the nonce", async () => {
  const { client } = endpointWithLateReceipt(() => testHash(99), 0);
  await assertCode(settleJob(client, { ...job, timeoutMs: 20_000 }), "TRANSACTION_REPLACED");
});

/** An endpoint that has every receipt at once, and reaches their block after so many reads of its head. */
function endpointWithEarlyReceipt(reads: number, handlers: Record<string, Handler> = {}) {
  let asked = 0;
  const { client } = fakeEndpoint({
    eth_blockNumber: () => (++asked > reads ? "0x10" : "0xf"),
    eth_getTransactionReceipt: ([hash]) => makeReceipt(hash as Hex),
    eth_sendTransaction: () => testHash(5),
    ...handlers,
  });
  const wallet = createWalletClient({ account: account.address, transport: custom(client.public, { retryCount: 0 }) });
  return { clients: { key: client, wallet: { ...client, wallet } }, hasBlock: () => asked > reads };
}

for (const signer of ["key", "wallet"] as const) {
  test(`a ${signer}'s write waits for the block of an early receipt`, async () => {
    const { clients, hasBlock } = endpointWithEarlyReceipt(5);
    await settleJob(clients[signer], job);
    assert.ok(hasBlock());
  });

  test(`a ${signer}'s write has an unknown outcome if its receipt's block never comes`, async () => {
    const { clients } = endpointWithEarlyReceipt(Infinity);
    await assertCode(settleJob(clients[signer], { ...job, timeoutMs: 50 }), "TRANSACTION_UNKNOWN");
  });

  test(`a ${signer}'s write has an unknown outcome if the block comes without it`, async () => {
    let receipts = 0;
    const { clients } = endpointWithEarlyReceipt(2, {
      eth_getTransactionReceipt: ([hash]) => (receipts++ === 0 ? makeReceipt(hash as Hex) : null),
    });
    await assertCode(settleJob(clients[signer], { ...job, timeoutMs: 100 }), "TRANSACTION_UNKNOWN");
  });
}

test("a resumed call waits for the block of an earlier call's deposit", async () => {
  for (const goal of ["deposit", "open", undefined]) {
    const { clients, hasBlock } = endpointWithEarlyReceipt(5);
    const transactions = [{ purpose: "deposit", hash: testHash(5), from: account.address, sentAt: 0 }];
    const journal = { about: {}, load: async () => ({ transactions }), save: async () => {} };
    const sender = { ...journal, client: clients.key, clock: systemClock, logger: silentLogger, confirmations: 1 };

    await resolvePending(sender, goal);
    assert.ok(hasBlock(), goal);
  }
});

test("nothing is signed for another chain", async () => {
  const { client, calls } = fakeEndpoint({ eth_chainId: () => "0x1" });
  const error = await assertCode(settleJob(client, job), "WRONG_CHAIN");
  assert.deepEqual(error.details, { found: 1, required: 31337 });
  assert.equal(sends(calls), 0);
});

test("nothing is signed for an address without a contract, where every call succeeds", async () => {
  const { client, calls } = fakeEndpoint({ eth_getCode: () => "0x" });
  await assertCode(settleJob(client, job), "CONTRACT_MISSING");
  assert.equal(sends(calls), 0);
});

test("a call that would revert is never signed", async () => {
  let signed = false;
  const onSigned = (): void => {
    signed = true;
  };
  const { client, calls } = fakeEndpoint({
    eth_call: () => {
      throw new RpcRequestError({
        body: {},
        url: "fake",
        error: { code: 3, message: "execution reverted", data: "0xdeadbeef" },
      });
    },
  });
  await assertCode(settleJob(client, { ...job, onSigned }), "CONTRACT_ERROR_UNKNOWN");
  assert.equal(signed, false);
  assert.equal(sends(calls), 0);
});

test("awaits onSigned before broadcasting, and doesn't broadcast if it fails", async () => {
  const { client, calls } = fakeEndpoint();
  await assert.rejects(
    settleJob(client, { ...job, onSigned: () => Promise.reject(new Error("disk full")) }),
    /disk full/,
  );
  assert.equal(sends(calls), 0);
});

test("an abort before the broadcast sends nothing", async () => {
  const { client, calls } = fakeEndpoint();
  const controller = new AbortController();
  await assert.rejects(
    settleJob(client, { ...job, signal: controller.signal, onSigned: () => controller.abort(new Error("stop")) }),
    /stop/,
  );
  assert.equal(sends(calls), 0);
});

test("an abort during the gas estimate journals nothing", async (t) => {
  const controller = new AbortController();
  const { client } = fakeEndpoint({
    eth_estimateGas: () => {
      controller.abort(new Error("stop"));
      return "0x5208";
    },
  });

  const onSigned = t.mock.fn();
  await assert.rejects(settleJob(client, { ...job, signal: controller.signal, onSigned }), /stop/);
  assert.equal(onSigned.mock.callCount(), 0);
});

test("an abort while the nonce is saved sends nothing, and leaves nothing for a later call to send", async () => {
  const controller = new AbortController();
  const store = memorySendingStore();
  const write: typeof store.write = (key, text) => {
    if (text?.includes("0x02")) controller.abort(new Error("stop"));
    return store.write(key, text);
  };
  const endpoint = fakeEndpoint();
  const client = { ...endpoint.client, sending: { ...store, write } };

  await assert.rejects(settleJob(client, { ...job, signal: controller.signal }), /stop/);
  assert.equal(sends(endpoint.calls), 0);
  assert.deepEqual(await withNonceLock(client, account.address, async ({ pending }) => pending), []);
});

test("an abort during the wallet's chain check doesn't ask it to send", async () => {
  const controller = new AbortController();
  const { client, calls } = fakeEndpoint({
    eth_chainId: () => {
      if (calls.some(({ method }) => method === "eth_call")) controller.abort(new Error("stop"));
      return "0x7a69";
    },
  });
  const wallet = createWalletClient({ account: account.address, transport: custom(client.public) });

  await assert.rejects(settleJob({ ...client, wallet }, { ...job, signal: controller.signal }), /stop/);
  assert.ok(!calls.some(({ method }) => method === "eth_sendTransaction"));
});

test("concurrent writes get different nonces", async () => {
  let pending = 3;
  const sent: Hex[] = [];
  const { client } = fakeEndpoint({
    eth_getTransactionCount: () => `0x${pending.toString(16)}`,
    eth_sendRawTransaction: ([raw]) => {
      pending += 1;
      sent.push(keccak256(raw as Hex));
      return sent.at(-1);
    },
    eth_getTransactionReceipt: ([hash]) => (sent.includes(hash as Hex) ? makeReceipt(hash as Hex) : null),
  });
  const nonces: number[] = [];
  const onSigned = ({ nonce }: { nonce: number }): void => void nonces.push(nonce);
  await Promise.all([
    settleJob(client, { ...job, onSigned, timeoutMs: 5_000 }),
    settleJob(client, { ...job, onSigned, timeoutMs: 5_000 }),
  ]);
  assert.deepEqual(nonces, [3, 4]);
});

test("a mined transaction that reverted throws the contract's reason", async () => {
  let sent: Hex | undefined;
  let calls = 0;
  const { client } = fakeEndpoint({
    eth_call: () => {
      calls += 1;
      if (calls === 1) return "0x";
      throw new RpcRequestError({
        body: {},
        url: "fake",
        error: { code: 3, message: "execution reverted", data: "0xdeadbeef" },
      });
    },
    eth_sendRawTransaction: ([raw]) => {
      sent = keccak256(raw as Hex);
      return sent;
    },
    eth_getTransactionReceipt: () => (sent === undefined ? null : makeReceipt(sent, "0x0")),
  });
  const error = await assertCode(settleJob(client, { ...job, timeoutMs: 5_000 }), "CONTRACT_ERROR_UNKNOWN");
  assert.equal(error.details?.hash, sent);
});

test("an unresponsive wallet leaves the outcome unknown, while a rejection sends nothing", async () => {
  for (const [thrown, code] of [
    [new TypeError("port closed"), "TRANSACTION_UNKNOWN"],
    [new UserRejectedRequestError(new Error("no")), "WALLET_REFUSED"],
  ] as const) {
    const { client } = fakeEndpoint({
      eth_sendTransaction: () => {
        throw thrown;
      },
    });
    const wallet = createWalletClient({
      account: account.address,
      transport: custom(
        {
          request: async ({ method }: { method: string }) => {
            if (method === "eth_chainId") return "0x7a69";
            throw thrown;
          },
        },
        { retryCount: 0 },
      ),
    });
    await assertCode(settleJob({ ...client, wallet }, job), code);
  }
});

test("reports a missing wallet before anything else", async () => {
  const { client, calls } = fakeEndpoint();
  const { wallet: _wallet, ...readOnly } = client;
  await assertCode(settleJob(readOnly, job), "WALLET_MISSING");
  assert.equal(calls.length, 0);
});

test("caps the endpoint's suggested fee at the client's limit", async () => {
  const gwei = (value: number): Hex => `0x${(BigInt(value) * 10n ** 9n).toString(16)}`;
  const getFees = async (
    baseFee: number,
    tip: number,
    limit?: bigint,
  ): Promise<{ most: bigint | undefined; tip: bigint | undefined }> => {
    let sent: Hex | undefined;
    const { client } = fakeEndpoint({
      eth_getBlockByNumber: () => ({ ...block, baseFeePerGas: gwei(baseFee) }),
      eth_maxPriorityFeePerGas: () => gwei(tip),
      eth_sendRawTransaction: ([raw]) => {
        sent = raw as Hex;
        return keccak256(sent);
      },
      eth_getTransactionReceipt: () => (sent === undefined ? null : makeReceipt(keccak256(sent))),
    });
    const limited = limit === undefined ? client : { ...client, maxFeePerGas: limit };
    await settleJob(limited, { ...job, timeoutMs: 5_000 });
    const { maxFeePerGas, maxPriorityFeePerGas } = parseTransaction(sent as `0x02${string}`);
    return { most: maxFeePerGas, tip: maxPriorityFeePerGas };
  };
  // The base fee is signed as is, and an excessive tip is lowered.
  assert.deepEqual(await getFees(10, 1), { most: 13_000_000_000n, tip: 1_000_000_000n });
  assert.deepEqual(await getFees(30, 30), { most: 66_000_000_000n, tip: 30_000_000_000n });
  assert.deepEqual(await getFees(1, 10_000_000), { most: 3_200_000_000n, tip: 2_000_000_000n });
  // A base fee above the limit is left to the user, and nothing is signed.
  const error = await assertCode(getFees(1_000, 1), "FEE_ABOVE_LIMIT");
  assert.ok(error instanceof RetryableError);
  assert.equal(error.details?.maxFeePerGas, "1201000000000");
  assert.equal((await getFees(1_000, 1, 10n ** 13n)).most, 1_201_000_000_000n);
  await assertCode(getFees(10, 1, 10n ** 9n), "FEE_ABOVE_LIMIT");
});

test("doesn't take the receipt of another payment that got the same nonce", async () => {
  const { client } = fakeEndpoint({
    eth_getTransactionReceipt: ([hash]) => (hash === keccak256("0x02") ? makeReceipt(keccak256("0x02")) : null),
  });
  const other = { nonce: 3, versions: ["0x02"], signedAt: Date.now() } as const;
  await withNonceLock(client, account.address, (lock) => lock.keep(other));

  await assertCode(
    awaitMined(client, account, { ...other, versions: ["0x01"] }, { timeoutMs: 0 }),
    "TRANSACTION_UNKNOWN",
  );
  assert.equal((await awaitMined(client, account, other, {})).hash, keccak256("0x02"));
});
