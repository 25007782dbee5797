import { type Address, isAddressEqual } from "viem";
import type { Network } from "../chain/clients/network.ts";

/** Whether these providers all founded the market. The web app's readers know no others, until they trust them. */
export function areFounders(
  providers: readonly Address[],
  { foundingProviders = [] }: Pick<Network, "foundingProviders">,
): boolean {
  return providers.every((each) => foundingProviders.some(({ provider }) => isAddressEqual(provider, each)));
}
