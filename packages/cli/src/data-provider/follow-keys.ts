// Askers stop paying for a verifier once the founders replace it, so a running data provider moves along.
import { accessSync, constants } from "node:fs";
import { isDeepStrictEqual } from "node:util";
import { FatalError } from "@quorate/core";
import { getNetworkFile } from "@quorate/sdk/internal/directory";
import { type Address, keccak256 } from "viem";
import { readDirectory } from "../directory/store.ts";
import type { Context } from "../framework/context.ts";
import { fetchKeyFiles, findKeyFolder } from "../network/key-files.ts";
import { readWorkers } from "../server/workers-file.ts";
import { getDataAccess, loadDataProvider } from "./access.ts";
import { chooseKeys } from "./choose-prover.ts";
import { hasSameCurrentKeys, replaceVerifiers } from "./new-keys.ts";
import { keepProvingKeys, locateProvingKeys } from "./proving-keys.ts";
import {
  type DataProviderSettings,
  dataProviderDataFolder,
  dataProviderFolder,
  readDataProviderSettings,
  writeDataProviderSettings,
} from "./settings.ts";

/** Returns a check of whether there are new keys, and no open quote or query needs the old ones. */
export function watchKeys(getContext: () => Context): () => Promise<boolean> {
  let checked: string | undefined;
  let isPrepared = false;

  return async () => {
    const context = getContext();
    const { listing } = readDirectory(context);
    if (listing?.rosterId !== checked) {
      isPrepared = (await prepareMove(context)) !== undefined;
      checked = listing?.rosterId;
    }
    return isPrepared && (await isIdle(context));
  };
}

/** Call it while the agent is stopped. If it fails, or a quote came in meanwhile, the old keys stay for now. */
export async function moveToNewKeys(context: Context): Promise<void> {
  try {
    const settings = await prepareMove(context);
    if (settings !== undefined && (await isIdle(context))) writeDataProviderSettings(context.home, settings);
  } catch (error) {
    context.signal.throwIfAborted();
    context.output.warn(`Your offers still use keys that the market has replaced. ${(error as Error).message}`);
  }
}

/** Downloads and checks the new proving keys, and returns the settings that use them. */
async function prepareMove(context: Context): Promise<DataProviderSettings | undefined> {
  const { home, output } = context;
  const { network } = context.network();
  const settings = readDataProviderSettings(home);

  // A launcher's own network has new keys before the founders have voted for them.
  if (!hasSameCurrentKeys(network, getNetworkFile(readDirectory(context)))) return undefined;
  const offers = await replaceVerifiers(context, settings.offers);
  if (isDeepStrictEqual(offers, settings.offers)) return undefined;

  if (!(await canMoveAlone(home))) {
    output.warn(
      "Askers no longer pay for your offers. Run quorate network check and quorate data-provider setup, and restart.",
    );
    return undefined;
  }

  await fetchKeyFiles(context, network.relays);
  const source = findKeyFolder(context);
  if (source === undefined) throw new FatalError("USAGE_CEREMONY", "The market's keys name no ceremony to download.");

  const node = await context.publicClient();
  const codes = await Promise.all(offers.map(({ verifier }) => node.getCode({ address: verifier as Address })));
  const hashes = codes.map((code) => keccak256(code ?? "0x"));

  const folder = dataProviderFolder(home);
  const prover = await chooseKeys(context, locateProvingKeys(folder, settings.prover), source, hashes);
  return { ...settings, offers, prover: keepProvingKeys(folder, prover) };
}

/** A standby or a worker would still prove with the old keys, and a container can't change its settings. */
async function canMoveAlone(home: string): Promise<boolean> {
  const { readLink } = await import("@quorate/cluster");
  if (readLink(dataProviderDataFolder(home)) !== undefined || readWorkers(home) !== undefined) return false;

  try {
    accessSync(dataProviderFolder(home), constants.W_OK);
    return true;
  } catch {
    return false;
  }
}

async function isIdle(context: Context): Promise<boolean> {
  const { readDomainWork } = await loadDataProvider();
  return (await readDomainWork(await getDataAccess(context))).length === 0;
}
