// After a new ceremony, offers and proving keys move together: a proof with the wrong keys costs a bond.

import { isVerifierReplaced } from "@quorate/sdk/internal";
import { type Address, keccak256 } from "viem";
import { findDirectory } from "../directory/store.ts";
import { syncListing } from "../directory/sync.ts";
import { type Context, reloadContext } from "../framework/context.ts";
import { fetchKeyFiles, findKeyFolder } from "../network/key-files.ts";
import { findAgent } from "../server/running.ts";
import { getDataAccess, loadDataProvider } from "./access.ts";
import { dataProviderFolder, type OfferSettings, readDataProviderSettings } from "./settings.ts";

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

/** Whether askers no longer pay for some of these offers. */
export async function hasReplacedKeys(context: Context, offers: readonly OfferSettings[]): Promise<boolean> {
  const moved = await replaceVerifiers(context, offers);
  return moved.some((offer, index) => offer !== offers[index]);
}

/** The same after reading the market's news. It only warns if it can't, since a status has to work offline. */
export async function checkForNewKeys(context: Context, offers: readonly OfferSettings[]): Promise<boolean> {
  try {
    if (findDirectory(context) !== undefined) await syncListing(context);
    return await hasReplacedKeys(reloadContext(context), offers);
  } catch (error) {
    context.signal.throwIfAborted();
    context.output.warn(
      `Can't tell whether the market has replaced your keys. ${(error as Error).message.split("\n")[0]}`,
    );
    return false;
  }
}

export function describeReplacedKeys({ next }: Context): string {
  return (
    "The market has new proving keys, so askers no longer pay for your offers. " +
    `To verify them and move to them: ${next("data-provider setup")}`
  );
}

/** Whether no open quote or query needs the current keys. */
export async function isIdle(context: Context): Promise<boolean> {
  const { readDomainWork } = await loadDataProvider();
  const work = await readDomainWork(await getDataAccess(context));
  if (work.length === 0) return true;
  if ((await findAgent(dataProviderFolder(context.home))) !== undefined) return false;

  // Only a running agent ends overdue work, and one whose keys fail verification can't run.
  const { timestamp } = await (await context.queryReader()).public.getBlock();
  const windowS = Math.max(0, ...readDataProviderSettings(context.home).offers.map(({ window }) => window));
  return work.every(({ kind, until = Infinity }) => until + (kind === "quote" ? windowS : 0) < timestamp);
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

  if (!(await isIdle(context)))
    return stay(`Open quotes or queries need them. Once those end, run: ${context.next("data-provider setup")}`);
  return moved;
}
