import { type Address, isAddressEqual } from "viem";

export type Listed = { readonly provider: Address };

/** The providers of one list that another lacks. */
export function listMissing<T extends Listed>(list: readonly T[], others: readonly Listed[]): readonly T[] {
  return list.filter(({ provider }) => !others.some((other) => isAddressEqual(other.provider, provider)));
}
