import { isQuorateError, RetryableError } from "@quorate/core";
import { type Address, erc20Abi, type Hex } from "viem";
import { encodeApproveToken } from "../actions/approve-token.ts";
import { encodeDeposit, requireTokens } from "../actions/deposit.ts";
import { encodeDepositWithPermit } from "../actions/deposit-with-permit.ts";
import { getAccount } from "../actions/get-account.ts";
import type { EncodedCall, WriteResult } from "../actions/types.ts";
import type { MarketClient } from "../client.ts";
import { drain, inCountingTurn } from "./counting-turn.ts";
import { encodeMulticall } from "./encode-multicall.ts";
import { finishBatch, walletSilent } from "./finish-sent.ts";
import { read } from "./read.ts";
import { batchFailed, canBatchCalls, newBatchId, sendBatch } from "./send-batch.ts";
import { accountOf, type LaunchedCall, launchCall, type SendOptions, simulateCall } from "./send-call.ts";
import { append, type JournaledSender, numbers, writeOptions } from "./send-journal.ts";
import { withPermit } from "./send-with-permit.ts";
import type { Turn } from "./turn.ts";

/** How a missing balance is paid in. */
export type Funding = "auto" | "permit" | "deposit" | "none";

/**
 * Sends a call; what is known of its transaction is durable before the broadcast.
 *
 * @param sender Client, progress.
 * @param purpose Noted with the transaction.
 * @param call Encoded call.
 * @throws What `sendCall` throws.
 */
export async function sendJournaled<Purpose extends string>(
  sender: JournaledSender<Purpose>,
  purpose: Purpose,
  call: EncodedCall,
): Promise<WriteResult> {
  return await (await launchJournaled(sender, purpose, call)).mined();
}

/** Up to the broadcast; what is known of the transaction is durable before it. */
async function launchJournaled<Purpose extends string>(
  sender: JournaledSender<Purpose>,
  purpose: Purpose,
  call: EncodedCall,
  options: Pick<SendOptions, "turn" | "spends"> = {},
): Promise<LaunchedCall> {
  const { client, clock } = sender;
  const account = accountOf(client);
  let hashOfWallet: Hex | undefined;
  if (account.type !== "local") {
    const { transactions } = await sender.load();
    await sender.save({ transactions, askedWalletAt: clock.now() });
  }
  try {
    return await launchCall(client, call, {
      ...writeOptions(sender),
      ...options,
      onSigned: (signed) => append(sender, { purpose, ...signed, sentAt: clock.now() }),
      onSent: async (hash) => {
        if (account.type === "local") return;
        hashOfWallet = hash;
        await append(sender, { purpose, hash, from: account.address, sentAt: clock.now() });
      },
      onNumbered: (nonce) => numbers(sender, hashOfWallet as Hex)(nonce),
    });
  } catch (error) {
    if (account.type !== "local" && !isQuorateError(error, "TRANSACTION_UNKNOWN")) {
      const { transactions } = await sender.load();
      await sender.save({ transactions });
    }
    throw error;
  }
}

/** What a call needs in its sender's account. */
export type PayIn = {
  readonly token: Address;
  /** Base units that must be free in the sender's account when the call runs. */
  readonly needed: bigint;
  /** Default `auto`: with the call in one batch where the wallet can, else by permit where token and wallet can. */
  readonly funding?: Funding | undefined;
  /** Call that needs the money. */
  readonly call: EncodedCall;
};

/**
 * Sends a call that the sender's account in the market has to pay for, and pays in what is missing: in one batch with it, by a
 * permit in the same transaction, or by a deposit before it.
 *
 * @param sender Client, progress; knows the purposes `approve` and `deposit`.
 * @param purpose Noted with the transaction of the call.
 * @param payment Token, amount, way, call.
 * @throws RetryableError `FUNDS_MISSING` with funding `none`, `TOKEN_BALANCE_TOO_LOW`; what `sendCall` throws.
 */
export async function payAndSend<Purpose extends string>(
  sender: JournaledSender<Purpose | "approve" | "deposit">,
  purpose: Purpose,
  { token, needed, funding = "auto", call }: PayIn,
): Promise<WriteResult> {
  return await inCountingTurn(sender.client, writeOptions(sender), (turn) =>
    payInTurn(sender, turn, purpose, { token, needed, funding, call }),
  );
}

