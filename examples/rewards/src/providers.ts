// The providers whose results the distributor takes. A quorum of them can propose any root.
import { type Address, getAddress, isAddressEqual } from "viem";
import type { Payout, Project } from "./project.ts";

/** One account for each organization. */
export function listFounders({ quorate }: Project): Address[] {
  const founders = quorate.network.foundingProviders ?? [];
  return [...new Map(founders.map(({ name, provider }) => [name, getAddress(provider)])).values()];
}

/** The operator writes deployment.json, so that file alone mustn't choose a provider. */
export function requireChosenProviders(payout: Payout): void {
  const strangers = payout.providers.filter((provider) => findFounder(payout, provider) === undefined);
  if (strangers.length === 0 || payout.settings.providers !== undefined) return;

  throw new Error(
    `Don't sign anything yet: the distributor trusts ${strangers.join(", ")}, but this market has no such founder. ` +
      'If the owners accept that, copy "providers" from deployment.json to rewards.json.',
  );
}

export function describeProviders(payout: Payout): readonly string[] {
  return payout.providers.map((provider) => `${provider} ${findFounder(payout, provider) ?? "(NOT a founder)"}`);
}

/** What few providers and short periods cost in safety. */
export function describeSafety({ providers: { length }, settings }: Payout): string {
  const { quorum, objectionDays, decisionDays } = settings;
  const recommended = 3 * quorum + 1;
  const sentences = [
    `Any ${quorum} of the ${length} providers can propose a false root together, so check each root in its objection period.`,
    length < recommended && "A job has no spare.",
    length <= 2 * quorum + 1 && "One absent or dishonest provider makes it fail.",
    length === 2 * quorum &&
      "An objection needs all of the others: while one is offline, anyone can get a correct root dropped, and keep their bond.",
    length < recommended && `Name ${recommended} providers if you can.`,
    Math.min(objectionDays, decisionDays) <= 1 && "The periods are too short for a daily check.",
  ];
  return sentences.filter(Boolean).join(" ");
}

function findFounder({ quorate }: Project, account: Address): string | undefined {
  return quorate.network.foundingProviders?.find(({ provider }) => isAddressEqual(provider, account))?.name;
}
