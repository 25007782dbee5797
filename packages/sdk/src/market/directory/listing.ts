// A market's entry in the `MarketDirectory` contract, as members keep it.
import { type Address, addressSetting, foundingProvidersSetting, type Hex } from "@quorate/core/internal";
import * as z from "zod";
import type { FoundingProvider } from "../../chain/clients/network.ts";

/** A market's founders, servers and keys, as read from its chain. */
export type Listing = {
  /** Grows with every change. */
  readonly version: number;
  /** When this machine read it, in Unix milliseconds. Of two saved copies, the later one counts. */
  readonly readAt: number;
  /** The fingerprint in the market's link. */
  readonly fingerprint: string;
  readonly rosterId: Hex;
  readonly founders: readonly FoundingProvider[];
  readonly members: readonly Address[];
  readonly voters: readonly Address[];
  /** The members' URLs, the voters' first. */
  readonly servers: readonly string[];
  /** The current network file, without endpoints, relays and founders. */
  readonly network: Readonly<Record<string, unknown>>;
  /** Set if its founders and keys rest on one RPC endpoint. Any confirmed reading replaces it. */
  readonly isUnconfirmed?: boolean | undefined;
  /** Those of `servers` that only one endpoint showed. They serve as relays, but can't confirm what it says. */
  readonly unconfirmedServers?: readonly string[] | undefined;
  /** What a server's lone endpoint shows. The server doesn't act on it, but it confirms other members' endpoints. */
  readonly pending?: (Pick<Listing, "version" | "rosterId" | "servers"> & { readonly seenBy: string }) | undefined;
};

const rosterId = z.templateLiteral(["0x", z.string()]);

export const listingSchema: z.ZodType<Listing, unknown> = z.object({
  version: z.int(),
  readAt: z.int(),
  fingerprint: z.string(),
  rosterId,
  founders: foundingProvidersSetting,
  members: z.array(addressSetting),
  voters: z.array(addressSetting),
  servers: z.array(z.string()),
  network: z.record(z.string(), z.unknown()),
  isUnconfirmed: z.boolean().optional(),
  unconfirmedServers: z.array(z.string()).optional(),
  pending: z.object({ version: z.int(), rosterId, servers: z.array(z.string()), seenBy: z.string() }).optional(),
});

/** The copy that was read last, or the first of two equals. */
export function pickLater(a: Listing | undefined, b: Listing | undefined): Listing | undefined {
  return (b?.readAt ?? 0) > (a?.readAt ?? 0) ? b : a;
}

/** The contract takes any name. One that can't be shown becomes the address, and a repeated account is left out. */
export function cleanFounders(founders: readonly FoundingProvider[]): readonly FoundingProvider[] {
  const add = (list: readonly FoundingProvider[], founder: FoundingProvider) =>
    foundingProvidersSetting.safeParse([...list, founder]).data;

  let cleaned: readonly FoundingProvider[] = [];
  for (const { provider, name } of founders)
    cleaned = add(cleaned, { provider, name }) ?? add(cleaned, { provider, name: provider }) ?? cleaned;
  return cleaned;
}
