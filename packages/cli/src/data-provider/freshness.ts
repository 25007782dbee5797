import type { StateSummary } from "@quorate/domain";

/** Says what a dataset's imports no longer confirm, and what to do. */
export function describeUnconfirmed({ name, unconfirmed }: StateSummary["datasets"][number]): readonly string[] {
  // A server of an earlier release may still be running.
  if (unconfirmed === undefined) return [];

  const { missing, expiring, expired, expiresAt } = unconfirmed;
  const lines: string[] = [];
  if (missing > 0)
    lines.push(
      `People in ${name} who still get answers, although the last import lacked them: ${missing}. ` +
        "Import once with --lists everyone to end their records, or with --lists changes to keep them.",
    );
  if (expiresAt !== undefined)
    lines.push(
      `Records in ${name} that expire soon: ${expiring}. ` +
        `Import a current export of everyone before ${new Date(expiresAt * 1_000).toISOString()}.`,
    );
  if (expired > 0)
    lines.push(
      `Expired records in ${name}, which give no answers: ${expired}. Import a current export with --lists everyone.`,
    );
  return lines;
}
