// Founders set up on the same day, so their agents' authorizations all end together.
import { RUNWAY_WARNING_DAYS } from "@quorate/service/internal";
import { formatDuration } from "../input/units.ts";
import type { Finding } from "./finding.ts";

/** Times are in Unix seconds. A provider that signs with its own key never expires. */
export type Authorized = { readonly name: string; readonly validUntil: number };

/** Says when too few of the providers will be left for a panel, unless they renew. */
export function judgeAuthorizations(providers: readonly Authorized[], panelSize: number, now: number): Finding[] {
  const end = providers.map(({ validUntil }) => validUntil).sort((a, b) => b - a)[panelSize - 1];
  if (end === undefined || end === Number.POSITIVE_INFINITY) return [];

  const day = new Date(end * 1_000).toISOString().slice(0, 10);
  const names = providers.filter(({ validUntil }) => validUntil <= end).map(({ name }) => name);
  const isSoon = end - now < RUNWAY_WARNING_DAYS * 86_400;
  const text =
    `From ${day}, in ${formatDuration(end - now)}, fewer than ${panelSize} of your providers have an authorized agent, ` +
    `and default jobs stop. To renew, ${new Intl.ListFormat("en").format(names)} must run this ` +
    `${isSoon ? "now" : `in the last ${RUNWAY_WARNING_DAYS} days`}: quorate provider setup`;
  return [{ status: isSoon ? "warning" : "ok", subject: "authorizations", text }];
}
