// What a link adds to the check of one of its results.

import { canonicalJson, type Package } from "@quorate/core/internal";
import { getSettingName, parseSeedSource, settingsOf } from "@quorate/programs/internal";
import { getAddress, type Hex, isAddressEqual } from "viem";
import { hashAnnouncement } from "../../programs/rules/announcement.ts";
import { type IdentifiedJob, listDecidingSettings } from "../../programs/rules/coverage.ts";
import { revertToLink } from "../../programs/rules/late-rules.ts";
import { readChoices } from "../../programs/rules/table-rules.ts";
import { listSkipHashes, normalizeChoices, type TableChoices } from "../../programs/tables/record.ts";
import { toChoices } from "../../programs/tables/write-record.ts";
import { type Caveat, type Failure, refused, type TableTopic } from "../findings.ts";
import { isDraw, type LinkAnnouncement } from "../parse/announcement.ts";
import { isSurelyAfter, parseNotBefore } from "../parse/not-before.ts";
import type { ShownJob } from "../parse/parse-job.ts";
import type { LinkResult } from "../read/read-link.ts";
import type { ComparedDraw } from "./draw.ts";

/** The link that a job has to follow. */
export type RequiredLink = {
  readonly announcement: LinkAnnouncement;
  /** All that the chain records under the link. */
  readonly results: readonly LinkResult[];
  /** Which of them the job is. A `planned` draw has no name yet, because its list isn't locked. */
  readonly place: number | "unrecorded" | "planned";
  /** When the reader says that the link was public. The link itself never supplies that. */
  readonly notBefore?: string | number | undefined;
  /** When this device first opened the link, in Unix seconds. */
  readonly seenAt?: number | undefined;
};

/** By when a link had to be public, in Unix seconds, and whether the reader knows that it was. */
export type LinkDeadline = { readonly deadline: number; readonly isSeenInTime: boolean };

const TABLE_TOPICS: Readonly<Record<string, TableTopic>> = {
  columns: "columns",
  ranking: "columns",
  unique: "columns",
  time: "columns",
  ignore: "columns",
  spellings: "spellings",
  exemptIds: "exemptIds",
  where: "filters",
  skipHashes: "filters",
  keepLines: "lines",
  skipLines: "lines",
  endsWithTotal: "lines",
};

/** The rules hash that a link's job needs. One that hides its data can't show how its table was read. */
export function getRequiredRules({ announcement, place }: RequiredLink, isWhole: boolean): Hex {
  const { chainId, requester, name, program } = announcement;
  const draw = isDraw(program) && place !== "planned" ? { chainId, requester, name } : undefined;
  return hashAnnouncement({ ...announcement, draw })[isWhole ? "rules" : "withoutTable"];
}

/** A hash only says that something differs. The announcement has the rules themselves, and so can say what. */
export function explainDifference({ announcement, place }: RequiredLink, shown: ShownJob, failure: Failure): Failure {
  const { requester, pkg, program } = shown;
  const { title, version, sha256 } = announcement.program;
  if (failure.code === "otherMarket") return failure;
  if (!isAddressEqual(requester, announcement.requester))
    return refused({ code: "linkAccount", account: getAddress(requester), organizer: announcement.requester });
  if (pkg === undefined) return { code: "programHidden", state: "incomparable" };
  if (program.kind !== "ready" || program.sha256 !== sha256)
    return refused({ code: "linkProgram", title, version, sha256 });

  const isAboutTable = failure.code === "otherTableRules" || failure.code === "privateFilter";
  if (failure.code !== "otherRules" && !isAboutTable) return failure;

  const job = { ...pkg, program };
  const names = listDifferingSettings(announcement, job);
  if (names.length > 0) return refused({ code: "linkSettings", names });
  if (isDraw(announcement.program) && place !== "planned" && !hasAnnouncedName(announcement, pkg))
    return refused({ code: "linkDrawName" });

  const topics = isAboutTable ? listDifferingTopics(announcement, job) : [];
  return refused(topics.length === 0 ? { code: "linkOther" } : { code: "linkTable", topics });
}

/** Whether a draw's job claims the announced name, and a beacon. The check of its seed decides if that's true. */
export function hasAnnouncedName({ name }: LinkAnnouncement, { manifest }: Package): boolean {
  const source = parseSeedSource(settingsOf(manifest.args).from ?? "");
  return source !== undefined && "beacon" in source && "name" in source.id && source.id.name === name;
}

/** @param deadline When the list was locked, or else when the job ended. */
export function compareDeadline({ seenAt, notBefore }: RequiredLink, deadline: number): LinkDeadline {
  return { deadline, isSeenInTime: isSurelyAfter(deadline, seenAt) || isSurelyAfter(deadline, notBefore) };
}

/** The verdict itself names the account and the deadline, so these replace a certificate's caveats about its draw. */
export function* listLinkCaveats(
  { results, notBefore }: RequiredLink,
  draw: Pick<ComparedDraw, "doubts" | "otherDraws"> | undefined,
  timing: LinkDeadline | undefined,
): Generator<Caveat> {
  const { doubts = [], otherDraws = 0 } = draw ?? {};
  // The verdict answers only these two.
  const open = doubts.filter((doubt) => doubt !== "date" && doubt !== "others");
  if (open.length > 0) yield { code: "draw", doubts: open, otherDraws };
  if (otherDraws > 0 && !timing?.isSeenInTime) yield { code: "otherDraws", count: otherDraws };

  const isSeenLate = timing?.isSeenInTime === false && parseNotBefore(notBefore ?? 0) > timing.deadline;
  if (isSeenLate) yield { code: "seenLate" };
  if (results.some(({ state }) => state !== "found")) yield { code: "unseen" };
}

function listDifferingSettings({ program, settings }: LinkAnnouncement, job: IdentifiedJob): readonly string[] {
  const announced = new Map(listDecidingSettings(program, settings));
  const given = new Map(listDecidingSettings(program, settingsOf(job.program.args)));
  return program.options
    .filter(({ name }) => announced.get(name) !== given.get(name))
    .map(({ name }) => getSettingName(program, name));
}

function listDifferingTopics(announcement: LinkAnnouncement, job: IdentifiedJob): readonly TableTopic[] {
  const spell = (choices: TableChoices): Readonly<Record<string, unknown>> => ({
    ...normalizeChoices(choices),
    skipHashes: listSkipHashes(choices),
  });
  const linked = toChoices(announcement, []);
  const { choices, newColumns } = readChoices(job);
  const announced = spell(linked);
  const encoding = linked.encoding && choices.encoding && linked.encoding;
  const given = spell({ ...revertToLink(linked, newColumns)(choices), encoding });

  const names = Object.keys({ ...announced, ...given });
  const differing = names.filter(
    (name) => canonicalJson(announced[name] ?? null) !== canonicalJson(given[name] ?? null),
  );
  return [...new Set(differing.map((name) => TABLE_TOPICS[name] ?? "options"))];
}
