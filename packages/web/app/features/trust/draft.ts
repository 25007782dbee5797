import { readNumber, type Typed, withoutSpaces, writeNumber } from "@quorate/core/internal";
import { parseTrustPolicy, type ReplicationPlan, type TrustPolicy } from "@quorate/sdk/internal/steps";
import type { TokenConfig } from "../../../src/config.ts";
import { explain } from "../../lib/explain.ts";
import { amountText, count, formatPercent } from "../../lib/format.ts";
import { parseAmount } from "../../lib/parse-amount.ts";

/** An entry of the trust list while somebody edits it. */
export type AllowDraft = {
  readonly provider: string;
  readonly organization: string;
  /** Keys that may sign for it; empty for those that it authorized on chain. */
  readonly agents: string;
  readonly note: string;
};

/** An entry that nobody has filled in. */
export const emptyEntry: AllowDraft = { provider: "", organization: "", agents: "", note: "" };

/** A trust policy as the text of the editor's fields. */
export type TrustDraft = {
  readonly accept: TrustPolicy["accept"];
  readonly allow: readonly AllowDraft[];
  readonly deny: readonly { readonly provider: string; readonly reason: string }[];
  readonly leastAligned: string;
  readonly mostFaults: string;
  /** Percent. */
  readonly mostMissed: string;
  readonly leastKnownCoPanelists: string;
  /** One address a line. */
  readonly knownRequesters: string;
  readonly onePlacePerOrganization: boolean;
  /** For each token of the network. Display units; empty for none. */
  readonly limits: readonly {
    readonly token: TokenConfig;
    readonly leastBond: string;
    readonly highestPrice: string;
  }[];
  /** Percent. */
  readonly target: string;
  readonly leastSeats: string;
  readonly mostSeats: string;
  readonly mostSpares: string;
};

/** A policy as an editor shows it. */
export function toDraft(policy: TrustPolicy, tokens: readonly TokenConfig[]): TrustDraft {
  const amount = (value: bigint | undefined, { decimals }: TokenConfig): string =>
    value === undefined ? "" : amountText(value, decimals);
  const { history, replication } = policy;
  return {
    accept: policy.accept,
    allow: policy.allow.map(({ provider, organization = "", agents = [], note = "" }) => ({
      provider,
      organization,
      agents: agents.join(" "),
      note,
    })),
    deny: policy.deny.map(({ provider, reason = "" }) => ({ provider, reason })),
    leastAligned: String(history.leastAligned),
    mostFaults: String(history.mostFaults),
    mostMissed: percentText(history.mostMissedShare),
    leastKnownCoPanelists: String(history.leastKnownCoPanelists),
    knownRequesters: history.knownRequesters.join("\n"),
    onePlacePerOrganization: policy.onePlacePerOrganization,
    limits: tokens.map((token) => {
      const { leastBond, highestPrice } = policy.tokens?.[token.address.toLowerCase()] ?? policy;
      return { token, leastBond: amount(leastBond, token), highestPrice: amount(highestPrice, token) };
    }),
    target: percentText(replication.target),
    leastSeats: String(replication.leastSeats),
    mostSeats: String(replication.mostSeats),
    mostSpares: String(replication.mostSpares),
  };
}

/** The result of parsing a {@link TrustDraft}. */
export type ParsedDraft =
  | { readonly policy: TrustPolicy; readonly error: undefined }
  | { readonly policy: undefined; readonly error: string };

/**
 * Reads what was typed.
 *
 * @param saved - Supplies the limits for all other tokens.
 */
