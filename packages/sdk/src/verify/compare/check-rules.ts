import { type Package, readDataNote } from "@quorate/core/internal";
import { getSettingName, parseSeedSource, settingsOf } from "@quorate/programs/internal";
import type { Address } from "viem";
import type { IdentifiedProgram } from "../../programs/identify/identify-program.ts";
import {
  getReadyProgram,
  type IdentifiedJob,
  listDecidingSettings,
  listRules,
  type RuleTopic,
} from "../../programs/rules/coverage.ts";
import { listRunnableData } from "../../programs/rules/data-as-code.ts";
import { formatEngine, isCurrentEngine } from "../../programs/rules/engines.ts";
import {
  type AnnouncedDraw,
  addTableRules,
  differsOnlyInTable,
  getRulesHash,
} from "../../programs/rules/hash-rules.ts";
import { findTableCoverage, readChoices, type TableCoverage } from "../../programs/rules/table-rules.ts";
import type { CertificateAccepts } from "../parse/accepts.ts";
import { isSurelyAfter } from "../parse/not-before.ts";
import type { CaveatWords } from "../verdict/caveat-words.ts";
import type { CertificateFact } from "../verdict/facts.ts";
import type { RulesWording } from "../verdict/rules-wording.ts";
import type { VerifiedDraw } from "../verify-draw.ts";
import { findUnmetRule } from "./requirements.ts";

/** A choice of the requester's that the reader didn't require. */
type RuleCaveat = CaveatWords & {
  readonly id: "typedChoice" | "oldVersion" | "otherCode" | "drawAccount";
  readonly reason: string;
};

/** What {@link checkRules} needs. */
export type CheckRulesParameters = {
  readonly accepts: CertificateAccepts;
  readonly pkg: Package | undefined;
  readonly program: IdentifiedProgram;
  /** Whether the certificate shows all of the job's files. */
  readonly isWhole: boolean;
  readonly requester: Address;
  readonly wording: RulesWording;
  readonly locale: string;
};

/** A job that has the rules that the reader requires. */
export type RuleFindings = {
  /** The reader's requirements, with the program and draw that their rules hash stands for. */
  readonly accepts: CertificateAccepts;
  readonly tableCoverage?: TableCoverage | undefined;
  /**
   * A sentence for each requirement that was met, and the job's rules.
   *
   * @param tableCaveats What the check of its tables found, which a hash then doesn't cover.
   */
  describe(tableCaveats: readonly { readonly reason: string }[]): {
    readonly met: readonly string[];
    readonly facts: readonly CertificateFact<string>[];
  };
  listCaveats(draw: VerifiedDraw | undefined): readonly RuleCaveat[];
};

/**
 * Compares a job's rules with what a reader requires.
 *
 * @returns The findings, or why the certificate isn't accepted.
 */
export function checkRules(parameters: CheckRulesParameters): RuleFindings | string {
  const { accepts, pkg, program, isWhole, requester } = parameters;
  const { wording } = parameters;
  const given = { rules: accepts.rules, settings: accepts.settings ?? accepts.args, engine: accepts.engine };
  const required = (["rules", "settings", "engine"] as const).filter((name) => given[name]);

  // The verdict already says that such a program could have printed anything.
  if (pkg === undefined || program.kind === "hidden" || program.kind === "unidentified") {
    if (required.length > 0) return wording.unmet.unknown;
    return { accepts, describe: () => ({ met: [], facts: [] }), listCaveats: () => [] };
  }

  const job = { ...pkg, program };
  const unmet = findUnmetRule(accepts, job, wording);
  if (unmet !== undefined) return unmet;

  const wanted = accepts.rules?.toLowerCase().replace(/^(0x)?/, "0x");
  if (wanted !== undefined && !isWhole && program.kind !== "ready") return wording.unmet.hiddenFiles;

  const isUnnamed = differsOnlyInTable(getRulesHash(job), wanted);
  const announced = isUnnamed ? undefined : findAnnouncedDraw(job, accepts.chainId, requester);
  const base = getRulesHash(job, announced);
  const hasTable = isWhole && program.kind === "ready";
  const choices = hasTable ? readChoices(job).choices : {};
  const isReadingHidden = !isWhole && readDataNote(job) !== undefined;

  const tableCoverage = hasTable && wanted !== undefined ? findTableCoverage(job, base, wanted) : undefined;
  if (wanted !== undefined && wanted !== base && tableCoverage === undefined) {
    if (!differsOnlyInTable(base, wanted)) return wording.unmet.rules;
    if (isReadingHidden) return wording.table.hidden;
    return choices.privateFilters === undefined ? wording.table.differs : wording.table.privateFilter;
  }

  const describe: RuleFindings["describe"] = (tableCaveats) => {
    const isPartial = isReadingHidden || tableCoverage?.isComplete === false || tableCaveats.length > 0;
    const met = required.map((name) => (name === "rules" && isPartial ? wording.table.partly : wording.met[name]));
    if (wanted !== undefined && (announced ?? accepts.requester) === undefined) met.push(wording.anyAccount);

    const own = isWhole || program.kind === "ready" ? addTableRules(base, choices) : undefined;
    const hash = isPartial ? own : (wanted ?? own);
    const hasUncoveredRows = tableCaveats.some(({ reason }) => reason === "tableRows");
    const isCovered = !isReadingHidden && !hasUncoveredRows && !(isPartial && hash === wanted);
    const labels = isCovered ? wording.facts : { ...wording.facts, rules: wording.table.partialHash };
    return { met, facts: listRuleFacts(job, hash, labels) };
  };

  const implied =
    wanted === undefined ? accepts : { ...accepts, program: program.sha256, draw: accepts.draw ?? announced?.name };
  return {
    accepts: implied,
    tableCoverage,
    describe,
    listCaveats: (draw) => [...listRuleCaveats(job, draw, { ...parameters, accepts: implied })],
  };
}

