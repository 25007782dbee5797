import { rpcTransport } from "@quorate/chain";
import { redactError } from "@quorate/chain/internal";
import {
  FatalError,
  hasPrivateSignatures,
  type Logger,
  markSignaturesPrivate,
  RetryableError,
} from "@quorate/core/internal";
import type { Transport } from "viem";
import {
  createPublicClient,
  createWalletClient,
  custom,
  type LocalAccount,
  type PublicClient,
  type WalletClient,
} from "viem";
import { type EthersSigner, fromEthersSigner } from "../chain/clients/ethers.ts";
import type { SigningWallet } from "../chain/clients/market-client.ts";
import type { Network } from "../chain/clients/network.ts";
import { createChainClient } from "../chain/clients/public-client.ts";
import type { AnyWalletClient } from "../chain/clients/viem-clients.ts";
import { listAnswers } from "../chain/errors/errors.ts";
import { read } from "../chain/reading/read.ts";
import { createDirectoryReader } from "../market/directory/reader.ts";
import { getRpcSignal } from "./rpc-signal.ts";

/** A viem wallet client with an account, a viem account, or an ethers v6 signer. */
export type Wallet = AnyWalletClient | LocalAccount | EthersSigner;

/**
 * Creates viem's clients for a network, and checks that wallet, endpoint and market are on the same chain.
 * Without an endpoint in the network, it reads through the wallet.
 *
 * @throws FatalError `WALLET_MISSING`, `WRONG_CHAIN`, `USAGE_NETWORK`, `CONTRACT_MISSING`; RetryableError
 *   `NODE_UNREACHABLE`
 */
export async function connectWallet(
  network: Network,
  given: Wallet,
  logger?: Logger,
): Promise<{ readonly publicClient: PublicClient; readonly wallet: SigningWallet }> {
  const { chainId, market, rpc, rpcLimits } = network;
  const { account, own } = await inspectWallet(given);
  // A local account signs for whichever chain it's told, so its client's declared chain is all there is to check.
  if (own?.chain !== undefined) requireChain("wallet", own.chain.id, chainId);
  if (own !== undefined && (own.chain === undefined || account === undefined))
    requireChain("wallet", await getChainId(own, "wallet"), chainId);

  const transport =
    rpc.length > 0
      ? rpcTransport(rpc, { limits: rpcLimits, logger, getSignal: getRpcSignal })
      : own && toTransport(own);
  if (transport === undefined) throw endpointMissing();

  const publicClient = createChainClient(network, transport);
  requireChain("RPC endpoint", await getChainId(publicClient, "RPC endpoint"), chainId);
  if ((await read(publicClient.getCode({ address: market }))) === undefined)
    throw new FatalError(
      "CONTRACT_MISSING",
      `There's no market at ${market} on chain ${chainId}. Check the network file.`,
    );

  const wallet = account === undefined ? own : createWalletClient({ account, chain: publicClient.chain, transport });
  return { publicClient, wallet: wallet as SigningWallet };
}

/**
 * Connects to the endpoints that a market's directory is read from: the given ones, or else the wallet's.
 *
 * @throws FatalError `WALLET_MISSING`, `USAGE_NETWORK`
 */
export async function connectDirectory(
  endpoints: Parameters<typeof createDirectoryReader>[0],
  wallet: Wallet,
): Promise<ReturnType<typeof createDirectoryReader>> {
  if (endpoints.rpc.length > 0) return createDirectoryReader(endpoints, getRpcSignal);

  const { own } = await inspectWallet(wallet);
  if (own === undefined) throw endpointMissing();
  return { public: createPublicClient({ transport: toTransport(own) }) };
}

/** The wallet's own endpoint, whose URL may hold a key. */
function toTransport(own: WalletClient): Transport {
  const request = (call: never, options: never): Promise<unknown> =>
    own.request(call, options).catch((error: unknown) => Promise.reject(redactUrls(error, own)));
  return custom({ request }, { retryCount: 0 });
}

function redactUrls(error: unknown, { transport }: Pick<WalletClient, "transport">): unknown {
  // viem's `fallback` has several.
  const all: readonly { value?: { url?: unknown } }[] = [{ value: transport }, ...(transport?.transports ?? [])];
  for (const { value } of all) if (typeof value?.url === "string") redactError(error, value.url);
  return error;
}

function endpointMissing(): FatalError {
  return new FatalError("USAGE_NETWORK", 'The network lists no RPC endpoint. Pass one: connect({ rpc: "https://…" }).');
}

/** Finds a wallet's local account, and its own connection to a chain. It has at least one of them. */
async function inspectWallet(wallet: Wallet): Promise<{ account?: LocalAccount; own?: WalletClient }> {
  if (typeof wallet === "object" && wallet !== null) {
    if ("type" in wallet && wallet.type === "local") return { account: wallet as LocalAccount };
    const isEthers = "getAddress" in wallet;
    const client = isEthers ? await fromEthersSigner(wallet as EthersSigner) : (wallet as WalletClient);
    const own = isEthers && !(wallet as EthersSigner).provider ? {} : { own: client };
    if (client.account?.type === "local") {
      // The account gets a new client, which wouldn't have this one's mark.
      const account = hasPrivateSignatures(client) ? markSignaturesPrivate({ ...client.account }) : client.account;
      return { account, ...own };
    }
    if (client.account !== undefined) return own;
  }
  // The value stays out of the message: it may be a private key.
  throw new FatalError(
    "WALLET_MISSING",
    "wallet must be a viem account, a viem wallet client with an account, or an ethers v6 signer. " +
      "For a private key, pass privateKeyToAccount(key) from viem/accounts.",
  );
}

async function getChainId(client: Pick<WalletClient, "getChainId" | "transport">, what: string): Promise<number> {
  try {
    return await client.getChainId();
  } catch (cause) {
    redactUrls(cause, client);
    throw new RetryableError(
      "NODE_UNREACHABLE",
      `Can't reach the chain through the ${what}. Check its URL, and that it's running.${listAnswers(cause)}`,
      { cause },
    );
  }
}

/** @throws FatalError `WRONG_CHAIN` */
export function requireChain(what: string, found: number, required: number): void {
  if (found === required) return;
  throw new FatalError(
    "WRONG_CHAIN",
    `The ${what} is on chain ${found}, but the market is on chain ${required}. Nothing was signed. ` +
      `Switch it to chain ${required}.`,
    { details: { found, required } },
  );
}
