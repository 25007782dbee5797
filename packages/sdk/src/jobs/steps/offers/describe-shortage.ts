import type { Hex } from "@quorate/core/internal";
import type { KnownProvider } from "./list-providers.ts";

const describeShare = (resource: string): string =>
  `has too little left of unknown requesters' share of its ${resource}`;

const CAUSES: ReadonlyMap<string | undefined, string> = new Map([
  ["WORKERS_BUSY", "is busy with other jobs"],
  ["STRANGER_SLOTS", describeShare("slots")],
  ["STRANGER_BONDS", describeShare("deposit")],
  ["STRANGER_GAS", describeShare("gas")],
  ["STRANGER_DISK", describeShare("disk")],
  ["GAS_RESERVE", "lacks the gas for another job"],
  ["GAS_LOSS_LIMIT", "has reached its daily limit of unpaid gas"],
  ["UNOPENED_OFFERS", "waits for you to open or cancel earlier requests"],
  ["TOO_MANY_OFFERS", "has too many offers out"],
  ["OTHERS_WAITING", "lets others go first, because its earlier offer wasn't paid"],
]);

const LOWER_BOND =
  "ask for a lower bond (by default, it's your maximum price, and one above a third of a provider's deposit may never fit)";

const MAX_NAMED = 5;

/** What a provider's refusal code says about it. Anyone can publish any code, so an unknown one isn't quoted. */
export function describeShortage(code: string): string {
  return CAUSES.get(code) ?? "has no room";
}

/** Says which providers had no room for a job, and what helps. Undefined if none says so. */
export function describeRefusals(providers: readonly KnownProvider[], jobId: Hex): string | undefined {
  const refusals = providers.flatMap(({ profile, refused }) => {
    const code = refused?.find((each) => each.jobId === jobId)?.code;
    return code === undefined ? [] : [{ provider: profile.provider, code }];
  });
  if (refusals.length === 0) return undefined;

  const causes = refusals.slice(0, MAX_NAMED).map(({ provider, code }) => `${provider} ${describeShortage(code)}`);
  const has = (pattern: RegExp): boolean => refusals.some(({ code }) => pattern.test(code));
  const remedies = ["Wait"];
  if (has(/BUSY|SLOTS/)) remedies.push("ask for a longer commit window or a shorter time limit");
  if (has(/BONDS/)) remedies.push(LOWER_BOND);
  if (has(/STRANGER_GAS/)) remedies.push("ask for less callback gas");
  if (has(/DISK/)) remedies.push("ask for a lower output limit");
  if (has(/STRANGER/)) remedies.push("have the founders or these providers admit you");
  return `${causes.join(", ")}. ${remedies.join(", or ")}.`;
}
