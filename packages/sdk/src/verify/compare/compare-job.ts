// Step 3, first half: everything that a job's own files decide. It also runs before a link's job is paid for.
import type { Package } from "@quorate/core";
import { hasOrigins, needsTokenHistory } from "../../chain/origins/variables.ts";
import type { IdentifiedJob } from "../../programs/rules/coverage.ts";
import type { TableChoices } from "../../programs/tables/record.ts";
import { toChoices } from "../../programs/tables/write-record.ts";
import { type Caveat, type Failure, incomparable, isFailure, refused } from "../findings.ts";
import type { CertificateAccepts } from "../parse/accepts.ts";
import type { ShownJob } from "../parse/parse-job.ts";
import { explainDifference, getRequiredRules, type RequiredLink } from "./link.ts";
import { compareColumns, listUnhashedWeights } from "./optional-columns.ts";
import { compareOriginClaims, type OriginClaims, type UncheckedOrigins } from "./origin-claims.ts";
import { findUnmetRequirement, listProgramCaveats } from "./program.ts";
import { type ComparedRules, compareRules } from "./rules.ts";
import type { ComparedTables } from "./tables.ts";

/** What a reader requires. A link adds its account and its rules. */
export type Requirements = { readonly accepts: CertificateAccepts; readonly link?: RequiredLink | undefined };

/** A job whose files meet the requirements. */
export type ComparedJob = {
  readonly shown: ShownJob;
  /** Whether a link stated the rules, and not the reader. */
  readonly hasLink: boolean;
  readonly rules: ComparedRules;
  readonly tables: ComparedTables;
  /** Undefined if the job claims no origin, and neither the reader nor the program needs one. */
  readonly origins: OriginClaims | UncheckedOrigins | undefined;
  readonly programCaveats: readonly Caveat[];
  readonly tableCaveats: readonly Caveat[];
};

// It imports the table reader, which pages load on demand.
const loadTables = () => import("./tables.ts");

/** Compares a job's market, account, program, rules and tables with the requirements. */
export async function compareJob(shown: ShownJob, { accepts, link }: Requirements): Promise<ComparedJob | Failure> {
  const { pkg, program, isWhole } = shown;
  const announced = link && { rules: getRequiredRules(link, isWhole), requester: link.announcement.requester };
  const required = { ...accepts, ...announced };
  const linked = link && toChoices(link.announcement, []);

  const rules = findUnmetRequirement(required, shown) ?? (await compareRulesWithTable(required, shown, linked));
  if (isFailure(rules)) return link === undefined ? rules : explainDifference(link, shown, rules);

  const job = isWhole ? rules.job && { ...(pkg as Package), program: rules.job.program } : undefined;
  const tables = await compareReading(job, rules);
  if (isFailure(tables)) return tables;

  const columns = job && link && (await compareColumns(link.announcement, job));
  if (columns?.differing.length && link?.announcement.mapping !== undefined)
    return refused({ code: "linkTable", topics: ["columns"] });

  const doubts = new Set([...tables.doubts, ...(columns?.isInDoubt ? (["tableUnsafe"] as const) : [])]);
  const names = columns?.differing ?? listUnhashedWeights(rules, tables);
  const tableCaveats: Caveat[] = [
    ...[...doubts].map((code) => ({ code })),
    ...tables.tables.flatMap(({ late }) => late),
  ];
  if (names.length > 0) tableCaveats.push({ code: "otherColumns", names });

  const hasOrigin = pkg !== undefined && hasOrigins(pkg.manifest);
  const needsOrigin = accepts.origins !== undefined || needsTokenHistory(program);
  return {
    shown,
    hasLink: link !== undefined,
    rules,
    tables,
    origins: hasOrigin || needsOrigin ? compareOriginClaims(shown, accepts.origins) : undefined,
    programCaveats: [...listProgramCaveats(rules.accepts, shown)],
    tableCaveats,
  };
}

/** A hash can cover a filter that the job keeps private. The reader's table then has its values. */
async function compareRulesWithTable(
  accepts: CertificateAccepts,
  shown: ShownJob,
  linked: TableChoices | undefined,
): Promise<ComparedRules | Failure> {
  const rules = compareRules(accepts, shown, linked);
  if (!isFailure(rules) || rules.code !== "privateFilter" || accepts.table === undefined) return rules;

  const { compareTables, revealFilters } = await loadTables();
  const job = { ...shown.pkg, program: shown.program } as IdentifiedJob;
  const pkg = await revealFilters(job, accepts.table, accepts.encoding);
  const revealed = compareRules(accepts, { ...shown, pkg }, linked);
  if (!isFailure(revealed)) return revealed;

  const tables = await compareTables({ job, published: accepts.table, encoding: accepts.encoding });
  return isFailure(tables) && tables.code === "tableEncoding" ? tables : revealed;
}

/** @param job Undefined unless its program is known, and all of its data is shown. */
async function compareReading(
  job: IdentifiedJob | undefined,
  { accepts: { table: published, encoding }, tableCoverage: coverage }: ComparedRules,
): Promise<ComparedTables | Failure> {
  if (job !== undefined && (job.program.kind === "ready" || published !== undefined))
    return await (await loadTables()).compareTables({ job, published, encoding, coverage });

  return published === undefined ? { tables: [], doubts: [] } : incomparable({ code: "tableHidden" });
}