export function parseDraft(draft: TrustDraft, saved: TrustPolicy): ParsedDraft {
  const { leastBond, highestPrice } = saved;
  const tokens = { ...saved.tokens };
  for (const { token, ...typed } of draft.limits) {
    const parseLimit = (text: string): Partial<Typed<bigint>> => (text.trim() === "" ? {} : parseAmount(text, token));
    const [bond, price] = [parseLimit(typed.leastBond), parseLimit(typed.highestPrice)];
    if (bond.problem !== undefined) return { policy: undefined, error: `Check the minimum bond. ${bond.problem}` };
    if (price.problem !== undefined) return { policy: undefined, error: `Check the maximum price. ${price.problem}` };
    const key = token.address.toLowerCase();
    if (key in tokens || bond.value !== leastBond || price.value !== highestPrice)
      tokens[key] = { leastBond: bond.value, highestPrice: price.value };
  }
  const twice = findDuplicate([...draft.allow, ...draft.deny].map(({ provider }) => provider));
  if (twice !== undefined) return { policy: undefined, error: `${twice} is listed twice. Keep one of them.` };
  try {
    return {
      error: undefined,
      policy: parseTrustPolicy({
        version: 1,
        accept: draft.accept,
        allow: draft.allow.map(({ provider, organization, agents, note }) => ({
          provider: withoutSpaces(provider),
          ...(organization.trim() === "" ? {} : { organization: organization.trim() }),
          ...(agents.trim() === "" ? {} : { agents: addressesIn(agents) }),
          ...(note.trim() === "" ? {} : { note: note.trim() }),
        })),
        deny: draft.deny.map(({ provider, reason }) => ({
          provider: withoutSpaces(provider),
          ...(reason.trim() === "" ? {} : { reason: reason.trim() }),
        })),
        history: {
          leastAligned: parseNumber(draft.leastAligned),
          mostFaults: parseNumber(draft.mostFaults),
          mostMissedShare: parseNumber(draft.mostMissed) / 100,
          leastKnownCoPanelists: parseNumber(draft.leastKnownCoPanelists),
          knownRequesters: addressesIn(draft.knownRequesters),
        },
        onePlacePerOrganization: draft.onePlacePerOrganization,
        ...(leastBond === undefined ? {} : { leastBond }),
        ...(highestPrice === undefined ? {} : { highestPrice }),
        ...(Object.keys(tokens).length === 0 ? {} : { tokens }),
        replication: {
          target: parseNumber(draft.target) / 100,
          leastSeats: parseNumber(draft.leastSeats),
          mostSeats: parseNumber(draft.mostSeats),
          mostSpares: parseNumber(draft.mostSpares),
        },
      }),
    };
  } catch (error) {
    return { policy: undefined, error: explain(error).message };
  }
}

function addressesIn(text: string): readonly string[] {
  return text.split(/[\s,]+/).filter((part) => part !== "");
}

function percentText(share: number): string {
  return writeNumber(String(Number((share * 100).toFixed(6))));
}

function parseNumber(text: string): number {
  return Number(readNumber(text, "").value ?? Number.NaN);
}

function findDuplicate(addresses: readonly string[]): string | undefined {
  const keys = addresses.map((address) => withoutSpaces(address).toLowerCase()).filter((key) => key !== "");
  return keys.find((key, index) => keys.indexOf(key) !== index);
}

/** What a policy means, in one sentence. */
export function describePolicy({ accept, allow, deny }: TrustPolicy): string {
  const listed = allow.length;
  const rules = {
    anyone: "Any provider may run your jobs and read your data.",
    history:
      listed === 0
        ? "Any provider whose track record meets your rules may run your jobs."
        : `Your jobs can go to the ${count(listed, "provider")} on your list, and any whose track record meets your rules.`,
    "allow-list":
      listed === 0
        ? "Nobody is on your list yet. You choose providers for each job."
        : `Only the ${count(listed, "provider")} on your list may run your jobs.`,
  };
  return [rules[accept], ...(deny.length === 0 ? [] : [`You've blocked ${count(deny.length, "provider")}.`])].join(" ");
}

/** What a plan means, in one sentence. */
export function describePlan({ seats, quorum, spares, chance, belowTarget }: ReplicationPlan): string {
  const share = formatPercent(chance);
  return belowTarget
    ? `Your limits are too tight. With ${count(seats, "provider")} (${quorum} must agree) and ${count(spares, "spare")}, the chance of a result is only ${share}.`
    : `By their track records, a job needs ${count(seats, "provider")} (${quorum} must agree) and ${count(spares, "spare")}. The chance of a result is then ${share}.`;
}
