import type { ResolvedJobOptions } from "@quorate/sdk/internal/jobs";
import type { TermsChange } from "@quorate/sdk/internal/steps";
import { formatAmount, formatBytes, formatDuration, formatPercent, type Unit } from "../../../lib/format.ts";
import type { TermsContext } from "./read-terms.ts";

/** What may keep providers from making an offer, although the contract would accept the terms. */
export function listWarnings(options: ResolvedJobOptions, context: TermsContext): readonly string[] {
  const { commitWindow, priceCeiling, seats } = options;
  const { wallTimeMs } = context;
  const asking = context.quoted ?? context.asking;
  const warnings: string[] = [];
  if (wallTimeMs * 2 > commitWindow * 1000) {
    const [limit, window] = [wallTimeMs / 1000, commitWindow].map(formatDuration);
    warnings.push(
      `The program may run for ${limit}, over half of the ${window} that providers get, so they wouldn't offer.`,
    );
  }
  const [lowest] = asking;
  const affordable = asking.filter((price) => price <= priceCeiling).length;
  if (lowest !== undefined && affordable < Math.min(seats, asking.length)) {
    warnings.push(
      affordable === 0
        ? `No provider online charges that little. Prices start at ${formatAmount(lowest, context)}.`
        : `Only ${affordable} of ${asking.length} providers are within your maximum price, and you need ${seats}.`,
    );
  }
  return warnings;
}

/** A change that a provider needs, by the name of the field that sets it. */
export function describeNeed({ figure, to }: TermsChange, unit: Unit): string {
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
    calloutBps: ["No-result fee", formatPercent(number / 10_000)],
    bond: ["Bond per provider", amount],
    priceCeiling: ["Maximum price per provider", amount],
  };
  return fields[figure].join(": ");
}
