// A link's rules, as its readers see them before there is a result.
import { describeChoices, quote } from "../programs/tables/describe-choices.ts";
import { toChoices } from "../programs/tables/write-record.ts";
import type { LinkAnnouncement } from "../verify/parse/announcement.ts";
import type { CertificateFact } from "../verify/verdict/describe-job.ts";
import { tableWording } from "../verify/wording/tables.ts";

/** The settings that a link fixes, including those that keep their default. */
export function listAnnouncedSettings({
  program,
  settings,
}: LinkAnnouncement): readonly { readonly name: string; readonly value: string; readonly isDefault: boolean }[] {
  return program.options
    .filter(({ comesLater }) => comesLater === undefined)
    .map(({ name, otherwise = "" }) => ({ name, value: settings[name] ?? otherwise, isDefault: !settings[name] }));
}

/** How a link says that its table is read. The texts quote the organizer, so show them as text. */
export function listTableRules(announcement: LinkAnnouncement): readonly CertificateFact<string>[] {
  const { tablePicked: _private, ...texts } = describeChoices(toChoices(announcement, []));
  const skipped = Object.entries(announcement.mapping?.where ?? {})
    .filter(([, { skip = [] }]) => skip.length > 0)
    .map(([column, { skip = [] }]) => `${quote(column)} = ${skip.map(quote).join(", ")}`);

  const ids = ["tableColumns", "tableIgnored", "tableFilter", "tableOptions"] as const;
  return [
    ...ids.map((id) => ({ id, label: tableWording.facts[id], text: texts[id] })),
    { id: "tableSkipped", label: tableWording.facts.tableSkipped, text: skipped.join("; ") },
  ].filter(({ text }) => text !== "");
}
