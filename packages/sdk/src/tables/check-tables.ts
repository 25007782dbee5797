import { equalBytes, visibleText } from "@quorate/core";
import { extraFiles, nativeFormat, settingsOf } from "@quorate/programs";
import { sha256 } from "viem";
import type { CaveatWords } from "../certificates/caveat-words.ts";
import type { CertificateFact } from "../certificates/facts.ts";
import { decodeOrigins } from "../origins/recipe.ts";
import { getReadyProgram, type IdentifiedJob, normalizeSetting } from "../rules/coverage.ts";
import { isPlainReading, type RecordedTable, readTableRecord, type TableChoices } from "./record.ts";
import { inspectData, type JobTable, rereadOriginal } from "./reread.ts";
import type { TableWording } from "./wording.ts";

type Reason = keyof TableWording["caveats"];

/** What a check found out about a job's tables. */
export type TableFindings = {
  readonly met: readonly string[];
  readonly facts: readonly CertificateFact<string>[];
  readonly caveats: readonly (CaveatWords & { readonly id: "typedChoice"; readonly reason: Reason })[];
};

type TableCheck = {
  /** With all of its data. */
  readonly job: IdentifiedJob;
  /** The reader's copy of the main table. */
  readonly published: Uint8Array | undefined;
  /** Whether the reader's rules hash covers every choice about the main table. */
  readonly isReadingRequired: boolean;
  readonly wording: TableWording;
};

type Finding = { readonly reason: Reason | undefined; readonly facts: TableFindings["facts"] };

/**
 * Checks how a job's data came from its tables.
 *
 * @returns The findings, or why the certificate isn't accepted.
 */
export async function checkTables(parameters: TableCheck): Promise<TableFindings | string> {
  const { job, published, wording } = parameters;
  const record = job.program.kind === "ready" ? readTableRecord(job) : { tables: [] };
  if (record === undefined) return wording.unmet.unreadable;

  const tables = listTables(job, record.tables);
  // Custom code and ballots in BLT have no mapping.
  if (published !== undefined && tables.every(isExtra)) {
    const isData = [...job.files].some(([name, bytes]) => name !== job.program.file && equalBytes(bytes, published));
    if (!isData) return wording.unmet.differs;
  }

  const findings: Finding[] = [];
  for (const table of tables) {
    const claimed = record.tables.find(({ file }) => file === table.file);
    const own = isExtra(table) ? { ...parameters, published: undefined, isReadingRequired: false } : parameters;
    const found = await checkTable(table, claimed, own);
    if (typeof found === "string") return found;
    findings.push(found);
  }

  const reasons = new Set(findings.flatMap(({ reason }) => reason ?? []));
  return {
    met: published === undefined ? [] : [wording.met],
    facts: findings.flatMap(({ facts }) => facts),
    caveats: [...reasons].map((reason) => ({ id: "typedChoice", reason, ...wording.caveats[reason] })),
  };
}

/** A recipe chose the columns of data from a chain. An earlier job's result can be any table. */
function listTables(job: IdentifiedJob, claims: readonly RecordedTable[]): readonly JobTable[] {
  if (job.program.kind !== "ready") return [];

  const program = getReadyProgram(job);
  const settings = settingsOf(job.program.args);
  const origins = decodeOrigins(job.manifest);
  const fetched = (typeof origins === "string" ? [] : origins)
    .filter(({ kind, file }) => kind !== "job" && !claims.some((claim) => claim.file === file))
    .map(({ file }) => file);
  return [...job.files]
    .filter(
      ([file, bytes]) => file !== job.program.file && !fetched.includes(file) && !nativeFormat(program, file, bytes),
    )
    .map(([file, bytes]) => ({ file, bytes, program, settings }));
}

function isExtra({ file, program, settings }: JobTable): boolean {
  return extraFiles(program, settings).some((extra) => extra.file === file);
}

async function checkTable(
  table: JobTable,
  claimed: RecordedTable | undefined,
  { published, isReadingRequired, wording }: TableCheck,
): Promise<Finding | string> {
  const isOwnOriginal = claimed?.original === sha256(table.bytes).slice(2);
  const original = published ?? (isOwnOriginal ? table.bytes : undefined);
  const verified = original && (await rereadOriginal(table, original, claimed?.choices));

  // Such a job has the reader's file, and the inspection below says what's wrong with it.
  const isSentAsItIs = claimed === undefined && original !== undefined && equalBytes(original, table.bytes);
  if (original !== undefined && verified === undefined && !isSentAsItIs) {
    if (published === undefined) return wording.unmet.untrue;
    return claimed === undefined ? wording.unmet.unrecorded : wording.unmet.differs;
  }

  const spare = verified === undefined ? await inspectData(table, claimed?.choices) : [];
  const known = verified ?? claimed;
  const choices = known?.choices ?? { ignore: spare ?? [] };

  const getReason = (): Reason | undefined => {
    if (spare === undefined) return "tableUnsafe";

    const countsTotals = !isExtra(table) && normalizeSetting("total-line", table.settings["total-line"]) === "data";
    // The mere claim spares the data its inspection, whatever the settings say.
    const keepsLines = (claimed?.choices.keepLines ?? []).length > 0;
    const isExplained = claimed?.choices.hasNoTotals === true || keepsLines;
    if ((countsTotals || keepsLines) && !(isExplained && isReadingRequired)) return "tableTotals";

    if (isPlainReading(choices) || (isReadingRequired && claimed !== undefined)) return undefined;
    return claimed?.isConfirmed === true ? "tableChosen" : "tableGuessed";
  };

  const remark = claimed !== undefined && known?.original !== claimed.original ? ` ${wording.otherFile}` : "";
  const texts = {
    ...(known && { tableOriginal: wording.original(known.original, verified !== undefined) + remark }),
    ...describeChoices(choices),
    ...(known && { tableRows: wording.rows(known.rows, known.leftOut) }),
  };
  const suffix = isExtra(table) ? ` (${table.file})` : "";
  const facts = Object.entries(texts)
    .filter(([, text]) => text !== "")
    .map(([id, text]) => ({ id, label: wording.facts[id as keyof typeof texts] + suffix, text: visibleText(text) }));
  return { reason: getReason(), facts };
}

/** Names and values are quoted, because the requester could phrase them to look like a verdict. */
function describeChoices(
  choices: TableChoices,
): Record<"tableColumns" | "tableIgnored" | "tableFilter" | "tableOptions", string> {
  const { columns = {}, ranking, unique, where = {}, ignore = [], ...options } = choices;
  const quote = (names: readonly string[]): string => names.map((name) => JSON.stringify(name)).join(", ");
  const roles = [
    ...(ranking === undefined ? [] : [`${quote(ranking.columns)} → ${ranking.layout}`]),
    ...Object.entries(columns).map(([own, name]) => `${quote([name])} → ${/^\w+$/.test(own) ? own : quote([own])}`),
    ...(unique === undefined ? [] : [`${quote([unique])} → unique`]),
  ];

  return {
    tableColumns: roles.join("; "),
    tableIgnored: quote(ignore),
    tableFilter: Object.entries(where)
      .map(([column, { keep }]) => `${quote([column])} = ${quote(keep)}`)
      .join("; "),
    tableOptions: Object.entries(options)
      .flatMap(([name, value]) => (value === undefined ? [] : `${name}=${JSON.stringify(value)}`))
      .join(" "),
  };
}
