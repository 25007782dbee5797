// Stops a file that's implausible as a whole: cut short, unreadable, or another employer's. Times are in Unix seconds.
import { FatalError, oneLine } from "@quorate/core/internal";
import type { DatasetDefinition } from "@quorate/proofs/internal";
import type { InvalidRow, MappedRow } from "../import/mapper.ts";
import { listFirst } from "../import/notes.ts";
import { MAX_PROBLEMS } from "../import/read.ts";
import { type Import, ImportError } from "../import/report.ts";
import { toWords } from "../import/vocabulary.ts";
import { toRecordData } from "../storage/records.ts";
import { type Job, listValuesAt } from "./career.ts";
import { invalid } from "./file.ts";

/** What a file's rows suggest about whose it is. */
export type Evidence = {
  /** By named source, how many of this file's people seem to be that source's. */
  readonly twins: Map<string, number>;
  /** How many of its numbers have a current job, and how many of those have another person's ID details. */
  known: number;
  mismatched: number;
  /** For each known number whose pay changes, the factor between the old and the new amount. */
  readonly factors: number[];
};

/** A file may affect this share of people, or a few. */
const USUAL = { share: 0.1, few: 5 } as const;

/** No raise or cut changes most people's pay by more. Without ID details, pay alone tells two staffs apart. */
const MAX_FACTOR = { usual: 2, withoutIdentity: 1.25 } as const;

/** Other amounts, such as a balance, may change by any factor. */
const PAY = /income|salar|wage|earning|\bpay\b|compensation|einkommen|gehalt|lohn|entgelt|verdienst/;

/**
 * Many unreadable rows are the file's fault, such as an ambiguous decimal mark.
 *
 * @throws ImportError
 */
export function requireFewInvalid(rows: readonly (MappedRow | InvalidRow)[]): void {
  const unreadable = rows.filter((row) => "problems" in row);
  const others = rows.length - unreadable.length;
  if (unreadable.length === 0 || (others > 0 && isUsualShare(unreadable.length, others))) return;

  const problems = unreadable.flatMap((row) => row.problems).sort((a, b) => a.line - b.line);
  throw new ImportError(problems.slice(0, MAX_PROBLEMS), problems.length);
}

/**
 * Guards against a truncated file.
 *
 * @throws FatalError `IMPORT_ENDS_MANY`
 */
export function requireFewEnding(
  { allowEnding = 0, sourceName }: Pick<Import, "allowEnding" | "sourceName">,
  references: readonly string[],
  staying: number,
): void {
  const { length: ending } = references;
  if ((ending <= staying && isUsualShare(ending, staying)) || ending <= allowEnding) return;

  throw new FatalError(
    "IMPORT_ENDS_MANY",
    "Nothing was imported, because that would end unusually many records. " +
      `${ending} ${ending === 1 ? "person has" : "people have"} no row or no value in this file: ${oneLine(listFirst(references))}. ` +
      `If it's another employer's, import it with --source and ${sourceName === undefined ? "their" : "that"} name. ` +
      "If it covers only some people, repeat with --lists changes. Otherwise check that the export is complete, " +
      `and if they have left, repeat with --allow-ending ${ending}.`,
    { docsPath: "operate/import.md#leavers", details: { ending } },
  );
}

/**
 * Under the wrong source, a file would replace other people's pay, or give each of its own people two jobs.
 *
 * @param numbers Those that the file lists.
 * @param ending The current numbers that it omits.
 * @throws FatalError `IMPORT_INVALID`
 */
export function requireOwnFile(
  input: Import,
  { twins, known, mismatched, factors }: Evidence,
  numbers: number,
  ending: number,
): void {
  const { sourceName, mapping, allowEnding = 0, isNew } = input;

  const twin = [...twins].find(([, count]) => count > (sourceName === undefined ? 0 : 1) && count * 2 > numbers)?.[0];
  if (twin !== undefined && isNew !== true)
    throw invalid(
      sourceName === undefined
        ? `Most of this file's people have a job in the source ${twin}, and would get no answers. Name this file's source with --source`
        : `Most of this file's people are new to ${sourceName}, but have the same numbers in ${twin}. Their pay would ` +
            `count twice. Import it with --source ${twin}, or add --new if these are second jobs`,
    );

  const isByPayAlone = mapping.papers === undefined && Math.max(known + ending, numbers) > USUAL.few;
  const jumps = factors.filter((factor) => factor > MAX_FACTOR[isByPayAlone ? "withoutIdentity" : "usual"]).length;
  const foreign = mismatched + jumps + ending;
  const isMostlyNew = numbers - known > Math.max(known, USUAL.few);
  // One row with other ID details is a mistake, which only holds that row back.
  const isSuspect = (jumps > 0 || mismatched > 1) && (foreign * 2 > known + ending || isMostlyNew);
  if (!isSuspect || foreign <= allowEnding) return;

  throw invalid(
    `This file looks like another employer's: ${foreign} of the ${known + ending} numbers on file would ${ending > 0 ? "end, or " : ""}get ` +
      `${jumps > mismatched ? "very different pay" : "other people's ID details"}. If it is, import it with --source ` +
      `and that employer's name. If it's right as it is, repeat with --allow-ending ${foreign}`,
  );
}

/** The factor by which a listing raises or cuts a job's pay at a time. Undefined unless there's pay before and after. */
export function getPayFactor(definition: DatasetDefinition, before: Job, after: Job, time: number): number | undefined {
  const [old, listed] = [before, after].map((job) => listValuesAt(job, time));
  const [body] = listed ?? [];
  if (body === undefined || old?.length === 0) return undefined;

  const amounts = [old, listed].map((bodies = []) => bodies.reduce((sum, { values }) => sum + Number(values[0]), 0));
  const [low, high] = [Math.min(...amounts), Math.max(...amounts)];
  if (low === high || low === 0 || old?.some(({ sumParts }) => sumParts !== undefined)) return undefined;

  const record = toRecordData(definition, body);
  const isPay = record.kind === "attribute" && PAY.test(toWords(record.attribute.name));
  return isPay ? high / low : undefined;
}

function isUsualShare(affected: number, others: number): boolean {
  return affected <= Math.max(USUAL.few, (affected + others) * USUAL.share);
}
