// How much a relay holds in all, and whom it refuses first as it fills up.
import { relayError } from "@quorate/wire/internal";
import type { RelayConfig } from "../config.ts";
import type { Usage } from "../store/quotas.ts";

/** The limits that decide whether something is stored. */
export type Quotas = Pick<RelayConfig, "limits" | "trustedLimits"> & {
  /** The bytes that the disk has left for writes of a priority. */
  getDiskRoom(priority: Priority): number;
};

/**
 * What a write is for.
 *
 * - `new-work`: a request, an offer or a package, which would start another job.
 * - `other`: anything else from a sender that isn't trusted.
 * - `paid-work`: anything else from a trusted sender, such as a vote or a result.
 */
export type Priority = "new-work" | "other" | "paid-work";

/** The part of a quota that each priority may fill. The rest lets the jobs that are under way finish. */
const SHARES: Readonly<Record<Priority, number>> = { "new-work": 0.9, other: 0.95, "paid-work": 1 };

/** Unknown senders can only fill the limits of messages. Expected senders get 50% more. */
export const EXPECTED_SENDER_HEADROOM = 1.5;

/** The usage at which a quota refuses writes of a priority. */
export function getCeiling(quota: number, priority: Priority): number {
  return Math.ceil(quota * SHARES[priority]);
}

/**
 * Keeps the end of the disk for trusted votes and results, which only a full disk stops.
 *
 * @throws RetryableError `RELAY_FULL`
 */
export function assertDiskRoom(quotas: Quotas, priority: Priority): void {
  if (priority !== "paid-work" && quotas.getDiskRoom(priority) <= 0) throw createFullError("disk");
}

/** The setting that an operator would raise. A limit that they stated in `limits` is the same for trusted senders. */
export function getSettingName(quotas: Quotas, name: keyof Quotas["trustedLimits"], isTrusted = true): string {
  return isTrusted && quotas.trustedLimits[name] !== quotas.limits[name] ? `trustedLimits.${name}` : `limits.${name}`;
}

/** The setting that limits what a relay holds in all, which is the higher of the two. */
export function getCapacityName(quotas: Quotas, name: keyof Quotas["trustedLimits"]): string {
  return getSettingName(quotas, name, quotas.trustedLimits[name] > quotas.limits[name]);
}

/** The most messages that a relay holds, whoever sent them. */
export function getMessageCapacity({ limits, trustedLimits }: Quotas): Usage {
  return {
    items: Math.floor(Math.max(limits.messages, trustedLimits.messages) * EXPECTED_SENDER_HEADROOM),
    bytes: Math.floor(Math.max(limits.messageBytes, trustedLimits.messageBytes) * EXPECTED_SENDER_HEADROOM),
  };
}

/** The most bytes of blocks that a relay holds, whoever uploaded them. */
export function getBlockCapacity({ limits, trustedLimits }: Quotas): number {
  return Math.max(limits.blockBytes, trustedLimits.blockBytes);
}

export function createFullError(setting: string): Error {
  return relayError("RELAY_FULL", `The relay has used up its ${setting}. Use other relays.`);
}
