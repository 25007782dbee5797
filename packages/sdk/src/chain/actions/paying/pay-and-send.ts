import { isQuorateError, RetryableError } from "@quorate/core";
import { type Address, erc20Abi, type Hex } from "viem";
import type { MarketClient } from "../../clients/market-client.ts";
import { describeAmount } from "../../describe-amount.ts";
import { read } from "../../reading/read.ts";
import { drain, withBalanceLock } from "../../sending/balance-lock.ts";
import { encodeMulticall } from "../../sending/encode-multicall.ts";
import type { NonceLock } from "../../sending/nonce-lock.ts";
import { resolveBatch, walletUnresponsive } from "../../sending/resolve-pending.ts";
import {
  alreadyMined,
  type LaunchedCall,
  launchCall,
  requireAccount,
  type SendOptions,
  simulateCall,
} from "../../sending/send-call.ts";
import {
  appendTransaction,
  createNonceOptions,
  getWriteOptions,
  type JournaledSender,
} from "../../sending/send-journal.ts";
import type { EncodedCall, WriteResult } from "../../sending/types.ts";
import { batchFailed, newBatchId, sendBatch } from "../../wallets/send-batch.ts";
import { canBatchCalls } from "../../wallets/wallet-capabilities.ts";
import { encodeApproveToken } from "../approve-token.ts";
import { encodeDeposit, requireTokens } from "../deposit.ts";
import { encodeDepositWithPermit } from "../deposit-with-permit.ts";
import { getAccount } from "../get-account.ts";
import { withPermit } from "./send-with-permit.ts";

/** How a shortfall is deposited. */
export type Funding = "auto" | "permit" | "deposit" | "none";

/**
 * Sends a call, and journals its transaction before the broadcast.
 *
 * @throws The errors of `sendCall`.
 */
export async function sendJournaled<Purpose extends string>(
  sender: JournaledSender<Purpose>,
  purpose: Purpose,
  call: EncodedCall,
): Promise<WriteResult> {
  const transaction = await launchJournaled(sender, purpose, call);
  return await transaction.mined();
}

/** Like {@link sendJournaled}, but returns right after the broadcast. */
async function launchJournaled<Purpose extends string>(
  sender: JournaledSender<Purpose>,
  purpose: Purpose,
  call: EncodedCall,
  options: Pick<SendOptions, "lock" | "spends"> = {},
): Promise<LaunchedCall> {
  return await withJournal(sender, purpose, (hooks) => launchCall(sender.client, call, { ...options, ...hooks }));
}

/** Runs an action with the options that journal what it sends. */
export async function withJournal<Purpose extends string, Result>(
  sender: JournaledSender<Purpose>,
  purpose: Purpose,
  action: (hooks: SendOptions) => Promise<Result>,
): Promise<Result> {
  const { client, clock } = sender;
  const account = requireAccount(client);
  let walletHash: Hex | undefined;
  let isBatched = false;

  const markAsked = async (): Promise<void> => {
    const { transactions } = await sender.load();
    await sender.save({ transactions, askedWalletAt: clock.now() });
  };

  const launchBatch = async (call: EncodedCall): Promise<LaunchedCall | undefined> => {
    // From here on the batch's journal decides, also after an abort.
    isBatched = true;
    const result = await sendBatchJournaled(sender, purpose, [call]);
    if (result !== undefined) return alreadyMined(result);

    isBatched = false;
    await markAsked();
    return undefined;
  };

  // If this repeats an unanswered request, that one may be mined whatever becomes of this one.
  const unanswered = client.hasExplicitNonces === true ? (await sender.load()).askedWalletAt : undefined;
  if (account.type !== "local") await markAsked();

  try {
    return await action({
      ...getWriteOptions(sender),
      launchBatch,
      onSigned: (signed) => appendTransaction(sender, { purpose, ...signed, sentAt: clock.now() }),
      onSent: async (hash) => {
        if (account.type === "local") return;
        walletHash = hash;
        await appendTransaction(sender, { purpose, hash, from: account.address, sentAt: clock.now() });
      },
      onNonce: (nonce) => createNonceOptions(sender, walletHash as Hex)(nonce),
    });
  } catch (error) {
    const isNothingSent = account.type !== "local" && !isBatched && !isQuorateError(error, "TRANSACTION_UNKNOWN");
    if (isNothingSent) {
      const { transactions } = await sender.load();
      await sender.save({ transactions, ...(unanswered !== undefined && { askedWalletAt: unanswered }) });
    }
    throw error;
  }
}

