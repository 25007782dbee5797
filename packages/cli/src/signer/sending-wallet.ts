// A wallet such as Frame signs and broadcasts in one step, so its reply can be lost after money has moved. Each request
// therefore names its nonce: a request and its repetition can't both be mined.
import { estimateGasLimit } from "@quorate/chain/internal";
import {
  type Address,
  FatalError,
  type Hex,
  hasPrivateSignatures,
  isQuorateError,
  markSignaturesPrivate,
  pause,
  RetryableError,
} from "@quorate/core/internal";
import { toContractError } from "@quorate/sdk/internal";
import {
  createWalletClient,
  custom,
  isAddress,
  isAddressEqual,
  isHash,
  type LocalAccount,
  numberToHex,
  type PublicClient,
  type WalletClient,
} from "viem";
import type { SignerAccount } from "../account/external-accounts.ts";
import type { Caller } from "../chain/interactive-transport.ts";
import { isRefusal, toSignerError } from "./errors.ts";
import { askSigner } from "./remote-account.ts";
import { callSigner, formatEndpoint } from "./rpc.ts";
import { WalletFailure } from "./wallet-failure.ts";

/** A transaction that a wallet is asked to send. Without `to`, it deploys a contract. */
export type WalletRequest = {
  readonly to?: Address | undefined;
  readonly data: Hex;
  /** In wei. */
  readonly value: Hex;
  readonly nonce: number;
};

/** Follows the requests of one payment. */
export type RequestJournal = {
  /** The nonce of an earlier request that is still unanswered. The next one takes it, even if it's used by then. */
  nonce?: number | undefined;
  /** Awaited before the wallet is asked. */
  onAsked(request: WalletRequest): Promise<void>;
  onRefused(request: WalletRequest): Promise<void>;
  onSent(request: WalletRequest, hash: Hex): Promise<void>;
};

export type SendingWallet = {
  readonly client: WalletClient;
  /** Runs code that sends, and reports its requests. The caller holds the state folder's lock. */
  journaling<T>(journal: RequestJournal, body: () => Promise<T>): Promise<T>;
};

/** How often to look for a transaction that the wallet sent through its own node. */
const MAX_POLLS = 30;

