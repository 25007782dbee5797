import { FatalError } from "@quorate/core";
import type { Circuit, DatasetDefinition } from "@quorate/proofs/internal";
import type { MarketClient } from "@quorate/sdk";
import { type Address, type Hex, keccak256 } from "viem";
import { getDefaultAmounts, type Token } from "../chain/token.ts";
import type { Context } from "../framework/context.ts";
import { parseAddress, parseDuration } from "../input/units.ts";
import { loadQueries } from "../query/queries.ts";
import type { OfferSettings } from "./settings.ts";
import { defaults, type InitOptions } from "./setup-options.ts";

/**
 * Merges a dataset's offers into the existing ones. Existing offers may have been edited, so only given options change
 * them.
 */
export function mergeOffers(
  known: readonly OfferSettings[],
  dataset: Hex,
  given: readonly Omit<OfferSettings, "dataset">[],
  { price, bond, window, token }: InitOptions,
): readonly OfferSettings[] {
  const isInToken = (offer: OfferSettings): boolean =>
    given.some((now) => now.token.toLowerCase() === offer.token.toLowerCase());
  const own = known.filter((offer) => offer.dataset === dataset);
  if (own.length === 0 || (token !== undefined && !own.some(isInToken)))
    return [...known, ...given.map((offer) => ({ dataset, ...offer }))];
  return known.map((offer) => {
    const now = given.find(({ circuit }) => circuit === offer.circuit);
    if (offer.dataset !== dataset || now === undefined) return offer;
    // The amounts on the command line are all in one token.
    if (!isInToken(offer)) return { ...offer, verifier: now.verifier };
    return {
      ...offer,
      verifier: now.verifier,
      ...(price === undefined ? {} : { price: now.price }),
      ...(bond === undefined ? {} : { bond: now.bond }),
      ...(window === undefined ? {} : { window: now.window }),
    };
  });
}

export function getNeededCircuits({ attributes, scorecards }: DatasetDefinition): Readonly<Record<string, boolean>> {
  return { "sealed-answer": attributes.length > 0, scorecard: scorecards.length > 0 };
}

/**
 * One offer for each circuit that the definition needs and that has a verifier.
 *
 * @param forDefaults - Parses the amounts that the options leave open.
 */
export function parseOffers(
  options: InitOptions,
  definition: DatasetDefinition,
  token: Token,
  forDefaults: Pick<Token, "parse">,
): Omit<OfferSettings, "dataset">[] {
  const parse = (text: string | undefined, option: string): bigint =>
    text === undefined ? forDefaults.parse(getDefaultAmounts(token).price, option) : token.parse(text, option);
  const price = parse(options.price, "--price").toString();
  const bond = parse(options.bond, "--bond").toString();
  const window = parseDuration(options.window ?? defaults.window, "--window");

  const needed = getNeededCircuits(definition);
  const named = (options.verifier ?? []).map((text) => {
    const at = text.indexOf("=");
    const circuit = text.slice(0, Math.max(at, 0));
    if (needed[circuit] === undefined) {
      throw new FatalError(
        "USAGE_VERIFIER",
        `--verifier ${text} doesn't name a circuit. Write sealed-answer=0x… or scorecard=0x….`,
      );
    }
    return { circuit, verifier: parseAddress(text.slice(at + 1), "--verifier") };
  });

  const missing = Object.keys(needed).find(
    (circuit) => needed[circuit] === true && !named.some((verifier) => verifier.circuit === circuit),
  );
  if (missing !== undefined) {
    throw new FatalError(
      "USAGE_VERIFIER",
      `The definition needs a verifier of ${missing}: --verifier ${missing}=0x…. ` +
        "Its address is where the network's contracts are listed.",
    );
  }

  return named
    .filter(({ circuit }) => needed[circuit] === true)
    .map(({ circuit, verifier }) => ({ circuit, verifier, token: token.address, price, bond, window }));
}

/** Returns a verifier's code hash. Askers only accept known verifiers, so an offer with any other would never sell. */
export async function requireVerifier(
  context: Context,
  client: MarketClient,
  circuit: string,
  verifier: Address,
): Promise<Hex> {
  const code = await client.public.getCode({ address: verifier });
  const { proofs, sdk } = await loadQueries();
  const known = sdk.getTrustedProofs(context.network().network).verifiers[circuit as Circuit];
  const found = keccak256(code ?? "0x");
  if (known.includes(found) && proofs.isNonMalleable(circuit as Circuit, found)) return found;
  throw new FatalError(
    "VERIFIER_UNKNOWN",
    `${verifier} isn't a known verifier of ${circuit} (code hash ${found}). ` +
      `Check the address, or add the hash: quorate network add NAME --verifier ${circuit}=${found}.`,
  );
}