/** The funds that a call needs. */
export type Payment = {
  readonly token: Address;
  /** The available balance that the sender needs when the call runs, in base units. */
  readonly needed: bigint;
  /** Default `auto`: a call batch if the wallet supports it, or else a permit if the token and wallet support that. */
  readonly funding?: Funding | undefined;
  /** The call that spends the funds. */
  readonly call: EncodedCall;
};

/**
 * Sends a call that spends from the sender's market account, and deposits any shortfall: in a batch with the call, by
 * permit in the same transaction, or in a transaction before it.
 *
 * @param sender Must accept the purposes `approve` and `deposit`.
 * @throws RetryableError `FUNDS_MISSING` if funding is `none`, `TOKEN_BALANCE_TOO_LOW`; the errors of `sendCall`.
 */
export async function payAndSend<Purpose extends string>(
  sender: JournaledSender<Purpose | "approve" | "deposit">,
  purpose: Purpose,
  { token, needed, funding = "auto", call }: Payment,
): Promise<WriteResult> {
  return await withBalanceLock(sender.client, getWriteOptions(sender), (lock) =>
    payUnderLock(sender, lock, purpose, { token, needed, funding, call }),
  );
}

async function payUnderLock<Purpose extends string>(
  sender: JournaledSender<Purpose | "approve" | "deposit">,
  lock: NonceLock,
  purpose: Purpose,
  payment: Payment,
): Promise<LaunchedCall> {
  const { client } = sender;
  const { token, needed, funding, call } = payment;
  const { address: account, type } = requireAccount(client);
  const options = getWriteOptions(sender);

  // A wallet's transactions aren't accounted for until they're mined.
  const isLocal = type === "local";
  if (!isLocal) await drain(client, lock, options);

  if (needed <= (await getSpendable(client, lock, token, account))) {
    const transaction = await launchJournaled(sender, purpose, call, { lock, spends: { token, amount: needed } });
    return isLocal ? transaction : alreadyMined(await transaction.mined());
  }

  // The exact shortfall is only known once nothing is pending.
  await drain(client, lock, options);
  const available = await getSpendable(client, lock, token, account);
  if (needed <= available) {
    const transaction = await launchJournaled(sender, purpose, call, { lock });
    return alreadyMined(await transaction.mined(lock));
  }

  if (funding === "none") throw fundsMissing(client, payment, available);
  return alreadyMined(await depositAndSend(sender, lock, purpose, payment, available));
}

function fundsMissing(client: MarketClient, { token, needed }: Payment, available: bigint): RetryableError {
  return new RetryableError(
    "FUNDS_MISSING",
    `${describeAmount(client, needed, token)} are needed, ` +
      `but the account's available balance is ${describeAmount(client, available, token)}. Deposit the rest first.`,
    {
      details: {
        needed: needed.toString(),
        available: available.toString(),
        free: available.toString(),
        missing: (needed - available).toString(),
      },
    },
  );
}