/** Creates the wallet client. Only signing goes to the wallet. Everything is read from the network's endpoints. */
export function createSendingWallet(
  { address, endpoint }: SignerAccount,
  account: LocalAccount,
  node: PublicClient,
  chainId: number,
  caller: Caller,
): SendingWallet {
  const { output, signal } = caller;
  const wallet = `The wallet at ${formatEndpoint(endpoint)}`;
  let journal: RequestJournal | undefined;
  /** The nonce after the last one that this process used. An endpoint may not know of it yet. */
  let nextNonce: number | undefined;

  async function requireChainAndAccount(): Promise<void> {
    const accounts = await askSigner(endpoint, caller, undefined, "eth_accounts");
    if (!Array.isArray(accounts) || !accounts.some((each) => isAddress(each) && isAddressEqual(each, address))) {
      throw new FatalError(
        "SIGNER_MISMATCH",
        `${wallet} doesn't offer the account ${address}. Nothing was sent. Unlock it, and select that account.`,
      );
    }

    const readChain = async (): Promise<number> => Number(await askSigner(endpoint, caller, undefined, "eth_chainId"));
    if ((await readChain()) === chainId) return;

    // Frame starts each application on Ethereum.
    const wanted = { chainId: numberToHex(chainId) };
    await askSigner(endpoint, caller, "the chain", "wallet_switchEthereumChain", wanted).catch(() => {});
    const found = await readChain();
    if (found === chainId) return;
    throw new FatalError(
      "WRONG_CHAIN",
      `${wallet} is on chain ${found}, the market on chain ${chainId}. Nothing was sent. Switch the wallet's network.`,
    );
  }

  async function chooseNonce(): Promise<number> {
    const mined = await node.getTransactionCount({ address, blockTag: "latest" });
    const known = await node.getTransactionCount({ address, blockTag: "pending" });
    // It may be an earlier command's, whose effect this command couldn't see.
    if (known > Math.max(mined, nextNonce ?? 0)) {
      throw new RetryableError(
        "ACCOUNT_BUSY",
        `Another transaction of ${address} is still pending. Nothing was sent. Try again once it's mined.`,
      );
    }
    return Math.max(mined, nextNonce ?? 0);
  }

  async function send({ to, data = "0x", value = "0x0" }: Partial<WalletRequest>): Promise<Hex> {
    await requireChainAndAccount();
    const [nonce, { limit }] = await Promise.all([
      journal?.nonce ?? chooseNonce(),
      estimateGasLimit(node, { account: address, to, data, value: BigInt(value) }),
    ]).catch((error: unknown) => Promise.reject(toContractError(error)));

    const request = { to, data, value, nonce };
    await journal?.onAsked(request);
    output.progress("waiting for you to approve a transaction in your wallet");

    const numbers = { nonce: numberToHex(nonce), gas: numberToHex(limit), chainId: numberToHex(chainId) };
    const params = [{ from: address, ...request, ...numbers }];
    let hash: unknown;
    try {
      hash = await callSigner(endpoint, "eth_sendTransaction", params, signal);
      if (typeof hash !== "string" || !isHash(hash)) throw new Error("its answer isn't a transaction hash");
    } catch (cause) {
      if (isRefusal(cause)) {
        await journal?.onRefused(request);
        throw toSignerError(endpoint, cause);
      }
      throw new RetryableError(
        "TRANSACTION_UNKNOWN",
        `${wallet} didn't say whether it sent the transaction (${(cause as Error).message}). Reject the request ` +
          "there if it's still open. Find out what happened to it before you pay again.",
        { cause, details: { nonce } },
      );
    }

    // Without the hash, the nonce still finds it.
    await journal?.onSent(request, hash).catch(() => {});
    nextNonce = (await requireUnchanged(request, hash)) + 1;
    if (journal !== undefined) journal.nonce = undefined;
    return hash;
  }

  /** Returns the nonce that the wallet used. Its fees are its owner's choice. */
  async function requireUnchanged(request: WalletRequest, hash: Hex): Promise<number> {
    for (let poll = 0; poll < MAX_POLLS && !signal.aborted; poll++) {
      const sent = await node.getTransaction({ hash }).catch(() => undefined);
      if (sent === undefined) await pause(node.pollingInterval, signal).catch(() => {});
      else if (isAddressEqual(sent.from, address) && isSameCall(request, sent)) return sent.nonce;
      else {
        throw new FatalError(
          "SIGNER_SENT_OTHER",
          `${wallet} sent transaction ${hash}, which isn't the one that it was asked to send. ` +
            "Look it up before you do anything else: it may have moved money.",
          { details: { hash } },
        );
      }
    }
    throw new RetryableError(
      "TRANSACTION_UNKNOWN",
      `${wallet} says that it sent transaction ${hash}, but your RPC endpoints don't have it yet. ` +
        "Find out what happened to it before you pay again.",
      { details: { hash } },
    );
  }

  async function request({ method, params }: { method: string; params: never[] }): Promise<unknown> {
    if (method === "eth_chainId") return numberToHex(chainId);
    if (method !== "eth_sendTransaction")
      throw Object.assign(new Error(`${method} isn't supported.`), { code: -32_601 });
    return await send(params[0] as never).catch((error: unknown) => {
      throw new WalletFailure(
        error,
        isQuorateError(error, "TRANSACTION_UNKNOWN") || isQuorateError(error, "SIGNER_SENT_OTHER"),
      );
    });
  }

  const client = createWalletClient({
    account: address,
    chain: node.chain,
    transport: custom({ request }, { retryCount: 0 }),
  });
  if (hasPrivateSignatures(account)) markSignaturesPrivate(client);
  const signTypedData = async (typedData: never): Promise<Hex> => {
    await requireChainAndAccount();
    return await account.signTypedData(typedData);
  };

  return {
    client: { ...client, signTypedData } as WalletClient,
    async journaling(own, body) {
      journal = own;
      try {
        return await body();
      } finally {
        journal = undefined;
      }
    },
  };
}

/** Whether a transaction has the recipient, data and value of a request. */
export function isSameCall(
  { to, data, value }: WalletRequest,
  sent: { readonly to: Address | null; readonly input: Hex; readonly value: bigint },
): boolean {
  return (
    sent.to?.toLowerCase() === to?.toLowerCase() &&
    sent.input.toLowerCase() === data.toLowerCase() &&
    sent.value === BigInt(value)
  );
}
