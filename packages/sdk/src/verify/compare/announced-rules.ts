// Compares a job with a link's announcement, before payment and for readers alike.
import { canonicalJson, type Package } from "@quorate/core/internal";
import { getSettingName, parseSeedSource, settingsOf } from "@quorate/programs/internal";
import { type Address, getAddress, type Hex, isAddressEqual } from "viem";
import { identifyProgram } from "../../programs/identify/identify-program.ts";
import { hashAnnouncement } from "../../programs/rules/announcement.ts";
import { type IdentifiedJob, listDecidingSettings } from "../../programs/rules/coverage.ts";
import { readChoices } from "../../programs/rules/table-rules.ts";
import { describeChoices, quote } from "../../programs/tables/describe-choices.ts";
import { listSkipHashes, normalizeChoices, type TableChoices } from "../../programs/tables/record.ts";
import { toChoices } from "../../programs/tables/write-record.ts";
import { isDraw, type LinkAnnouncement } from "../parse/announcement.ts";
import type { CertificateFact } from "../verdict/facts.ts";
import { type LinkWording, linkWording } from "../verdict/link-wording.ts";
import { rulesWording } from "../verdict/rules-wording.ts";
import { tableWording } from "../verdict/table-wording.ts";
import { checkRules, type RuleFindings } from "./check-rules.ts";
import { compareColumns } from "./optional-columns.ts";

/** A job, or as much of it as a certificate shows. */
export type ComparedJob = { readonly requester: Address; readonly pkg: Package | undefined; readonly isWhole: boolean };

const TABLE_TOPICS: Readonly<Record<string, keyof LinkWording["tableTopics"]>> = {
  columns: "columns",
  ranking: "columns",
  unique: "columns",
  time: "columns",
  ignore: "columns",
  where: "filters",
  skipHashes: "filters",
  keepLines: "lines",
  skipLines: "lines",
  endsWithTotal: "lines",
};

/** The rules hash that a result needs. One that hides its data can't show how its table was read. */
export function getRequiredRules(announcement: LinkAnnouncement, isWhole: boolean): Hex {
  const { chainId, requester, name, program } = announcement;
  const draw = isDraw(program) ? { chainId, requester, name } : undefined;
  return hashAnnouncement({ ...announcement, draw })[isWhole ? "rules" : "withoutTable"];
}

/**
 * Compares everything but a draw's name, which its job only has once the list is locked.
 *
 * @returns The findings, or a sentence that says which rule differs.
 */
export async function compareRules(
  announcement: LinkAnnouncement,
  { requester, pkg, isWhole }: ComparedJob,
): Promise<RuleFindings | string> {
  const { differs, tableTopics } = linkWording;
  const { chainId, market, program: announced } = announcement;
  if (!isAddressEqual(requester, announcement.requester))
    return differs.account(getAddress(requester), announcement.requester);

  const program = pkg && identifyProgram(pkg, { isPartial: !isWhole });
  if (pkg === undefined || program?.kind !== "ready" || program.sha256 !== announced.sha256)
    return differs.otherProgram(`${announced.title} ${announced.version}`);

  const accepts = { chainId, market, rules: hashAnnouncement(announcement)[isWhole ? "rules" : "withoutTable"] };
  const findings = checkRules({ accepts, pkg, program, isWhole, requester, wording: rulesWording, locale: "en" });
  const job = { ...pkg, program };
  if (typeof findings !== "string") {
    if (!isWhole || announcement.mapping === undefined) return findings;

    const { differing } = await compareColumns(announcement, job);
    return differing.length > 0 ? differs.table(tableTopics.columns) : findings;
  }

  const settings = listDifferingSettings(announcement, job);
  if (settings.length > 0) return differs.settings(settings.join(", "));

  const topics = findings === rulesWording.unmet.rules ? [] : listDifferingTopics(announcement, job);
  return topics.length === 0 ? differs.other : differs.table(topics.map((topic) => tableTopics[topic]).join(", "));
}

/** Whether a draw's job claims the announced name, and a beacon. The check of its seed decides if that's true. */
export function hasAnnouncedName({ name }: LinkAnnouncement, { manifest }: Package): boolean {
  const source = parseSeedSource(settingsOf(manifest.args).from ?? "");
  return source !== undefined && "beacon" in source && "name" in source.id && source.id.name === name;
}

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
    { id: "tableSkipped", label: linkWording.skipped, text: skipped.join("; ") },
  ].filter(({ text }) => text !== "");
}

function listDifferingSettings({ program, settings }: LinkAnnouncement, job: IdentifiedJob): readonly string[] {
  const announced = new Map(listDecidingSettings(program, settings));
  const given = new Map(listDecidingSettings(program, settingsOf(job.program.args)));
  return program.options
    .filter(({ name }) => announced.get(name) !== given.get(name))
    .map(({ name }) => getSettingName(program, name));
}

function listDifferingTopics(
  announcement: LinkAnnouncement,
  job: IdentifiedJob,
): readonly (keyof LinkWording["tableTopics"])[] {
  const spell = (choices: TableChoices): Readonly<Record<string, unknown>> => ({
    ...normalizeChoices(choices),
    skipHashes: listSkipHashes(choices),
  });
  const announced = spell(toChoices(announcement, []));
  const given = spell(readChoices(job).choices);

  const names = Object.keys({ ...announced, ...given });
  const differing = names.filter(
    (name) => canonicalJson(announced[name] ?? null) !== canonicalJson(given[name] ?? null),
  );
  return [...new Set(differing.map((name) => TABLE_TOPICS[name] ?? "options"))];
}