/** Deposits the shortfall and sends the call, in as few transactions as the wallet and the token allow. */
async function depositAndSend<Purpose extends string>(
  sender: JournaledSender<Purpose | "approve" | "deposit">,
  lock: NonceLock,
  purpose: Purpose,
  { token, needed, funding = "auto", call }: Payment,
  available: bigint,
): Promise<WriteResult> {
  const { client } = sender;
  const { market } = client;
  const { address: account } = requireAccount(client);
  const amount = needed - available;
  await requireTokens(client, { token, payer: account, amount });

  const deposit = encodeDeposit({ market, token, account, amount });
  if (funding === "auto" && (await canBatchCalls(client))) {
    const approvals = await getApprovalCalls(client, token, amount);
    const result = await sendBatchJournaled(sender, purpose, [...approvals, deposit, call]);
    if (result !== undefined) return result;
  }

  const spends = { token, amount: available };
  const send = async (step: Purpose | "approve" | "deposit", stepCall: EncodedCall): Promise<WriteResult> => {
    const transaction = await launchJournaled(sender, step, stepCall, { lock, spends });
    return await transaction.mined(lock);
  };

  if (funding !== "deposit") {
    try {
      return await withPermit(client, { token, value: amount }, (permit) => {
        const depositWithPermit = encodeDepositWithPermit({ market, token, account, amount, permit });
        return send(purpose, encodeMulticall(market, [depositWithPermit, call]));
      });
    } catch (error) {
      const canFallBack = funding === "auto" && isQuorateError(error, "PERMIT_UNSUPPORTED");
      if (!canFallBack) throw error;
    }
  }

  for (const approval of await getApprovalCalls(client, token, amount)) await send("approve", approval);
  // The balance shows whether the deposit is still needed, so a lost response never leads to a second one.
  await send("deposit", deposit);
  return await send(purpose, call);
}

/** The available balance, minus what pending transactions will spend. */
async function getSpendable(client: MarketClient, lock: NonceLock, token: Address, account: Address): Promise<bigint> {
  const { free } = await getAccount(client, { token, account });

  let spent = 0n;
  for (const { spends } of lock.pending) {
    const isSameBalance =
      spends?.market.toLowerCase() === client.market.toLowerCase() &&
      spends.token.toLowerCase() === token.toLowerCase();
    if (isSameBalance) spent += spends.amount;
  }

  return free > spent ? free - spent : 0n;
}

/** The calls that approve the market for an amount, if its allowance is too low. */
export async function getApprovalCalls(
  client: MarketClient,
  token: Address,
  amount: bigint,
): Promise<readonly EncodedCall[]> {
  const { market } = client;
  const args = [requireAccount(client).address, market] as const;
  const allowance = await read(
    client.public.readContract({ address: token, abi: erc20Abi, functionName: "allowance", args }),
  );
  if (allowance >= amount) return [];

  const approve = encodeApproveToken({ market, token, amount });
  if (allowance === 0n) return [approve];
  // USDT only changes an allowance from or to zero.
  return await simulateCall(client, approve, args[0]).then(
    () => [approve],
    () => [encodeApproveToken({ market, token, amount: 0n }), approve],
  );
}

/**
 * Sends calls as one batch with one prompt, and journals the batch ID first. Undefined if the wallet turns out not to
 * support it.
 */
export async function sendBatchJournaled<Purpose extends string>(
  sender: JournaledSender<Purpose>,
  purpose: Purpose,
  calls: readonly EncodedCall[],
): Promise<WriteResult | undefined> {
  const { client, clock } = sender;
  const { transactions } = await sender.load();
  const asked = { transactions, askedWalletAt: clock.now(), askedBatch: { purpose, id: newBatchId() } };
  await sender.save(asked);

  let id: string | undefined;
  try {
    id = await sendBatch(client, calls, asked.askedBatch.id, sender.signal);
  } catch (error) {
    if (!isQuorateError(error, "TRANSACTION_UNKNOWN")) await sender.save({ transactions });
    throw error;
  }
  if (id === undefined) {
    await sender.save({ transactions });
    return undefined;
  }

  const batch = { purpose, id };
  // A wallet may assign its own ID.
  if (id !== asked.askedBatch.id) await sender.save({ ...asked, askedBatch: batch });

  const end = await resolveBatch(sender, batch);
  if (end === "failed") throw batchFailed();
  if (end === "unknown") throw walletUnresponsive(sender.about);
  return end.result;
}
