import type { StateSummary } from "@quorate/domain/internal";
import { NO_LAST_DAY } from "./mapping.ts";

type Withheld = StateSummary["datasets"][number]["withheld"];

const MAX_LISTED = 20;

/** Says what a dataset's imports no longer confirm, and what to do. */
export function describeUnconfirmed({
  name,
  unconfirmed,
  sources,
}: StateSummary["datasets"][number]): readonly string[] {
  const { expiring, expired, expiresAt, ending } = unconfirmed;
  const files = sources.length === 0 ? "a current export of everyone" : "the current file of each late source";
  const lines: string[] = [];
  if (expiresAt !== undefined)
    lines.push(
      `Records in ${name} that expire soon: ${expiring}. ` +
        `Import ${files} before ${new Date(expiresAt * 1_000).toISOString()}.`,
    );
  if (expired > 0) lines.push(`Expired records in ${name}, which give no answers: ${expired}. Import ${files}.`);
  if (ending !== undefined)
    lines.push(
      `Records in ${name} that their mapping ends on ${formatDay(ending.at)}: ${ending.records}. They give no answers ` +
        `after that day. Change the mapping's "validUntil", and import again. Where records expire, ${NO_LAST_DAY} will do.`,
    );
  return lines;
}

/** Lists a dataset's sources with their last imports, and the people whose jobs give no answers. */
export function describeSources(
  { sources, defaultSource, unsourced = 0, withheld }: StateSummary["datasets"][number],
  maxAgeS: number = Number.POSITIVE_INFINITY,
): readonly string[] {
  const titled = [
    ...defaultSource.map((part) => ({ ...part, title: `Default source (${part.attributes.join(", ")})` })),
    ...sources.map((source) => ({ ...source, title: `Source ${source.name}` })),
  ];
  const lines = titled.map(({ title, asOf, importedAt, jobs, heldBack }) => {
    const isExpired = jobs > 0 && Date.now() / 1_000 > asOf + maxAgeS;
    const remarks = `${heldBack > 0 ? `, ${heldBack} held back` : ""}${isExpired ? ", expired" : ""}`;
    return `${title}: ${jobs} ${jobs === 1 ? "job" : "jobs"} as of ${formatDay(asOf)}, imported on ${formatDay(importedAt)}${remarks}`;
  });
  if (unsourced > 0) lines.push(`People left in the default source: ${unsourced}`);
  return [...lines, ...describeWithheld(withheld)];
}

/** One paragraph for each reason. */
export function describeWithheld(withheld: Withheld): readonly string[] {
  return Array.from(
    Map.groupBy(withheld, ({ advice }) => advice),
    ([advice, people]) => {
      const listed = people.slice(0, MAX_LISTED).map(({ references }) => references.join(" + "));
      const more = people.length > MAX_LISTED ? ", and more that --json lists" : "";
      return `No answers for ${listed.join(", ")}${more}. ${advice}`;
    },
  );
}

function formatDay(seconds: number): string {
  return new Date(seconds * 1_000).toISOString().slice(0, 10);
}
