import { compareTerms, type KnownProvider, type PlannedJob, type TermsChange } from "@quorate/sdk";
import { formatAmount, formatBytes, formatDuration, type Unit } from "../../../lib/format.ts";

/** Who could be asked, and for what. */
export type Supply = Omit<PlannedJob, "wishes"> & { readonly providers: readonly KnownProvider[] };

/** A provider that somebody can choose. */
export type Company = {
  readonly provider: `0x${string}`;
  readonly name: string;
  /** What it asks for this job, base units; undefined if it doesn't say. */
  readonly price: bigint | undefined;
  /** What has to change before it takes the job; absent if it takes it as it is. */
  readonly needs?: readonly TermsChange[];
};

/**
 * The providers that run the program and take the token, by the terms they publish.
 *
 * @param supply - Who could be asked.
 * @param wishes - Terms, as far as they're known.
 * @returns The cheapest first.
 */
export function companiesFor({ providers, ...work }: Supply, wishes: PlannedJob["wishes"]): readonly Company[] {
  return providers
    .flatMap((known): Company[] => {
      const { takers, others, changes } = compareTerms([known], { ...work, wishes });
      const { price, objections = [] } = takers[0] ?? others[0] ?? {};
      const { provider, body } = known.profile;
      const takesOtherTokens = price === undefined && (body.prices ?? []).length > 0;
      if (takesOtherTokens || objections.some(({ figure }) => figure === undefined)) return [];
      return [{ provider, name: body.name, price, ...(objections.length > 0 && { needs: changes }) }];
    })
    .sort((a, b) => Number((a.price ?? 0n) - (b.price ?? 0n)));
}

/**
 * What a provider needs, by the name of the field that sets it.
 *
 * @param change - One of its needs.
 * @param unit - Of the job's token.
 */
export function needWords({ figure, to }: TermsChange, unit: Unit): string {
  const number = Number(to);
  const amount = typeof to === "bigint" ? formatAmount(to, unit) : String(to);
  const fields = {
    wallTimeMs: ["Time", formatDuration(number / 1_000)],
    memoryBytes: ["Memory", formatBytes(number)],
    outputBytes: ["Output", formatBytes(number)],
    packageBytes: ["Program and data", formatBytes(number)],
    fuel: ["Compute limit", String(Math.floor(number / 1_000_000))],
    commitWindow: ["Time to compute", formatDuration(number)],
    revealWindow: ["Time to reveal answers", formatDuration(number)],
    calloutBps: ["No-result fee", `${number / 100} %`],
    bond: ["Bond per provider", amount],
    priceCeiling: ["Maximum price per provider", amount],
  };
  return fields[figure].join(": ");
}
