import { jobMarketAbi } from "@quorate/abi";
import { type Address, type Hex, jobIdOf, type MarketDomain } from "@quorate/core/internal";
import { decodeFunctionData, isAddressEqual } from "viem";

/**
 * Finds the encryption key of a provider's offer in the transaction that opened a job, since the event lacks it.
 * Undefined if a contract opened the job, because that can pass on anything.
 */
export function findOfferKey(
  { to, input }: { readonly to: Address | null; readonly input: Hex },
  domain: MarketDomain,
  jobId: Hex,
  provider: Address,
): Hex | undefined {
  const search = (data: Hex): Hex | undefined => {
    const call = decodeFunctionData({ abi: jobMarketAbi, data });
    if (call.functionName === "multicall") return call.args[0].map(search).find(Boolean);
    if (call.functionName !== "open" || jobIdOf(call.args[0], domain) !== jobId) return undefined;
    return call.args[2].find((offer) => isAddressEqual(offer.provider, provider))?.encryptionKey;
  };
  return to && isAddressEqual(to, domain.market) ? search(input) : undefined;
}