/** The draw that a job claims to be. The check of its seed decides whether it is. */
function findAnnouncedDraw({ program }: IdentifiedJob, chainId: number, requester: Address): AnnouncedDraw | undefined {
  const source = program.kind === "ready" ? parseSeedSource(settingsOf(program.args).from ?? "") : undefined;
  return source !== undefined && "name" in source.id ? { chainId, requester, name: source.id.name } : undefined;
}

function listRuleFacts(
  job: IdentifiedJob,
  hash: string | undefined,
  labels: RulesWording["facts"],
): CertificateFact<string>[] {
  const limits = listRules(job).flatMap(({ part, topic, value }) => (topic === "limits" ? `${part}=${value}` : []));
  const texts = { engine: formatEngine(job.manifest.engine), limits: limits.join(" "), rules: hash ?? "" };
  return (["engine", "limits", "rules"] as const)
    .map((id) => ({ id, label: labels[id], text: texts[id] }))
    .filter(({ text }) => text !== "");
}

function* listRuleCaveats(
  job: IdentifiedJob,
  draw: VerifiedDraw | undefined,
  { accepts, wording, locale }: CheckRulesParameters,
): Generator<RuleCaveat> {
  const open = new Set(accepts.rules === undefined ? listRules(job).map(({ topic }) => topic) : []);
  // A verified draw's settings were committed before anyone knew the seed.
  if ((accepts.settings ?? accepts.args) !== undefined || draw?.state === "passed") open.delete("settings");
  if (accepts.engine !== undefined || isCurrentEngine(job.manifest.engine)) open.delete("engine");

  if (open.has("engine")) yield { id: "oldVersion", reason: "otherEngine", ...wording.otherEngine };
  open.delete("engine");

  // Otherwise, the verdict already says that the requester chose the program and all of its inputs.
  const isProgramTrusted = job.program.kind === "ready" || accepts.program !== undefined;
  if (isProgramTrusted && open.size > 0) {
    const topics = [...open].map((topic) => describeTopic(job, topic, wording));
    yield {
      id: "typedChoice",
      reason: "rulesUnconfirmed",
      ...wording.unconfirmed(new Intl.ListFormat(locale).format(topics)),
    };
  }

  const runnable = isProgramTrusted ? listRunnableData(job) : [];
  if (runnable.length > 0) yield { id: "otherCode", reason: "dataAsCode", ...wording.dataAsCode(runnable.join(", ")) };

  if (accepts.draw !== undefined && !isSurelyAfter(draw?.committedAt ?? 0, accepts.notBefore))
    yield { id: "drawAccount", reason: "drawDate", ...wording.drawDate };
}

/** Only numbers are quoted, because the requester could phrase other values to look like a verdict. */
function describeTopic(job: IdentifiedJob, topic: RuleTopic, { topics }: RulesWording): string {
  if (topic !== "settings" || job.program.kind !== "ready") return topics[topic];

  const ready = getReadyProgram(job);
  const settings = listDecidingSettings(ready, settingsOf(job.program.args)).map(([name, value]) => {
    const shown = getSettingName(ready, name);
    return /^[\d.,]{1,30}$/.test(value) ? `${shown}=${value}` : shown;
  });
  return `${topics.settings} (${settings.join(", ")})`;
}
