import { findEndpointAnswers, parseRpcLimitError } from "@quorate/chain/internal";
import { FatalError, RetryableError } from "@quorate/core";
import { endpointName } from "@quorate/core/internal";
import { createChainClient, toViemChain } from "@quorate/sdk/internal";
import type { LocalAccount, Transport, WalletClient } from "viem";
import { createWalletClient, HttpRequestError, type PublicClient, RpcRequestError } from "viem";
import type { Network } from "../state/config.ts";
import { type Caller, interactiveTransport } from "./interactive-transport.ts";

/** The settings that an RPC client needs. */
type RpcSettings = Pick<Network, "chainId" | "rpc" | "rpcLimits">;

function createTransport({ rpc, rpcLimits: limits }: RpcSettings, caller: Caller): Transport {
  return interactiveTransport(rpc, caller, { limits });
}

/** Creates a wallet client for an account. */
export function createWallet(account: LocalAccount, network: RpcSettings, caller: Caller): WalletClient {
  return createWalletClient({ account, chain: toViemChain(network), transport: createTransport(network, caller) });
}

/**
 * Creates a public client, and verifies that its chain ID is the configured one.
 *
 * @throws RetryableError `NODE_UNREACHABLE`; FatalError `CONFIG_WRONG_CHAIN`
 */
export function openPublicClient(network: RpcSettings, caller: Caller): Promise<PublicClient> {
  return openClient(network, createTransport(network, caller));
}

/** Like {@link openPublicClient}, with a client for each endpoint, by URL. A bad one isn't waited for while another works. */
export function openEndpointClients(network: RpcSettings, caller: Caller): ReadonlyMap<string, Promise<PublicClient>> {
  const { transports } = createTransport(network, caller)({}).value as { transports: ReturnType<Transport>[] };

  return new Map(
    transports.map((transport) => {
      const url = transport.value?.url as string;
      return [url, openClient({ ...network, rpc: [url] }, () => transport)];
    }),
  );
}

async function openClient(network: RpcSettings, transport: Transport): Promise<PublicClient> {
  const client = createChainClient(network, transport);
  let chainId: number;
  try {
    chainId = await client.getChainId();
  } catch (error) {
    const advice = describeAccessDenied(error) ?? "Check the URLs and whether the RPC endpoint is running.";
    const names = network.rpc.map(endpointName).join(", ");
    const message = `Can't reach the chain through ${names}. ${advice} ${findEndpointAnswers(error) ?? ""}`;
    throw new RetryableError("NODE_UNREACHABLE", message.trimEnd(), { cause: error });
  }
  if (chainId !== network.chainId) {
    throw new FatalError(
      "CONFIG_WRONG_CHAIN",
      `${endpointName(network.rpc[0] as string)} serves chain ${chainId}, but the network is configured for ` +
        `chain ${network.chainId}. Correct the RPC URL or the network.`,
    );
  }
  return client;
}

/** Says why an RPC endpoint gave no result, for a message that has just named it. */
export function describeEndpointFailure(error: unknown): string {
  if (!(error instanceof Error)) return "It doesn't answer.";

  const advice = describeAccessDenied(error);
  if (advice !== undefined) return advice;

  if (error instanceof HttpRequestError && error.status) return `It answers with HTTP status ${error.status}.`;
  if (error instanceof RpcRequestError) return `It answers with JSON-RPC error ${Number(error.code)}.`;
  return describeEndpointFailure(error.cause);
}

/** Advice for an RPC endpoint that denies access, or undefined for any other error. */
export function describeAccessDenied(error: unknown): string | undefined {
  if (!(error instanceof Error)) return undefined;

  const limit = parseRpcLimitError(error)?.kind;
  if (limit === "rate") return "The RPC endpoint says it gets too many calls. Try again later, or use another one.";
  if (limit === "plan") return "The RPC endpoint says your plan's quota is used up. Raise it, or use another one.";

  const { status, details = "" } = error as { readonly status?: number; readonly details?: unknown };
  if (status === 407 || /\bproxy\b.*\(407\)/i.test(error.message))
    return "The proxy refused your user name or password. Check them in HTTPS_PROXY and HTTP_PROXY.";
  const isRefused =
    status === 401 || status === 403 || /\bkey\b|project id|authenticat|unauthori/i.test(String(details));
  return isRefused ? "The RPC endpoint refused your API key. Copy its URL again." : describeAccessDenied(error.cause);
}
