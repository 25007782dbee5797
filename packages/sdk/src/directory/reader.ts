import { nodeTransport } from "@quorate/chain";
import { createPublicClient, type PublicClient } from "viem";
import { failover } from "../connection/failover.ts";
import type { Network } from "../network.ts";

const TIMEOUT_MS = 10_000;

/** Connects to a member's endpoints, which may be all that it knows of the chain. Nothing is sent yet. */
export function createDirectoryReader({
  rpc,
  rpcLimits: limits,
  agreement,
}: Pick<Network, "rpc" | "rpcLimits" | "agreement">): { readonly public: PublicClient; readonly agreement?: number } {
  const transports = rpc.map((url) => nodeTransport(url, { limits, timeout: TIMEOUT_MS, retryCount: 0 }));
  const node = createPublicClient({ transport: failover(transports, { retryCount: 1 }) });
  return { public: node, ...(agreement !== undefined && { agreement }) };
}
