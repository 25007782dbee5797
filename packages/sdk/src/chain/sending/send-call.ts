import { estimateGasLimit, getChainTimeouts } from "@quorate/chain/internal";
import { FatalError, RetryableError } from "@quorate/core";
import { type Account, type Address, type Chain, type Hex, isAddressEqual, keccak256, type LocalAccount } from "viem";
import type { MarketClient } from "../clients/market-client.ts";
import { toContractError } from "../errors/errors.ts";
import { read } from "../reading/read.ts";
import { awaitReceipt, awaitWallet, type NonceOptions } from "../wallets/await-wallet.ts";
import { isSmartAccount } from "../wallets/is-smart-account.ts";
import { awaitBatch, batchFailed, newBatchId, sendBatch } from "../wallets/send-batch.ts";
import { sendThroughWallet } from "../wallets/send-through-wallet.ts";
import { getWalletCapabilities } from "../wallets/wallet-capabilities.ts";
import { awaitMined } from "./await-mined.ts";
import { broadcastInTurn } from "./broadcast.ts";
import { limitFees, type PlannedFees } from "./fee-limit.ts";
import { type NonceLock, type PendingTransaction, type Spending, withNonceLock } from "./nonce-lock.ts";
import type { CallOrCreation, EncodedCall, WriteOptions, WriteResult } from "./types.ts";

/**
 * The recipient of notes. It has no code and no owner. MetaMask refuses to send data to one of the user's own accounts.
 */
export const NOTE_ADDRESS: Address = "0x000000000000000000000000000000000000dEaD";

/** Internal additions to {@link WriteOptions}. */
export type SendOptions = WriteOptions &
  NonceOptions & {
    /** What the call takes from the sender's available balance, so that later payments don't count on it. */
    readonly spends?: Omit<Spending, "market"> | undefined;
    /** The account's nonce lock, if the caller holds it. */
    readonly lock?: NonceLock | undefined;
    /** Sends a call that goes to the wallet as a batch of one. Undefined if the wallet turns out not to support that. */
    readonly launchBatch?: ((call: EncodedCall) => Promise<LaunchedCall | undefined>) | undefined;
  };

/**
 * Returns the client's signing account.
 *
 * @throws `WALLET_MISSING` if it has none.
 */
export function requireAccount(client: MarketClient): Account {
  const account = client.wallet?.account;
  if (account === undefined) {
    throw new FatalError(
      "WALLET_MISSING",
      "This action sends a transaction, and the client has no wallet with an account. " +
        "Create the market client with `wallet`.",
    );
  }
  return account;
}

/**
 * Simulates a call against the latest state.
 *
 * @throws The decoded revert; `NODE_UNREACHABLE`.
 */
export async function simulateCall(client: MarketClient, call: CallOrCreation, from: Address): Promise<Hex> {
  try {
    const { data } = await client.public.call({ account: from, to: call.to, data: call.data, value: call.value });
    return data ?? "0x";
  } catch (cause) {
    throw toContractError(cause);
  }
}

/**
 * Simulates, signs and sends a call, and waits for its receipt. The call takes effect at most once: if the broadcast's
 * response is lost, the transaction is looked up by hash, and a fee bump reuses its nonce.
 *
 * @returns The hash and receipt of the version that was mined.
 * @throws The decoded revert, from the simulation or the mined transaction; `WALLET_MISSING`, `WRONG_CHAIN`,
 *   `CONTRACT_MISSING`, `FEE_ABOVE_LIMIT`, `INSUFFICIENT_GAS_FUNDS`, `WALLET_REFUSED`, `TRANSACTION_REPLACED`;
 *   `TRANSACTION_REJECTED` if nothing was sent; `TRANSACTION_UNKNOWN` if it may still be mined, with `details.hash` if
 *   known.
 */
export async function sendCall(
  client: MarketClient,
  call: CallOrCreation,
  options: SendOptions = {},
): Promise<WriteResult> {
  const transaction = await launchCall(client, call, options);
  return await transaction.mined();
}

/** A call that was broadcast. */
export type LaunchedCall = {
  /** Waits for its receipt. Pass the nonce lock if you still hold it. */
  mined(lock?: NonceLock): Promise<WriteResult>;
};

/** Wraps the result of a call that had to be awaited before the nonce lock was released. */
export function alreadyMined(result: WriteResult): LaunchedCall {
  return { mined: async () => result };
}

/** The first half of {@link sendCall}, up to and including the broadcast. */
export async function launchCall(
  client: MarketClient,
  call: CallOrCreation,
  options: SendOptions = {},
): Promise<LaunchedCall> {
  const account = requireAccount(client);
  const { signal, lock } = options;
  signal?.throwIfAborted();

  await requireChain(client);
  const { to } = call;
  // Notes and plain ether transfers don't need a contract.
  const needsContract =
    to !== undefined && call.data !== "0x" && to !== NOTE_ADDRESS && !isAddressEqual(to, account.address);
  if (needsContract) await requireContract(client, to);
  await simulateCall(client, call, account.address);
  signal?.throwIfAborted();

  const { spends: _spends, lock: _lock, launchBatch, ...waiting } = options;
  const context = { ...waiting, call, from: account.address };
  const underLock = <T>(task: (held: NonceLock) => Promise<T>): Promise<T> =>
    lock === undefined ? withNonceLock(client, account.address, task, signal) : task(lock);

  if (account.type === "local") {
    const { outgoing, hash } = await underLock((held) => sendSigned(client, held, call, account, options));
    await options.onSent?.(hash);
    return { mined: (held) => awaitMined(client, account, outgoing, { ...context, lock: held }) };
  }

  if (await prefersBatch(client, call, account.address)) {
    signal?.throwIfAborted();
    const single = call as EncodedCall;
    const launched = await (launchBatch?.(single) ?? underLock(() => launchAsBatch(client, single, context)));
    if (launched !== undefined) return launched;
  }

  signal?.throwIfAborted();
  const hash = await underLock(() => sendThroughWallet(client, call, signal));
  await options.onSent?.(hash);
  return { mined: () => awaitWallet(client, { hash, from: account.address }, context) };
}

