import type { DatasetDefinition } from "@quorate/proofs";
import { isCurrency } from "@quorate/tables";
import { isEmptyDate, readNumber } from "./cells.ts";
import type { ColumnDoubt, ColumnEvidence } from "./column-evidence.ts";
import { listLabels, listLastDays, toLabel } from "./column-roles.ts";
import type { ImportMapping } from "./mapping.ts";
import { detectPeriod, fitsPeriod, listPeriods } from "./measures.ts";
import { isKnownAs } from "./presets.ts";

/** A column with more distinct cells is neither a status nor a pay period, unless its words say so. */
const MAX_LABELS = 12;
/** Beyond this, it's free text. */
const MAX_TRACKED_LABELS = 100;
/** Words only add doubts, where the shape of the cells raises none. */
const STATUS_HEADING =
  /status|^stat\d$|^(?:is.?)?a[ck]tive?\??$|(?:term|leav|exit).*reason|reason.*leav|austrittsgrund/i;
const FORMER_LABEL =
  /^(?:terminated|left|leaver|former|retired|resigned|dismissed|deceased|ina[ck]tive?|ausgeschieden|ausgetreten)\b/i;
const PERIOD_HEADING = /freq|period|basis|cycle|(?:pay|rate).?type|^per$/i;
/** Initials, or payments a year. */
const PERIOD_CODE = /^(?:[abdhjmqswy]|bw|sm|wk|mo|yr|hr|1|12|24|26|52)$/i;
/** Amounts, dates, IDs and email addresses. */
const NOT_A_LABEL = /\d{3}|\d[-.,/]\d|^\d\d$|@/;
/** Groups whose typical amounts are this far apart may be paid for different periods. */
const PERIOD_RATIO = 7;
/** This many last days that match a column's labels are no coincidence. */
const MIN_LEAVERS = 3;
const STATUS_REASON = "sets some people apart, who may have left";

/** The rows that share a label. */
type Group = {
  readonly text: string;
  readonly line: number;
  current: number;
  ended: number;
  paid: number;
  logSum: number;
};

/** Finds unused columns whose few labels could be a status or a pay period, and labels that a role doesn't cover. */
export function createLabelEvidence(
  mapping: ImportMapping,
  { attributes }: DatasetDefinition,
  isUnused: (column: string) => boolean,
  today: number,
): ColumnEvidence {
  const roles = new Map(
    Object.entries(mapping.columns ?? {}).flatMap(([column, role]) =>
      typeof role === "string" ? [] : [[column, role]],
    ),
  );
  const amounts = mapping.records
    .filter((record) => "attribute" in record)
    .map(({ attribute, value }) => ({
      ...value,
      meant: attributes.filter(({ name }) => name === attribute).flatMap(listPeriods),
    }));
  const hasPeriods = [...roles.values()].some(({ times }) => times !== undefined);
  const hasStatus = [...roles.values()].some(({ former = [] }) => former.length > 0);
  const columns = new Map<string, Map<string, Group>>();
  const dismissed = new Set<string>();
  const all = createGroup("", 1);

  function findPeriodDoubt(column: string, groups: readonly Group[]): ColumnDoubt | undefined {
    const labels = groups.map(({ text }) => text);
    const periods = labels.filter((text) => text !== "").map(detectPeriod);
    const known = periods.filter((period) => period !== undefined);
    // A column that names its own period needs no other: someone may be paid weekly and have a yearly salary.
    const open =
      known.length * 2 < periods.length ? [] : amounts.filter((one) => detectPeriod(one.column) === undefined);

    for (const { meant, times } of open) {
      const odd = groups.find(({ text }) => {
        const period = detectPeriod(text);
        if (period === undefined) return false;
        return meant.length === 0 ? period !== known[0] : !fitsPeriod(period, meant, times);
      });
      if (odd === undefined) continue;

      const why =
        new Set(known).size > 1
          ? "names several pay periods, so no single multiplier fits"
          : "names a pay period that needs another multiplier";
      const isCertain = times === undefined && meant.length > 0 && known.length === periods.length;
      return { kind: "period", column, line: odd.line, why, labels, isCertain };
    }

    const typical = groups.filter(({ paid }) => paid > 0).map(({ logSum, paid }) => Math.exp(logSum / paid));
    if (groups.length > 5 || Math.max(...typical) < PERIOD_RATIO * Math.min(...typical)) return undefined;
    const why = "separates amounts of very different sizes, as pay periods would";
    return { kind: "period", column, line: groups[1]?.line ?? 1, why, labels };
  }

  function findCodeDoubt(column: string, groups: readonly Group[]): ColumnDoubt | undefined {
    const codes = groups.filter(({ text }) => text !== "");
    const isOpen = amounts.some((one) => [undefined, "a pay period"].includes(detectPeriod(one.column)));
    const areCodes = PERIOD_HEADING.test(column) && codes.every(({ text }) => PERIOD_CODE.test(text));
    if (hasPeriods || !isOpen || !areCodes || codes[1] === undefined) return undefined;

    const why = "has codes that could be several pay periods";
    return { kind: "period", column, line: codes[1].line, why, labels: groups.map(({ text }) => text) };
  }

  return {
    see(row, validUntil) {
      const state = validUntil >= today ? "current" : "ended";
      for (const column of [...roles.keys(), ...row.values.keys()]) {
        if (columns.has(column) || dismissed.has(column)) continue;
        // Its cells have been empty so far.
        const groups = new Map(all.current + all.ended === 0 ? [] : [["", { ...all, line: row.line - 1 }]]);
        const isCandidate = isUnused(column) && !isKnownAs(column, ["subject", "name", "first", "last", "document"]);
        if (isCandidate || roles.has(column)) columns.set(column, groups);
        else dismissed.add(column);
      }
      all[state] += 1;
      if (columns.size === 0) return;

      const amount = Number(amounts[0] && readNumber(row, amounts[0].column, mapping.decimal)?.readings[0]);
      for (const [column, groups] of columns) {
        const text = row.values.get(column)?.trim() ?? "";
        const label = toLabel(text);
        const group = groups.get(label) ?? createGroup(text, row.line);
        groups.set(label, group);
        group[state] += 1;
        if (amount > 0) {
          group.paid += 1;
          group.logSum += Math.log(amount);
        }
        if (groups.size > MAX_TRACKED_LABELS && !roles.has(column)) {
          columns.delete(column);
          dismissed.add(column);
        }
      }
    },
    doubts() {
      const found = [...columns].map(([column, groups]) => ({ column, groups: [...groups.values()] }));
      const labeled = found.filter(({ column, groups }) => roles.has(column) || areLabels(groups));
      const hasLastDays = listLastDays(mapping).length > 0;
      const isStatusKnown = hasStatus || (hasLastDays && labeled.some(({ groups }) => matchesLastDays(groups)));

      return found.flatMap(({ column, groups }): ColumnDoubt | [] => {
        const role = roles.get(column);
        if (role === undefined) {
          const worded = findFormerLabel(column, groups) ?? findCodeDoubt(column, groups);
          if (worded !== undefined) return worded;
          if (!areLabels(groups) && !areStatusCodes(column, groups)) return [];

          const period = hasPeriods ? undefined : findPeriodDoubt(column, groups);
          const isUnrelated = hasLastDays && cutsAcrossLeavers(groups);
          const couldBeStatus = !isUnrelated && (!isStatusKnown || matchesLastDays(groups));
          return period ?? (couldBeStatus ? findStatusDoubt(column, groups) : undefined) ?? [];
        }

        const covered = listLabels(role);
        const unknown = groups.filter(({ text }) => !covered.includes(toLabel(text)));
        if (unknown[0] === undefined) return [];
        const kind = role.times === undefined ? "status" : "period";
        const labels = unknown.map(({ text }) => text);
        return { kind, column, line: unknown[0].line, why: "has a value that the mapping doesn't list", labels };
      });
    },
  };
}

