import type { Policy } from "@quorate/agent/internal";
import type { Address } from "@quorate/core/internal";
import type { Network } from "../state/config.ts";

type Founders = Pick<Network, "foundingProviders">;

const getOthers = ({ foundingProviders = [] }: Founders, own: Address) =>
  foundingProviders.filter(({ provider }) => provider.toLowerCase() !== own.toLowerCase());

/**
 * The `panel` section of a new policy. A conviction takes a majority of the seats, and `no-veto` keeps strangers below
 * that. A provider that knows nobody would get no jobs with it.
 */
export function getFirstPanelPolicy(network: Founders, own: Address): Policy["panel"] {
  const founders = getOthers(network, own);
  const known = [...new Set(founders.map(({ name }) => name))].map((organization) => ({
    organization,
    providers: founders.filter(({ name }) => name === organization).map(({ provider }) => provider),
  }));
  return { known, unknown: known.length === 0 ? "accept" : "no-veto", deny: [], require: [] };
}

/** Whether confirming a joined market's founders will change the policy to `no-veto`. */
export function awaitsFounders({ panel }: Policy, isJoined: boolean): boolean {
  return isJoined && panel.unknown === "accept" && panel.known.length === 0;
}

/** Requesters mostly hire founders, and leave out a provider that would decline to work with them. */
export function findPanelWarning({ panel }: Policy, network: Founders, own: Address): string | undefined {
  const known = panel.known.flatMap(({ providers }) => providers.map((provider) => provider.toLowerCase()));
  const founders = getOthers(network, own);
  const knowsFounder = founders.some(({ provider }) => known.includes(provider.toLowerCase()));
  if (panel.unknown !== "no-veto" || founders.length === 0 || knowsFounder) return undefined;

  return (
    "Your policy knows none of this market's founders, so you won't be hired along with them. " +
    "Add those that you trust to panel.known. To list them, run: quorate network export"
  );
}

/** Says whether a policy is open to framing, and what to do about it. */
export function describeFraming(policy: Policy, network: Founders, own: Address, isJoined = false): string {
  const { panel, requesters } = policy;
  if (awaitsFounders(policy, isJoined))
    return (
      "Your provider works with any stranger until you confirm the founders. " +
      "Once the launcher has named them, run: quorate network check"
    );
  if (panel.unknown === "no-veto") {
    const names = panel.known.map(({ organization }) => organization).join(", ") || "nobody";
    return (
      "Your provider declines jobs where strangers could outvote it. " +
      `It knows ${names} (panel.known in the policy).`
    );
  }
  const rival = requesters.mode === "allow" ? "A requester that you allow" : "A rival";
  const remedy =
    getOthers(network, own).length === 0
      ? "This network names no other founding providers, so list providers you know"
      : "To prevent that, list the network's founding providers (see quorate network export)";
  return (
    `Your provider is open to framing, because it works with any stranger. ${rival} can outvote it with fake ` +
    "providers: that job's bond is then on hold for up to 180 days, and a repeat burns it. " +
    `${remedy} under panel.known in the policy, and set panel.unknown to "no-veto".`
  );
}
