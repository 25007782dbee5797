import { readDataNote } from "@quorate/core/internal";
import { getSettingName, parseSeedSource, settingsOf } from "@quorate/programs/internal";
import type { Hex } from "viem";
import { findExtendedVersion } from "../../programs/previous-version.ts";
import { getReadyProgram, type IdentifiedJob, listDecidingSettings, listRules } from "../../programs/rules/coverage.ts";
import { listRunnableData } from "../../programs/rules/data-as-code.ts";
import { isCurrentEngine } from "../../programs/rules/engines.ts";
import {
  type AnnouncedDraw,
  addTableRules,
  differsOnlyInTable,
  getRuleParts,
  hashRuleParts,
} from "../../programs/rules/hash-rules.ts";
import { findTableCoverage, readChoices, type TableCoverage } from "../../programs/rules/table-rules.ts";
import type { TableChoices } from "../../programs/tables/record.ts";
import { type Caveat, type Failure, incomparable, refused } from "../findings.ts";
import type { CertificateAccepts } from "../parse/accepts.ts";
import type { ShownJob } from "../parse/parse-job.ts";
import { findUnmetRule } from "./settings.ts";

/** A job that has the rules that the reader requires. */
export type ComparedRules = {
  /** The reader's requirements, with the program, account and draw that their rules hash stands for. */
  readonly accepts: CertificateAccepts;
  /** Undefined if the program is hidden or unidentified. */
  readonly job?: IdentifiedJob;
  /** The job's own rules hash, unless it hides files that this would cover. */
  readonly hash?: Hex | undefined;
  /** The job says how its table was read, and the certificate hides that with the data. */
  readonly isReadingHidden?: boolean;
  readonly tableCoverage?: TableCoverage | undefined;
};

/**
 * Compares a job's rules with what a reader requires.
 *
 * @param linked How the link that stands for `accepts.rules` reads its table.
 */
export function compareRules(
  accepts: CertificateAccepts,
  shown: ShownJob,
  linked?: TableChoices,
): ComparedRules | Failure {
  const { pkg, program, isWhole } = shown;

  // The verdict already says that such a program could have printed anything.
  if (pkg === undefined || program.kind === "hidden" || program.kind === "unidentified") {
    if ((accepts.rules ?? accepts.settings ?? accepts.args ?? accepts.engine) === undefined) return { accepts };
    return (pkg === undefined ? incomparable : refused)({ code: "rulesUnprovable" });
  }

  const job = { ...pkg, program };
  const unmet = findUnmetRule(accepts, job);
  if (unmet !== undefined) return unmet;

  const wanted = accepts.rules?.toLowerCase().replace(/^(0x)?/, "0x");
  const isHashable = isWhole || program.kind === "ready";
  if (wanted !== undefined && !isHashable) return incomparable({ code: "rulesHiddenFiles" });

  // A link runs with its own version. A hash doesn't show its version, so its job may have run after an upgrade.
  const extended = linked === undefined ? findExtendedVersion(program.sha256) : undefined;
  const { base, announced } = findBaseHash(job, findAnnouncedDraw(shown), extended?.sha256, wanted);
  const hasTable = isWhole && program.kind === "ready";
  const choices = hasTable ? readChoices(job).choices : {};
  const isReadingHidden = !isWhole && readDataNote(job) !== undefined;
  const found = { job, hash: isHashable ? addTableRules(base, choices) : undefined, isReadingHidden };
  if (wanted === undefined) return { ...found, accepts };

  const tableCoverage = hasTable ? findTableCoverage(job, base, wanted, linked) : undefined;
  if (wanted !== base && tableCoverage === undefined) {
    if (!differsOnlyInTable(base, wanted)) return refused({ code: "otherRules" });
    if (isReadingHidden) return incomparable({ code: "tableRulesHidden" });
    return refused({ code: choices.privateFilters === undefined ? "otherTableRules" : "privateFilter" });
  }

  const { requester = announced?.requester, draw = announced?.name } = accepts;
  return { ...found, tableCoverage, accepts: { ...accepts, rules: wanted, program: program.sha256, requester, draw } };
}

/** Of the hashes that a job meets, finds the one that the reader has, apart from its table. Default: the strictest. */
function findBaseHash(
  job: IdentifiedJob,
  draw: AnnouncedDraw | undefined,
  earlierSource: string | undefined,
  wanted: string | undefined,
): { readonly base: Hex; readonly announced: AnnouncedDraw | undefined } {
  const parts = getRuleParts(job);
  const own = { base: hashRuleParts(job.program.sha256, parts, draw), announced: draw };
  const all = [job.program.sha256, ...(earlierSource === undefined ? [] : [earlierSource])].flatMap((source) =>
    [undefined, draw].map((announced) => ({ base: hashRuleParts(source, parts, announced), announced })),
  );
  return all.find(({ base }) => differsOnlyInTable(base, wanted)) ?? own;
}

/** The draw that a job claims to be. The check of its seed decides whether it is. */
function findAnnouncedDraw({ program, chainId, requester }: ShownJob): AnnouncedDraw | undefined {
  const source = program.kind === "ready" ? parseSeedSource(settingsOf(program.args).from ?? "") : undefined;
  return source !== undefined && "name" in source.id ? { chainId, requester, name: source.id.name } : undefined;
}

/**
 * The requester's choices that the reader didn't require.
 *
 * @param isLocked It's a verified draw, whose settings were committed before anyone knew the seed.
 */
export function* listRuleCaveats({ accepts, job }: ComparedRules, isLocked: boolean): Generator<Caveat> {
  if (job === undefined) return;

  const open = new Set(accepts.rules === undefined ? listRules(job).map(({ topic }) => topic) : []);
  if ((accepts.settings ?? accepts.args) !== undefined || isLocked) open.delete("settings");

  const hasOpenEngine = open.delete("engine") && accepts.engine === undefined;
  if (hasOpenEngine && !isCurrentEngine(job.manifest.engine)) yield { code: "otherEngine" };

  // Otherwise, the verdict already says that the requester chose the program and all of its inputs.
  if (job.program.kind !== "ready" && accepts.program === undefined) return;

  if (open.size > 0) yield { code: "rulesUnconfirmed", topics: [...open], settings: listSettings(job) };

  const files = listRunnableData(job);
  if (files.length > 0) yield { code: "dataAsCode", files };
  if (accepts.rules !== undefined && accepts.requester === undefined) yield { code: "anyAccount" };
}

/** Only numbers are quoted, because the requester could phrase other values to look like a verdict. */
function listSettings(job: IdentifiedJob): readonly string[] | undefined {
  if (job.program.kind !== "ready") return undefined;

  const ready = getReadyProgram(job);
  return listDecidingSettings(ready, settingsOf(job.program.args)).map(([name, value]) => {
    const shown = getSettingName(ready, name);
    return /^[\d.,]{1,30}$/.test(value) ? `${shown}=${value}` : shown;
  });
}
