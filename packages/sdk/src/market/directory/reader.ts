import { rpcTransport } from "@quorate/chain";
import { createPublicClient, type PublicClient } from "viem";
import type { Network } from "../../chain/clients/network.ts";

/** Connects to a member's endpoints, which may be all that it knows of the chain. Nothing is sent yet. */
export function createDirectoryReader(
  { rpc, rpcLimits: limits, agreement }: Pick<Network, "rpc" | "rpcLimits" | "agreement">,
  getSignal?: () => AbortSignal | undefined,
): { readonly public: PublicClient; readonly agreement?: number } {
  const node = createPublicClient({ transport: rpcTransport(rpc, { limits, getSignal }) });
  return { public: node, ...(agreement !== undefined && { agreement }) };
}
