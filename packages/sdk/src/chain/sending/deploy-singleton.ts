import { isLocalChain } from "@quorate/chain";
import { isQuorateError } from "@quorate/core";
import { type Address, concatHex, type Hex, type PublicClient, zeroHash } from "viem";
import type { MarketClient } from "../clients/market-client.ts";
import { read } from "../reading/read.ts";
import { sendCall } from "./send-call.ts";
import type { WriteOptions } from "./types.ts";
import { untilMined } from "./until-mined.ts";

/** The standard deterministic deployment proxy, https://github.com/Arachnid/deterministic-deployment-proxy. */
export const CREATE2_PROXY: Address = "0x4e59b44847b379578588920cA78FbF26c0B4956C";
/** Its runtime code. */
export const PROXY_CODE: Hex =
  "0x7fffffffffffffffffffffffffffffffffffffffffffffffffffffffffffffffe03601600081602082378035828234f58015156039578182fd5b8082525050506014600cf3";

/** Deploys a contract that has the same address on every chain. A chain without the proxy is `unsupported`. */
export async function deploySingleton(
  client: MarketClient,
  { address, code, salt = zeroHash }: { readonly address: Address; readonly code: Hex; readonly salt?: Hex },
  options: WriteOptions,
): Promise<"found" | "deployed" | "unsupported"> {
  if (await hasCode(client, address)) return "found";

  const hasProxy =
    (await hasCode(client, CREATE2_PROXY)) || (isLocalChain(client.chainId) && (await installProxy(client.public)));
  if (!hasProxy) return "unsupported";

  try {
    await sendCall(client, { to: CREATE2_PROXY, data: concatHex([salt, code]), value: 0n }, options);
    return "deployed";
  } catch (error) {
    // Somebody else was faster, or only the reply was lost.
    if (isQuorateError(error, "TRANSACTION_UNKNOWN") && options.signal?.aborted !== true)
      await untilMined(client, options);
    if (options.signal?.aborted !== true && (await hasCode(client, address))) return "found";
    throw error;
  }
}

/** Whether a contract is deployed at an address. */
export async function hasCode(client: MarketClient, address: Address): Promise<boolean> {
  return (await read(client.public.getCode({ address }))) !== undefined;
}

/** Hardhat's chain starts without the proxy. */
function installProxy(client: PublicClient): Promise<boolean> {
  return client.request({ method: "hardhat_setCode", params: [CREATE2_PROXY, PROXY_CODE] } as never).then(
    () => true,
    () => false,
  );
}
