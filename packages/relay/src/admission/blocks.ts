import { relayError } from "@quorate/wire/internal";
import { findShareSlack, type Ledger, type Slack, shareSlack } from "../store/quotas.ts";
import type { LinkPool } from "../store/tables.ts";
import {
  assertDiskRoom,
  createFullError,
  getBlockCapacity,
  getCapacityName,
  getCeiling,
  getSettingName,
  type Priority,
  type Quotas,
} from "./capacity.ts";

/** Who uploads a block. */
export type Uploader = {
  /** Pseudonym of the address that it came from. */
  readonly source: string;
  readonly isTrusted: boolean;
  /** Whether the uploader says that it's part of a result. */
  readonly isResult: boolean;
};

/** Which quota a block counts under, and until when. A job's block has no pool. */
export type Place = { readonly pool: LinkPool | null; readonly expiry: number };

/** The counters of all blocks. Trusted uploaders have their own. */
export const SCOPES = { trusted: "trusted-blocks", others: "blocks" } as const;
export const TOTALS: readonly string[] = Object.values(SCOPES);

export const getSourceKey = (source: string, scope: string = SCOPES.others): string => `${scope}/source/${source}`;

/** Whether a stored block that is uploaded again stays where it's counted. Otherwise, it has to be admitted anew. */
export function keepsPlace(
  stored: Place & { readonly is_trusted: boolean | 0 | 1 },
  wanted: Place,
  { isTrusted }: Uploader,
): boolean {
  // A link stays in its pool for the time that it was granted there.
  if (stored.pool !== null && stored.expiry >= wanted.expiry) return true;

  // Whoever else extends a trusted block takes it over. They could otherwise keep the trusted room full for free.
  return stored.pool === wanted.pool && (isTrusted || !stored.is_trusted);
}

/**
 * Checks the quotas, and adds a block's bytes to the ledger.
 *
 * @throws RetryableError `SOURCE_QUOTA_EXCEEDED`, `RELAY_FULL`
 */
export function admitBlock(
  { source, isTrusted, isResult }: Uploader,
  bytes: number,
  ledger: Ledger,
  quotas: Quotas,
): void {
  const ofResult: Priority = isTrusted ? "paid-work" : "other";
  const priority = isResult ? ofResult : "new-work";
  assertDiskRoom(quotas, priority);

  const scope = isTrusted ? SCOPES.trusted : SCOPES.others;
  const most = (isTrusted ? quotas.trustedLimits : quotas.limits).blockBytes;
  const ceiling = getCeiling(getBlockCapacity(quotas), priority);

  const ofScope = shareSlack(ledger, [scope], "bytes", (isResult ? most : getCeiling(most, priority)) - bytes);
  const ofAll = shareSlack(ledger, TOTALS, "bytes", ceiling - bytes);
  if (ofScope === undefined) throw createFullError(getSettingName(quotas, "blockBytes", isTrusted));
  if (ofAll === undefined) throw createFullError(getCapacityName(quotas, "blockBytes"));

  const conditions = [...ofScope, ...ofAll];
  if (isTrusted) {
    ledger.add([scope], bytes, conditions);
    return;
  }

  admitShare({ scope, most, source }, bytes, ledger, quotas, conditions);
}

/** Like {@link admitBlock}, for a link's block. Links and jobs share only the disk. */
export function admitLink(pool: LinkPool, { source }: Uploader, bytes: number, ledger: Ledger, quotas: Quotas): void {
  assertDiskRoom(quotas, "new-work");

  const most = quotas.limits.linkBytes;
  const conditions = shareSlack(ledger, [pool], "bytes", most - bytes);
  if (conditions === undefined) throw createFullError("limits.linkBytes");
  admitShare({ scope: pool, most, source }, bytes, ledger, quotas, conditions);
}

/** Adds a block's bytes to the ledger, if its source has that much left of its share. */
function admitShare(
  { scope, most, source }: { readonly scope: string; readonly most: number; readonly source: string },
  bytes: number,
  ledger: Ledger,
  quotas: Quotas,
  conditions: readonly Slack[],
): void {
  const keys = [scope, getSourceKey(source, scope)] as const;
  const quota = { most, mostOfSource: (most * quotas.limits.sourceShare) / 100 };
  const amount = findShareSlack(quota, ledger.get(keys[0]).bytes, ledger.get(keys[1]).bytes, bytes);
  if (amount === undefined) {
    throw relayError(
      "SOURCE_QUOTA_EXCEEDED",
      "Your address has used up its share of the relay's blocks (limits.sourceShare). " +
        "Wait for blocks to expire, or use other relays.",
    );
  }
  ledger.add(keys, bytes, [...conditions, ...keys.map((key): Slack => ({ key, unit: "bytes", amount }))]);
}