async function payInTurn<Purpose extends string>(
  sender: JournaledSender<Purpose | "approve" | "deposit">,
  turn: Turn,
  purpose: Purpose,
  { token, needed, funding = "auto", call }: PayIn,
): Promise<{ mined(): Promise<WriteResult> }> {
  const { client } = sender;
  const { market } = client;
  const { address: account, type } = accountOf(client);
  const options = writeOptions(sender);
  const ended = (result: WriteResult): { mined(): Promise<WriteResult> } => ({ mined: async () => result });
  if (type !== "local") await drain(client, turn, options);
  let free = await freeOf(client, turn, token, account);
  if (needed <= free) {
    const sent = await launchJournaled(sender, purpose, call, { turn, spends: { token, amount: needed } });
    // What a wallet sends is not counted before it is mined.
    return type === "local" ? sent : ended(await sent.mined());
  }
  await drain(client, turn, options);
  free = await freeOf(client, turn, token, account);
  const amount = needed > free ? needed - free : 0n;
  if (amount === 0n) return ended(await (await launchJournaled(sender, purpose, call, { turn })).mined(turn));
  if (funding === "none") {
    throw new RetryableError(
      "FUNDS_MISSING",
      `${needed} base units are needed, but the account's available balance is ${free}. Deposit ${amount} first.`,
      { details: { needed: needed.toString(), free: free.toString(), missing: amount.toString() } },
    );
  }
  await requireTokens(client, { token, payer: account, amount });
  const deposit = encodeDeposit({ market, token, account, amount });
  if (funding === "auto" && (await canBatchCalls(client))) {
    const approve = await approvalFor(client, token, amount);
    const sent = await sendBatchJournaled(sender, purpose, [...approve, deposit, call]);
    if (sent !== undefined) return ended(sent);
  }
  const spends = { token, amount: free < needed ? free : needed };
  const send = async (what: Purpose | "approve" | "deposit", one: EncodedCall): Promise<WriteResult> =>
    await (await launchJournaled(sender, what, one, { turn, spends })).mined(turn);
  if (funding !== "deposit") {
    try {
      return ended(
        await withPermit(client, { token, value: amount }, (permit) =>
          send(
            purpose,
            encodeMulticall(market, [encodeDepositWithPermit({ market, token, account, amount, permit }), call]),
          ),
        ),
      );
    } catch (error) {
      if (funding !== "auto" || !isQuorateError(error, "PERMIT_UNSUPPORTED")) throw error;
    }
  }
  for (const approve of await approvalFor(client, token, amount)) await send("approve", approve);
  // The balance decides whether the deposit is still missing, so a lost answer is never paid again.
  await send("deposit", deposit);
  return ended(await send(purpose, call));
}

/** What a payment may count on: the free balance without what transactions under way will take. */
async function freeOf(client: MarketClient, turn: Turn, token: Address, account: Address): Promise<bigint> {
  const { free } = await getAccount(client, { token, account });
  const market = client.market.toLowerCase();
  const spent = turn.pending.reduce(
    (sum, { spends }) =>
      spends?.market.toLowerCase() === market && spends.token.toLowerCase() === token.toLowerCase()
        ? sum + spends.amount
        : sum,
    0n,
  );
  return free > spent ? free - spent : 0n;
}

/**
 * The calls that let the market take an amount, unless it may already.
 *
 * @param client Market client with a wallet.
 * @param token Token.
 * @param amount Base units.
 */
export async function approvalFor(
  client: MarketClient,
  token: Address,
  amount: bigint,
): Promise<readonly EncodedCall[]> {
  const { market } = client;
  const args = [accountOf(client).address, market] as const;
  const allowance = await read(
    client.public.readContract({ address: token, abi: erc20Abi, functionName: "allowance", args }),
  );
  if (allowance >= amount) return [];
  const approve = encodeApproveToken({ market, token, amount });
  if (allowance === 0n) return [approve];
  // USDT changes an allowance only by way of zero.
  return await simulateCall(client, approve, args[0]).then(
    () => [approve],
    () => [encodeApproveToken({ market, token, amount: 0n }), approve],
  );
}

/** Calls as one, with one prompt; undefined when the wallet cannot after all. The id is durable before the wallet is asked. */
async function sendBatchJournaled<Purpose extends string>(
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
    id = await sendBatch(client, calls, asked.askedBatch.id);
  } catch (error) {
    if (!isQuorateError(error, "TRANSACTION_UNKNOWN")) await sender.save({ transactions });
    throw error;
  }
  if (id === undefined) {
    await sender.save({ transactions });
    return undefined;
  }
  const batch = { purpose, id };
  // A wallet may know them under a name of its own.
  if (id !== asked.askedBatch.id) await sender.save({ ...asked, askedBatch: batch });
  const end = await finishBatch(sender, batch);
  if (end === "failed") throw batchFailed();
  if (end === "unknown") throw walletSilent(sender.about);
  return end.result;
}