function createGroup(text: string, line: number): Group {
  return { text, line, current: 0, ended: 0, paid: 0, logSum: 0 };
}

/** Finds a label that says that someone with a current record has left. */
function findFormerLabel(column: string, groups: readonly Group[]): ColumnDoubt | undefined {
  const former = groups.find(({ text, current }) => current > 0 && FORMER_LABEL.test(text));
  const labels = groups.map(({ text }) => text);
  return former && { kind: "status", column, line: former.line, why: STATUS_REASON, labels };
}

/** Under a status's heading, numbers and long lists are labels too. Dates aren't. */
function areStatusCodes(column: string, groups: readonly Group[]): boolean {
  return STATUS_HEADING.test(column) && !groups.some(({ text }) => /\d{4}|\d[-./]\w+[-./]\d/.test(text));
}

function areLabels(groups: readonly Group[]): boolean {
  if (groups.length > MAX_LABELS) return false;

  const texts = groups.map(({ text }) => text).filter((text) => text !== "" && !isEmptyDate(text));
  // Flags and status codes start at 0 or 1.
  const areCounts = texts.every((text) => /^[2-9]$/.test(text));
  return (
    !areCounts && !texts.every(isCurrency) && !texts.every((text) => NOT_A_LABEL.test(text) || /^[-–0]$/.test(text))
  );
}

/** Whether the labels tell exactly the people with a past last day from the others. */
function matchesLastDays(groups: readonly Group[]): boolean {
  const isClean = groups.every(({ text, current, ended }) => text !== "" && (current === 0 || ended === 0));
  return isClean && groups.some(({ ended }) => ended >= MIN_LEAVERS);
}

/** Whether people have left from every group at a similar rate, so that the labels aren't about leaving. */
function cutsAcrossLeavers(groups: readonly Group[]): boolean {
  const rates = groups.map(({ current, ended }) => ended / (current + ended));
  return groups.every(({ ended }) => ended >= MIN_LEAVERS) && Math.max(...rates) < 3 * Math.min(...rates);
}

/** A status puts nearly everybody in one or two groups, while departments and job titles spread people out. */
function findStatusDoubt(column: string, groups: readonly Group[]): ColumnDoubt | undefined {
  const current = groups.filter((group) => group.current > 0).sort((a, b) => b.current - a.current);
  const [first, second] = current;
  if (first === undefined || second === undefined) return undefined;
  if (current.every(({ text }) => detectPeriod(text) !== undefined)) return undefined;

  const total = current.reduce((sum, group) => sum + group.current, 0);
  const isConcentrated = first.current > total / 2 || first.current + second.current > total * 0.8;
  // A few rows have no shape to go by.
  if (!isConcentrated && !STATUS_HEADING.test(column)) return undefined;

  const labels = groups.map(({ text }) => text);
  return { kind: "status", column, line: second.line, why: STATUS_REASON, labels };
}