/**
 * Whether a single call goes to the wallet as a batch (EIP-5792). Only batches have a paymaster. And a contract
 * account's wallet may answer `eth_sendTransaction` with a hash that the chain never sees, such as a Safe's.
 */
async function prefersBatch(client: MarketClient, { to }: CallOrCreation, from: Address): Promise<boolean> {
  // A deployment and a note are read from their own transaction.
  if (to === undefined || to === NOTE_ADDRESS || isAddressEqual(to, from)) return false;
  const capabilities = await getWalletCapabilities(client);
  return capabilities.takesPaymaster || (capabilities.isAtomic && (await isSmartAccount(client, capabilities)));
}

async function launchAsBatch(
  client: MarketClient,
  call: EncodedCall,
  options: WriteOptions & { readonly from: Address },
): Promise<LaunchedCall | undefined> {
  const id = await sendBatch(client, [call], newBatchId(), options.signal);
  if (id === undefined) return undefined;

  const mined = async (): Promise<WriteResult> => {
    const { signal, timeoutMs = getChainTimeouts(client.chainId).receiptMs } = options;
    const end = await awaitBatch(client, id, { signal, timeoutMs });
    if (end === "unknown") {
      throw new RetryableError(
        "TRANSACTION_UNKNOWN",
        "The wallet took the call, but doesn't say what became of it. Check its history before you try again.",
      );
    }
    if (end === "failed") {
      // The wallet gives no reason, but the contract may.
      await simulateCall(client, call, options.from);
      throw batchFailed();
    }

    await options.onSent?.(end.hash);
    return await awaitReceipt(client, end.hash, options);
  };
  return { mined };
}

async function requireChain(client: MarketClient): Promise<void> {
  let found: number;
  try {
    found = await client.public.getChainId();
  } catch (cause) {
    throw toContractError(cause);
  }
  if (found !== client.chainId) {
    throw new FatalError(
      "WRONG_CHAIN",
      `The RPC endpoint serves chain ${found}, but the market is on chain ${client.chainId}. Nothing was signed. ` +
        `Use an endpoint for chain ${client.chainId}.`,
      { details: { found, required: client.chainId } },
    );
  }
}

/** A cache of addresses that are known to have code. */
const knownContracts = new WeakMap<MarketClient["public"], Set<Address>>();

/** A call to an address without code succeeds, and does nothing. */
async function requireContract({ public: publicClient, chainId }: MarketClient, address: Address): Promise<void> {
  const known = knownContracts.get(publicClient) ?? new Set();
  knownContracts.set(publicClient, known);
  if (known.has(address)) return;

  if ((await read(publicClient.getCode({ address }))) === undefined) {
    throw new FatalError(
      "CONTRACT_MISSING",
      `There's no contract at ${address} on chain ${chainId}. Nothing was sent. ` +
        "Check the addresses of market and token.",
    );
  }
  known.add(address);
}

async function sendSigned(
  client: MarketClient,
  lock: NonceLock,
  call: CallOrCreation,
  account: LocalAccount,
  options: SendOptions,
): Promise<{ readonly outgoing: PendingTransaction; readonly hash: Hex }> {
  let raw: Hex;
  const nonce = lock.next;
  try {
    // The random part keeps two machines with one key from signing an identical payment and both claiming it.
    const extra = BigInt(crypto.getRandomValues(new Uint16Array(1))[0] ?? 0);
    const { limit } = await estimateGasLimit(client.public, { account: account.address, ...call }, extra);
    const prepared = await client.public.prepareTransactionRequest({
      account,
      chain: client.wallet?.chain as Chain | undefined,
      to: call.to,
      data: call.data,
      value: call.value,
      nonce,
      gas: limit,
      parameters: ["chainId", "fees", "type"],
    });

    const limited = limitFees(client, prepared as PlannedFees);
    const transaction = { ...limited, chainId: client.chainId };
    raw = await account.signTransaction(transaction as Parameters<LocalAccount["signTransaction"]>[0]);
  } catch (cause) {
    throw toContractError(cause);
  }

  // Once it's journaled, it counts as a payment that may arrive, and its job can't be canceled.
  options.signal?.throwIfAborted();

  const hash = keccak256(raw);
  await options.onSigned?.({ hash, raw, nonce, from: account.address });
  options.signal?.throwIfAborted();

  const spends = options.spends === undefined ? undefined : { market: client.market, ...options.spends };
  const outgoing: PendingTransaction = { nonce, versions: [raw], signedAt: Date.now(), spends };
  await lock.keep(outgoing);

  try {
    await broadcastInTurn(client, raw, hash, options.signal);
  } catch (error) {
    // It was aborted, or the endpoint explicitly rejected it, so its nonce is free again.
    await lock.forget(nonce);
    throw error;
  }
  return { outgoing, hash };
}
