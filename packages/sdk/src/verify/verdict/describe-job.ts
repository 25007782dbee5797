import { type Package, type Request, visibleText } from "@quorate/core/internal";
import { getSettingName, programOfHash } from "@quorate/programs/internal";
import { getAddress } from "viem";
import { listOwnVariables } from "../../chain/origins/variables.ts";
import type { IdentifiedProgram } from "../../programs/identify/identify-program.ts";
import { listRules } from "../../programs/rules/coverage.ts";
import { formatEngine } from "../../programs/rules/engines.ts";
import type { ComparedJob } from "../compare/compare-job.ts";
import type { CertificateWording, JobFact } from "../wording/wording.ts";

/** One line about the job. `text` can quote the certificate, so show it as text. */
export type CertificateFact<Id extends string = JobFact> = {
  readonly id: Id;
  readonly label: string;
  readonly text: string;
};

/** Lists what ran, with which inputs, and for whom. */
export function listFacts(
  request: Request,
  pkg: Package | undefined,
  program: IdentifiedProgram,
  wording: CertificateWording,
): readonly CertificateFact[] {
  const { args = [], stdin = "", tasks = [] } = pkg?.manifest ?? {};
  // A ready program's only variables hold the note about its table, which has its own facts.
  const variables = program.kind === "ready" ? [] : listOwnVariables(pkg?.manifest);
  const texts: Readonly<Record<JobFact, string>> = {
    program: describeProgram(program, wording),
    settings: quoteAll("args" in program ? listArguments(program) : args),
    environment: quoteAll(variables.map(([name, value]) => `${name}=${value}`)),
    stdin,
    tasks: tasks.length === 0 ? "" : String(tasks.length),
    files: [...(pkg?.files.keys() ?? [])].join(", "),
    requester: getAddress(request.requester),
  };
  return (Object.keys(texts) as (keyof typeof texts)[])
    .filter((id) => texts[id] !== "")
    .map((id) => ({ id, label: wording.facts[id], text: texts[id] }));
}

/** A sentence for each requirement that a job meets. */
export function listMet(compared: ComparedJob, { met }: CertificateWording): readonly string[] {
  const { accepts } = compared.rules;
  const [whole, partial] = compared.hasLink ? [met.link, met.partOfLink] : [met.rules, met.partOfRules];
  const rules = isTableSettled(compared) ? whole : partial;

  return [
    accepts.rules === undefined ? [] : rules,
    (accepts.settings ?? accepts.args) === undefined ? [] : met.settings,
    accepts.engine === undefined ? [] : met.engine,
    accepts.table === undefined ? [] : met.table,
  ].flat();
}

/** The engine, the limits that are rules, and the rules hash. */
export function listRuleFacts(
  compared: ComparedJob,
  { facts }: CertificateWording,
): readonly CertificateFact<string>[] {
  const { rules, tables } = compared;
  const { job, accepts, isReadingHidden } = rules;
  if (job === undefined) return [];

  const coversAll = isTableSettled(compared);
  const hash = (coversAll ? accepts.rules : undefined) ?? rules.hash ?? "";
  const leavesRowsOut = tables.doubts.some((doubt) => doubt === "tableRows" || doubt === "privateFilter");
  const isWhole = !isReadingHidden && !leavesRowsOut && (coversAll || hash !== accepts.rules);

  const label = hash === (accepts.rules ?? hash) ? facts.rules : facts.fullerRules;

  const limits = listRules(job).flatMap(({ part, topic, value }) => (topic === "limits" ? `${part}=${value}` : []));
  return [
    { id: "engine", label: facts.engine, text: formatEngine(job.manifest.engine) },
    { id: "limits", label: facts.limits, text: limits.join(" ") },
    { id: "rules", label: isWhole ? label : facts.partOfRules, text: hash },
  ].filter(({ text }) => text !== "");
}

/** Whether a required hash leaves nothing open about a job's table. */
function isTableSettled({ rules, tables }: ComparedJob): boolean {
  const hasCaveat = tables.doubts.length > 0 || tables.tables.some(({ late }) => late.length > 0);
  return !rules.isReadingHidden && rules.tableCoverage?.isComplete !== false && !hasCaveat;
}

function describeProgram(program: IdentifiedProgram, { programs, readyProgram }: CertificateWording): string {
  switch (program.kind) {
    case "ready":
      return `${readyProgram(program)}, SHA-256 ${program.sha256}`;
    case "custom":
      return `${programs.custom(program.language, program.file)}, SHA-256 ${program.sha256}`;
    default:
      return programs[program.kind];
  }
}

/** A ready program's settings have the names that people type, such as `winners` for `seats`. */
function listArguments(program: Extract<IdentifiedProgram, { args: unknown }>): readonly string[] {
  const ready = program.kind === "ready" ? programOfHash(program.sha256) : undefined;
  if (ready === undefined) return program.args;

  return program.args.map((argument) => argument.replace(/^[^=]+(?==)/, (name) => getSettingName(ready, name)));
}

/** On one line, and quoted so that one value can't pass for two, or for a line of the verdict. */
function quoteAll(values: readonly string[]): string {
  return values.map((value) => (/^[\w=.,:/@+-]+$/.test(value) ? value : visibleText(JSON.stringify(value)))).join(" ");
}
