// After a new ceremony, offers and proving keys move together: a proof with the wrong keys costs a bond.

import type { NetworkFile } from "@quorate/sdk";
import { isVerifierReplaced } from "@quorate/sdk/internal";
import { type Address, keccak256 } from "viem";
import { findDirectory } from "../directory/store.ts";
import type { Context } from "../framework/context.ts";
import { fetchKeyFiles, findKeyFolder } from "../network/key-files.ts";
import { getDataAccess, loadDataProvider } from "./access.ts";
import type { OfferSettings } from "./settings.ts";

type Keys = Pick<NetworkFile, "verifiers">;

/** A member never forgets a verifier, so its earlier ones may differ from the market's. */
export function hasSameCurrentKeys(own: Keys, { verifiers = {} }: Keys): boolean {
  const circuits = Object.entries(verifiers);
  return (
    circuits.length > 0 && circuits.every(([circuit, hashes]) => own.verifiers?.[circuit]?.at(-1) === hashes.at(-1))
  );
}

/** Returns the offers, with the network's current verifier in place of each replaced one. */
export async function replaceVerifiers(
  context: Pick<Context, "network" | "queryReader">,
  offers: readonly OfferSettings[],
): Promise<readonly OfferSettings[]> {
  const { network } = context.network();
  const replacing = offers.map(async (offer) => {
    const verifier = network.verifierAddresses?.[offer.circuit];
    if (verifier === undefined || verifier.toLowerCase() === offer.verifier.toLowerCase()) return offer;

    const code = await (await context.queryReader()).public.getCode({ address: offer.verifier as Address });
    return isVerifierReplaced(network, offer.circuit, keccak256(code ?? "0x")) ? { ...offer, verifier } : offer;
  });
  return await Promise.all(replacing);
}

/** Returns the offers with the current verifiers if the data provider can move to their keys now. If not, it says why. */
export async function moveOffers(
  context: Context,
  offers: readonly OfferSettings[],
): Promise<readonly OfferSettings[]> {
  const moved = await replaceVerifiers(context, offers);
  if (moved.every((offer, index) => offer === offers[index])) return offers;

  const stay = (advice: string): readonly OfferSettings[] => {
    context.output.warn(`Your offers still use keys that the market has replaced. ${advice}`);
    return offers;
  };
  if (findDirectory(context) !== undefined) await fetchKeyFiles(context, context.network().network.relays);
  if (findKeyFolder(context) === undefined)
    return stay(`To move to the new ones: ${context.next("data-provider setup --ceremony FOLDER")}`);

  const work = await (await loadDataProvider()).readDomainWork(await getDataAccess(context));
  if (work.length > 0)
    return stay(`Open quotes or queries need them. Once those end, run: ${context.next("data-provider setup")}`);
  return moved;
}
