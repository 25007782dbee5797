import { isLocalChain } from "@quorate/chain";
import { FatalError } from "@quorate/core";
import { type Address, concatHex, type Hex, type PublicClient, zeroHash } from "viem";
import type { ReadErrorType, WriteErrorCode, WriteOptions } from "../actions/types.ts";
import type { MarketClient } from "../client.ts";
import { read } from "../internal/reading/read.ts";
import { sendCall } from "../internal/sending/send-call.ts";
import { DRAW_REGISTRY } from "./registry.ts";

/** The standard deterministic deployment proxy, https://github.com/Arachnid/deterministic-deployment-proxy. */
export const CREATE2_PROXY: Address = "0x4e59b44847b379578588920cA78FbF26c0B4956C";
const PROXY_CODE: Hex =
  "0x7fffffffffffffffffffffffffffffffffffffffffffffffffffffffffffffffe03601600081602082378035828234f58015156039578182fd5b8082525050506014600cf3";

/** Creation code of `contracts/DrawRegistry.sol`. Frozen, because the registry's address follows from it. */
export const REGISTRY_INIT_CODE: Hex =
  "0x60808060405234601557610353908161001a8239f35b5f80fdfe6080806040526004361015610012575f80fd5b5f3560e01c9081637e443c9e146102f4575080638b1592b5146102875763fa1175831461003d575f80fd5b34610283576080366003190112610283576004356024356001600160401b0381116102835736602382011215610283578060040135906001600160401b038211610283573660248383010111610283576044359060643563ffffffff811680910361028357335f52600160205260405f20855f526020526001600160401b03600160405f20015460801c1661026c576001600160401b0342169081016001600160401b03811161025857335f525f60205260405f20936001600160401b038554166001600160401b03811461025857600101946001600160401b0386166001600160401b03198254161790556040519260808401958487106001600160401b03881117610244577f93872caec3dd2ed2b97bb5f00dd55b5ba33630f246c3aba255db2405096480e196604052828552602085019182526001600160401b03604086019416938481526001600160401b038060018160608a01951698898652335f52816020528d60405f20905f5260205260405f209051815501945116166001600160401b031984541617835551908254906001600160401b0360801b905160801b16916001600160401b0360401b9060401b1690600160401b600160c01b0319161717905585602460405195608087528260808801520160a08601375f60a0878601015260208401526040830152606082015260a0813394601f80199101168101030190a3005b634e487b7160e01b5f52604160045260245ffd5b634e487b7160e01b5f52601160045260245ffd5b84636bd896f160e01b5f523360045260245260445ffd5b5f80fd5b34610283576040366003190112610283576001600160a01b036102a8610330565b165f52600160205260405f206024355f52602052608060405f206001600160401b03600182549201546040519283528181166020840152818160401c166040840152831c166060820152f35b34610283576020366003190112610283576020906001600160a01b03610318610330565b165f525f82526001600160401b0360405f2054168152f35b600435906001600160a01b03821682036102835756fea164736f6c6343000825000a";

/** Errors that {@link deployDrawRegistry} can throw. */
export type DeployDrawRegistryErrorType = ReadErrorType | { readonly code: WriteErrorCode | "DRAW_REGISTRY_MISSING" };

/**
 * Deploys the draw registry at {@link DRAW_REGISTRY} if it isn't there yet. Anyone can do this once per chain, and it
 * grants no privileges. The client's market isn't used.
 *
 * @returns Whether this call deployed it.
 * @throws A {@link DeployDrawRegistryErrorType}: `DRAW_REGISTRY_MISSING` on a chain without the deterministic
 *   deployment proxy.
 */
export async function deployDrawRegistry(client: MarketClient, options: WriteOptions = {}): Promise<boolean> {
  const hasCode = async (address: Address): Promise<boolean> =>
    (await read(client.public.getCode({ address }))) !== undefined;
  if (await hasCode(DRAW_REGISTRY)) return false;
  if (!(await hasCode(CREATE2_PROXY)) && !(isLocalChain(client.chainId) && (await installProxy(client.public)))) {
    throw new FatalError(
      "DRAW_REGISTRY_MISSING",
      `Chain ${client.chainId} has no draw registry, ` +
        `and lacks the deterministic deployment proxy ${CREATE2_PROXY} that deploys it. Nothing was sent. ` +
        "Ask the chain's operator to add the proxy.",
      { docsPath: "operate/deploy.md#draw-registry" },
    );
  }
  try {
    await sendCall(client, { to: CREATE2_PROXY, data: concatHex([zeroHash, REGISTRY_INIT_CODE]), value: 0n }, options);
    return true;
  } catch (error) {
    // Somebody else was faster, or only the reply was lost.
    if (options.signal?.aborted !== true && (await hasCode(DRAW_REGISTRY))) return false;
    throw error;
  }
}

/** Hardhat's chain starts without the proxy. */
function installProxy(client: PublicClient): Promise<boolean> {
  return client.request({ method: "hardhat_setCode", params: [CREATE2_PROXY, PROXY_CODE] } as never).then(
    () => true,
    () => false,
  );
}
