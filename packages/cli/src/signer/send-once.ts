// Pays exactly once through a wallet that sends by itself. There's no signed transaction to record beforehand, so the
// request is recorded with its nonce.

import { getChainTimeouts } from "@quorate/chain/internal";
import { type Address, FatalError, type Hex, pause, RetryableError } from "@quorate/core/internal";
import { awaitVisible, findMinedByNonce, toContractError } from "@quorate/sdk/internal";
import { isAddressEqual, type Transaction, TransactionNotFoundError, toFunctionSelector } from "viem";
import * as z from "zod";
import type { Context, SigningClient } from "../framework/context.ts";
import { isSameCall, type RequestJournal, type SendingWallet, type WalletRequest } from "./sending-wallet.ts";

/** The unresolved requests of one payment. They share a nonce, so at most one is ever mined. */
type Requests = readonly (WalletRequest & { readonly hash?: Hex | undefined })[];

const hex = z.templateLiteral(["0x", z.string()]);
const recordsSchema = z.object({
  version: z.literal(1),
  payments: z.record(
    z.string(),
    z.array(z.object({ to: hex.optional(), data: hex, value: hex, nonce: z.int().min(0), hash: hex.optional() })),
  ),
});

/** An approval is safe to repeat, and isn't the payment. */
const APPROVE = toFunctionSelector("approve(address,uint256)");

/**
 * Calls `pay`, unless an interrupted command's request for this payment took effect. The caller holds the state
 * folder's lock, and calls `forget` once it has used the result.
 *
 * @param key - Distinguishes this payment from the account's others.
 * @throws RetryableError `TRANSACTION_UNKNOWN`; FatalError `PAYMENT_UNVERIFIED`
 */
export async function sendOnce<Hash extends Hex | undefined>(
  context: Context,
  client: SigningClient,
  wallet: SendingWallet,
  key: string,
  pay: () => Promise<Hash>,
): Promise<{ readonly hash: Hash | Hex; readonly isResumed: boolean; forget(): Promise<void> }> {
  const { chainId, account, sending } = client;
  const name = `requests-${chainId}-${account.address.toLowerCase()}`;
  const read = async (): Promise<Readonly<Record<string, Requests>>> => {
    const text = await sending.read(name);
    return text === undefined ? {} : recordsSchema.parse(JSON.parse(text)).payments;
  };
  let requests = (await read())[key] ?? [];
  const save = async (next: Requests): Promise<void> => {
    const payments = { ...(await read()), [key]: next.length === 0 ? undefined : next };
    await sending.write(name, JSON.stringify({ version: 1, payments }));
    requests = next;
  };
  const forget = (): Promise<void> => save([]);

  if (requests.length > 0) {
    context.output.progress("looking for the transaction of the command that was stopped");
    const outcome = await findOutcome(context, client, requests).catch((error: unknown) => {
      throw toContractError(error);
    });
    if (typeof outcome === "object") return { hash: outcome.hash, isResumed: true, forget };
    const nonce = requests[0]?.nonce as number;
    if (outcome !== "open") await forget();
    if (outcome === "hidden") throw unverified(account.address, nonce);
  }
  const isPayment = ({ data }: WalletRequest): boolean => !data.startsWith(APPROVE);
  const journal: RequestJournal = {
    nonce: requests[0]?.nonce,
    async onAsked(request) {
      // Earlier requests with another nonce are known to have had no effect.
      if (isPayment(request)) await save([...requests.filter(({ nonce }) => nonce === request.nonce), request]);
    },
    onRefused: (request) => save(requests.filter((each) => each !== request)),
    onSent: (request, hash) => save(requests.map((each) => (each === request ? { ...each, hash } : each))),
  };
  return { hash: await wallet.journaling(journal, pay), isResumed: false, forget };
}

/**
 * Returns the transaction that paid. Otherwise the nonce is still `open`, or it's used and the requests are `dead`, or
 * the endpoint keeps too little history and what used it is `hidden`.
 */
async function findOutcome(
  { signal }: Context,
  client: SigningClient,
  requests: Requests,
): Promise<{ readonly hash: Hex } | "open" | "dead" | "hidden"> {
  const { public: node } = client;
  const { address } = client.account;
  const nonce = requests[0]?.nonce as number;
  const getTransaction = (hash: Hex): Promise<Transaction | undefined> =>
    node.getTransaction({ hash }).catch((error: unknown) => {
      if (!(error instanceof TransactionNotFoundError)) throw error;
    });

  const { receiptMs } = getChainTimeouts(client.chainId);
  for (const until = performance.now() + receiptMs; performance.now() < until; ) {
    const pendingCount = await node.getTransactionCount({ address, blockTag: "pending" });
    const isUsed = (await node.getTransactionCount({ address, blockTag: "latest" })) > nonce;

    // A reported hash counts even if the wallet's owner gave it another nonce.
    const reported = await Promise.all(requests.flatMap(({ hash }) => (hash ? getTransaction(hash) : [])));
    const own = reported.filter((each) => each !== undefined).filter(({ from }) => isAddressEqual(from, address));

    let mined = own.find(({ blockNumber }) => blockNumber !== null);
    if (mined === undefined && isUsed && own.every((each) => each.nonce === nonce)) {
      const found = await findMinedByNonce(client, address, nonce);
      mined = found && ((await getTransaction(found.hash)) ?? undefined);
      if (mined === undefined) return "hidden";
    }

    if (mined !== undefined) {
      const sent = mined;
      if (!requests.some((request) => isSameCall(request, sent))) return "dead";

      const receipt = await node.getTransactionReceipt({ hash: sent.hash });
      const { status } = await awaitVisible(client, receipt, { signal });
      return status === "success" ? { hash: sent.hash } : "dead";
    }

    if (pendingCount <= nonce && own.length === 0) return "open";
    await pause(node.pollingInterval, signal);
  }

  throw new RetryableError(
    "TRANSACTION_UNKNOWN",
    `The transaction of ${address} with nonce ${nonce} is still pending. You can speed it up or cancel it in your ` +
      "wallet. Find out what happened to it before you pay again.",
    { details: { nonce } },
  );
}

function unverified(account: Address, nonce: number): FatalError {
  return new FatalError(
    "PAYMENT_UNVERIFIED",
    `An earlier command probably made this payment, but your RPC endpoint can't show the transaction of ${account} ` +
      `with nonce ${nonce}. Nothing was sent now. Look it up in your wallet. Running this command again pays.`,
    { details: { nonce } },
  );
}
