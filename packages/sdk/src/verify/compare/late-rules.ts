// Judges what a job adds to its announcement. It goes by the job's record, which the original table proves.
import { BALLOT_MARKS, normalizeName, splitNames, takesCandidates } from "@quorate/programs/internal";
import { matchHeading, readProgramRows } from "@quorate/tables/internal";
import { listAddedRules, listSpellings } from "../../programs/rules/late-rules.ts";
import { describeNewColumn } from "../../programs/tables/follow-link.ts";
import { countSecondVotes } from "../../programs/tables/left-out.ts";
import type { RecordedTable, TableChoices } from "../../programs/tables/record.ts";
import type { JobTable, RereadTable } from "../../programs/tables/reread.ts";
import { recordTable } from "../../programs/tables/write-record.ts";
import type { Caveat, LateRule } from "../findings.ts";

/** A job's table, what the job says of it, and its original if that's at hand. */
type Claims = { readonly table: JobTable; readonly claimed: RecordedTable; readonly read: RereadTable | undefined };

const isAscii = (text: string): boolean => !/\P{ASCII}/u.test(text);

/** @param announced Undefined if the reader compares the job with no announcement. */
export function* listLateCaveats(claims: Claims, announced: TableChoices | undefined): Generator<Caveat> {
  const rules = announced === undefined ? [] : [...listLateRules(claims, announced)];
  if (rules.length > 0) yield { code: "lateRules", rules };

  const { newColumns = [] } = claims.claimed;
  const columns = newColumns.flatMap(({ column, couldBe }) => (couldBe === undefined ? [] : { column, couldBe }));
  if (columns.length > 0) yield { code: "newColumns", columns };
}

/** Whether the original contradicts a claim that spares the job a caveat, or a number that readers are shown. */
export function hasUntrueClaims({ table, claimed }: Claims, read: RereadTable, verified: RecordedTable): boolean {
  const [isClaimedIdle, isIdle] = [createIdleTest(claimed), createIdleTest(verified)];
  const hidesRule = listRuleTexts(claimed.choices).some((text) => isClaimedIdle(text) && !isIdle(text));
  const hidesColumn = claimed.newColumns?.some(
    ({ column, couldBe }) => couldBe === undefined && describeNewColumn(read.cells, table.program, column).couldBe,
  );

  // A stored job doesn't say that its rows share an ID.
  const hasOtherShare = claimed.sharedId && JSON.stringify(claimed.sharedId) !== JSON.stringify(verified.sharedId);
  return Boolean(hidesRule || hidesColumn || hasOtherShare) || claimed.exemptRows !== verified.exemptRows;
}

function* listLateRules(claims: Claims, announced: TableChoices): Generator<LateRule> {
  const { choices, stale = [] } = claims.claimed;
  const { ranking, unique, encoding } = choices;
  const { spellings, exemptIds } = listAddedRules(choices, announced);
  const isIdle = createIdleTest(claims.claimed);

  if (ranking !== undefined && ranking.layout !== "list" && announced.ranking === undefined)
    yield { code: "direction", layout: ranking.layout };
  if (unique !== undefined && announced.unique === undefined && hasSecondVotes(claims.claimed))
    yield { code: "voters", column: unique };
  for (const spelling of spellings) if (!isIdle(spelling.text)) yield { code: "spelling", ...spelling };
  for (const text of exemptIds) if (!isIdle(text)) yield { code: "exemptId", text };

  if (encoding !== undefined && encoding !== (announced.encoding ?? encoding)) yield { code: "encoding", encoding };

  const isLate = encoding !== undefined && announced.encoding === undefined && !stale.includes("encoding");
  // Only ballots are read leniently, so any other file is UTF-8 if it says so.
  const isProven = !takesCandidates(claims.table.program) && /^utf-?8$/i.test(encoding ?? "");
  if (isLate && !isProven && couldEncodingSteer(claims)) yield { code: "encoding", encoding };
}

/** A text can be both a spelling and an ID. It's only idle if it's listed for each. */
function createIdleTest({ choices, idleRules = [] }: RecordedTable): (text: string) => boolean {
  const countEach = (texts: readonly string[]): ReadonlyMap<string, number> =>
    texts.reduce((counts, text) => counts.set(text, (counts.get(text) ?? 0) + 1), new Map<string, number>());

  const [rules, idle] = [countEach(listRuleTexts(choices)), countEach(idleRules)];
  return (text) => (idle.get(text) ?? 0) >= (rules.get(text) ?? 1);
}

function listRuleTexts(choices: TableChoices): readonly string[] {
  return [...listSpellings(choices).map(({ text }) => text), ...(choices.exemptIds ?? [])];
}

/** Encodings agree on ASCII. So a wrong one can only steer by making an announced text beyond ASCII match nothing. */
function couldEncodingSteer(claims: Claims): boolean {
  const { table, claimed, read } = claims;
  const { program, settings, bytes } = table;
  if (claimed.hasGarbledNames || (read !== undefined && recordTable(read).hasGarbledNames)) return true;

  // If any row counts, a filter's only value has matched.
  const mayDropValue = Object.values(claimed.choices.where ?? {}).some(
    ({ keep }) => !keep.every(isAscii) && (keep.length > 1 || claimed.rows === 0),
  );
  if (mayDropValue && claimed.reasons?.filtered) return true;
  if (takesCandidates(program)) return couldMisreadBallots(claims);

  // Other letters give nobody a better chance in a draw. Other programs compare and group names.
  const hasAsciiData = bytes.every((byte) => byte < 0x80);
  return program.name === "draw" ? !Object.values(settings).every(isAscii) : !hasAsciiData;
}

function couldMisreadBallots({ table, claimed, read }: Claims): boolean {
  const { choices } = claimed;
  const isIdle = createIdleTest(claimed);
  const isUnmatched = (text: string): boolean => !isAscii(text) && isIdle(text);

  const named = new Set(readProgramRows(table.bytes).flat());
  const lacksName = splitNames(table.settings.candidates).some((name) => !isAscii(name) && !named.has(name));
  const lacksSpelling = listSpellings(choices).some(({ text }) => isUnmatched(text));
  // A grid has its names in the headings, which had to be the announced ones.
  const isGrid = choices.ranking !== undefined && choices.ranking.layout !== "list";
  if (named.has(BALLOT_MARKS.other) && ((lacksName && !isGrid) || lacksSpelling)) return true;

  return hasSecondVotes(claimed) && (choices.exemptIds?.some(isUnmatched) === true || mergesIds(choices, read));
}

/** In a wrong encoding, two voters' IDs can differ only in case, or in invisible characters. */
function mergesIds({ unique = "" }: TableChoices, read: RereadTable | undefined): boolean {
  const { columns = [], rows = [] } = read?.cells ?? {};
  const place = columns.indexOf(matchHeading(unique, columns));
  const ids = rows.map(({ cells }) => cells[place] ?? "");

  const escaped = ids.map((id) => id.replace(/\P{ASCII}/gu, (letter) => `{${letter.codePointAt(0)}}`));
  return new Set(ids.map(normalizeName)).size < new Set(escaped.map(normalizeName)).size;
}

function hasSecondVotes(table: RecordedTable): boolean {
  return Object.values(countSecondVotes(table)).some((count) => count > 0);
}
