import type { Address, ProviderTerms } from "@quorate/core/internal";
import { listProviders } from "@quorate/sdk/internal/steps";
import { chooseToken } from "../chain/token.ts";
import type { Context } from "../framework/context.ts";
import { formatDuration, toSizeFlag } from "../input/units.ts";
import { getRelayClient } from "../network/relay-client.ts";

/** `provider list`: providers' self-published profiles. */
export async function list(context: Context, options: { readonly token?: string }): Promise<void> {
  const { output, signal } = context;
  const token = await chooseToken(context, options.token);
  const known = await listProviders(getRelayClient(context), { signal });
  const providers = known
    .filter(({ isOnline }) => isOnline)
    .map(({ profile: { provider, body }, terms }) => {
      const key = token.address.toLowerCase() as Address;
      const hint = body.prices?.find((price) => price.token.toLowerCase() === key)?.from;
      const from = terms === undefined ? hint : terms.tokens[key]?.prices.base;
      return { provider, name: body.name, url: body.url, from, terms };
    })
    .sort((a, b) => comparePrices(a.from, b.from));

  if (providers.length === 0) {
    output.result({ providers }, [
      known.length === 0
        ? "The relays don't know any providers yet. One appears here once it's started."
        : `No provider is online now. The relays know of ${known.length}.`,
    ]);
    return;
  }
  output.result({ providers }, [
    // Anyone can choose any name, so it comes last, where it can't pass for another column.
    ...providers.map(({ provider, name, from, terms }) => {
      const price = from === undefined ? `no price in ${token.symbol}` : `from ${token.format(from)}`;
      return `${provider}  ${describeLimits(terms)}, ${price}  ${name}`;
    }),
    "After each address: the longest run and the most memory it allows, its lowest price, and its name.",
    "Providers choose their own names. To choose one: quorate trust allow ADDRESS",
  ]);
}

function describeLimits(terms: ProviderTerms | undefined): string {
  if (terms === undefined) return "limits not known";
  const { wallTimeMs, memoryBytes } = terms.limits;
  return `${formatDuration(wallTimeMs / 1_000)}, ${toSizeFlag(memoryBytes)}`;
}

/** Cheapest first, and providers without a price last. */
function comparePrices(a: bigint | undefined, b: bigint | undefined): number {
  if (a === b) return 0;
  if (a === undefined) return 1;
  return b === undefined || a < b ? -1 : 1;
}
