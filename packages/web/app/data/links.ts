// What this browser remembers about announcement links, by the hash of their announcement.
import { type Address, type Hex, isAddressEqual } from "viem";
import { readSetting, type Setting, useSetting, writeSetting } from "./settings.ts";

const getSeenKey = (hash: Hex): string => `check/link/${hash}`;
const getAccountsKey = (nameKey: Hex): string => `check/link-name/${nameKey}`;
const getJobKey = (hash: Hex): string => `link-job/${hash}`;
const getPublishingKey = (jobId: Hex): string => `quorate.publishing/${jobId}`;

/** The blocks of the links whose files were opened in this tab. */
export const blocksFromFiles: Map<Hex, readonly Uint8Array[] | undefined> = new Map();

/** When this browser first opened a draw's link, in Unix seconds. */
export function readSeenAt(hash: Hex): Promise<number | undefined> {
  return readSetting<number>(getSeenKey(hash)).catch(() => undefined);
}

/** Without storage, the reader can still give a date. */
export function saveSeenAt(hash: Hex, seenAt: number): Promise<void> {
  return writeSetting(getSeenKey(hash), seenAt).catch(() => undefined);
}

/** Remembers whose link has a name, and returns the other accounts that this browser has seen with it. */
export async function noteLinkAccount(nameKey: Hex, account: Address): Promise<readonly Address[]> {
  const key = getAccountsKey(nameKey);
  const seen = (await readSetting<readonly Address[]>(key).catch(() => undefined)) ?? [];
  const others = seen.filter((each) => !isAddressEqual(each, account));

  if (others.length === seen.length) await writeSetting(key, [...seen, account]).catch(() => undefined);
  return others;
}

/** The first job ID of the last run that was started for a link. */
export function useLinkJob(hash: Hex): Setting<Hex> {
  return useSetting(getJobKey(hash));
}

/** Remembers that run, so that nobody pays again for a result that only waits to be published. */
export async function saveLinkJob(hash: Hex, jobId: Hex): Promise<void> {
  await writeSetting(getJobKey(hash), jobId);
  sessionStorage.setItem(getPublishingKey(jobId), "yes");
}

/**
 * Whether this tab started a run, and hasn't tried to publish its result yet. Anywhere else, a wallet's prompt would
 * come out of the blue.
 */
export function takeTurnToPublish(firstJobId: Hex): boolean {
  const isDue = sessionStorage.getItem(getPublishingKey(firstJobId)) !== null;
  sessionStorage.removeItem(getPublishingKey(firstJobId));
  return isDue;
}
