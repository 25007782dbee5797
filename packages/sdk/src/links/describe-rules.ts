// A link's rules, as its readers see them before there is a result.
import { takesCandidates } from "@quorate/programs/internal";
import { quote } from "../programs/tables/quote.ts";
import { toChoices } from "../programs/tables/write-record.ts";
import type { LinkAnnouncement } from "../verify/parse/announcement.ts";
import type { CertificateFact } from "../verify/verdict/describe-job.ts";
import { describeReading } from "../verify/verdict/describe-reading.ts";
import { type TableFact, tableWording } from "../verify/wording/tables.ts";

/** The settings that a link fixes, including those that keep their default. */
export function listAnnouncedSettings({
  program,
  settings,
}: LinkAnnouncement): readonly { readonly name: string; readonly value: string; readonly isDefault: boolean }[] {
  return program.options
    .filter(({ comesLater }) => comesLater === undefined)
    .map(({ name, otherwise = "" }) => ({ name, value: settings[name] ?? otherwise, isDefault: !settings[name] }));
}

/** How a link reads its table, and settles ties. The texts quote the organizer, so show them as text. */
export function listTableRules(announcement: LinkAnnouncement): readonly CertificateFact<string>[] {
  const isCount = takesCandidates(announcement.program);
  const skipped = Object.entries(announcement.mapping?.where ?? {})
    .filter(([, { skip = [] }]) => skip.length > 0)
    .map(([column, { skip = [] }]) => `${quote(column)} = ${skip.map(quote).join(", ")}`);

  const texts = {
    tableTies: isCount ? tableWording.ties : "",
    ...describeReading(toChoices(announcement, []), { isCount }, tableWording),
    tableSkipped: skipped.join("; "),
  };
  return Object.entries(texts).flatMap(([id, text]) =>
    text ? { id, label: tableWording.facts[id as TableFact], text } : [],
  );
}
