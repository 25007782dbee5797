import type { DatasetDefinition } from "@quorate/proofs/internal";
import { isCurrency } from "@quorate/tables/internal";
import { isEmptyDate, readNumber } from "./cells.ts";
import type { ColumnDoubt, ColumnEvidence } from "./column-evidence.ts";
import { listLabels, listLastDays, toLabel } from "./column-roles.ts";
import type { ImportMapping } from "./mapping.ts";
import { detectAmountPeriod, detectPeriod, fitsPeriod, listPeriods, parsePeriod } from "./measures.ts";
import { listFirst } from "./notes.ts";
import { isKnownAs, isLastDay } from "./presets.ts";
import type { Row } from "./row.ts";
import { isDateCell } from "./unused-dates.ts";
import { classifyHeading, isPlaceholder, saysActive, saysEmployed, saysFormer } from "./vocabulary.ts";

/** A column with more distinct cells is neither a status nor a pay period, unless its words say so. */
const MAX_LABELS = 12;
/** Beyond this, it's free text. */
const MAX_TRACKED_LABELS = 100;
/** These may be the status of anything, such as a loan. */
const STATUS_HEADING = /status/i;
const YES = /^(?:y|yes|ja|true|1(?:\.0)?)$/i;
const NO = /^(?:n|no|nein|false|0(?:\.0)?|9999)$/i;
/** Initials, or payments a year. */
const PERIOD_CODE = /^(?:[abdhjmqswy]|bw|sm|wk|mo|yr|hr|1|12|24|26|52)$/i;
/** Amounts, dates, IDs and email addresses. */
const NOT_A_LABEL = /\d{3}|\d[-.,/]\d|^\d\d$|@/;
/** Groups whose typical amounts are this far apart may be paid for different periods. */
const PERIOD_RATIO = 7;
/** This many last days that match a column's labels are no coincidence. */
const MIN_LEAVERS = 3;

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
  const leaving = new Set<string>();
  const lastDays = listLastDays(mapping);
  /** Lines of people who are called active after their last day. */
  const contradictory: number[] = [];

  function findPeriodDoubt(column: string, groups: readonly Group[]): ColumnDoubt | undefined {
    const filled = groups.filter(({ text }) => !isPlaceholder(text));
    const labels = groups.map(({ text }) => text);
    const periods = new Set(filled.map(({ text }) => parsePeriod(text) ?? toLabel(text)));
    // A column that names its own period needs no other: someone may be paid weekly and have a yearly salary.
    const open = amounts.filter((one) => detectAmountPeriod(one.column) === undefined);

    for (const { column: amount, meant, times } of open) {
      const fits = ({ text }: Group): boolean => {
        const period = parsePeriod(text);
        // A number counts the payments in a year. "Salaried" alone says nothing about the period.
        if (period === undefined) return Number(text) === times || (periods.size === 1 && saysEmployed(text));
        return meant.length === 0 ? period === [...periods][0] : fitsPeriod(period, meant, times);
      };
      const odd = filled.find((group) => !fits(group));
      if (odd === undefined) continue;

      const named = filled.map(({ text }) => detectPeriod(text));
      const isUnconverted = times === undefined && meant.length > 0 && detectPeriod(amount) === undefined;
      const isCertain = isUnconverted && !named.includes(undefined) && named.some((one) => !meant.includes(one ?? ""));
      return { kind: "period", column, line: odd.line, why: explainPeriods(periods.size, odd.text), labels, isCertain };
    }
    return undefined;
  }

  /** Judges a column that has no role. */
  function judge(column: string, groups: readonly Group[], isStatusKnown: boolean): ColumnDoubt | undefined {
    const topic = leaving.has(column) ? "leaving" : classifyHeading(column);
    const doubt = (group: Group | undefined, why: string, isAboutLeaving: boolean): ColumnDoubt | undefined =>
      group && {
        kind: "status",
        column,
        line: group.line,
        why,
        labels: groups.map(({ text }) => text),
        isAboutLeaving,
      };
    const current = groups.filter((group) => group.current > 0);

    if (topic === "leaving") {
      const filled = current.find(({ text }) => !isPlaceholder(text) && !NO.test(text) && !saysActive(text));
      return doubt(filled, "is about leaving, and is filled in for people with a current record", true);
    }

    // A marriage can be "separated" too.
    const former = topic === "marital" ? undefined : current.find(({ text }) => saysFormer(text));
    if (former !== undefined) return doubt(former, "says that some people have left", true);
    if (topic === "currency") return undefined;

    const hasCodes =
      topic === "period"
        ? groups.every(({ text }) => text === "" || PERIOD_CODE.test(text) || parsePeriod(text) !== undefined)
        : (topic === "status" || topic === "employment" || STATUS_HEADING.test(column)) && !areDates(groups);
    if (!areLabels(groups) && !hasCodes) return undefined;

    const isUnrelated = topic === "unrelated" || topic === "marital";
    const isPeriod = topic === "period" || (!isUnrelated && arePeriods(groups));
    const period = (isPeriod ? findPeriodDoubt(column, groups) : undefined) ?? findSizeDoubt(column, groups);
    if (period !== undefined && !hasPeriods) return period;

    const isExplained = isStatusKnown && !matchesLastDays(groups);
    if (topic === "period" && hasCodes) return undefined;
    if (isUnrelated || isExplained || (lastDays.length > 0 && cutsAcrossLeavers(groups))) return undefined;

    const unknown = current.filter(({ text }) => !saysEmployed(text) && !(isPeriod && detectAmountPeriod(text)));
    if (unknown.length === 0) return undefined;
    const isStatus =
      topic === "status" || topic === "employment" || (STATUS_HEADING.test(column) && current.length > 1);
    if (!isStatus) return findStatusDoubt(column, groups);

    // One label for everybody is fine if it's a yes, or if the people who left have another.
    const isUniform = current.length === 1 && (groups.length > 1 || isPlaceholder(unknown[0]?.text ?? ""));
    if (isUniform || current.every(({ text }) => YES.test(text))) return undefined;
    const rarest = unknown.toSorted((a, b) => a.current - b.current)[0];
    return doubt(rarest, "has a value that could mean that people have left", topic === "status");
  }

  function findSizeDoubt(column: string, groups: readonly Group[]): ColumnDoubt | undefined {
    const labels = groups.map(({ text }) => text);
    const typical = groups.filter(({ paid }) => paid > 0).map(({ logSum, paid }) => Math.exp(logSum / paid));
    if (groups.length > 5 || Math.max(...typical) < PERIOD_RATIO * Math.min(...typical)) return undefined;
    const why = "separates amounts of very different sizes, as pay periods would";
    return { kind: "period", column, line: groups[1]?.line ?? 1, why, labels, isByShape: true };
  }

  return {
    see(row, { validUntil }) {
      const state = validUntil >= today ? "current" : "ended";
      for (const column of [...roles.keys(), ...row.values.keys()]) {
        if (columns.has(column) || dismissed.has(column)) continue;
        // Its cells have been empty so far.
        const groups = new Map(all.current + all.ended === 0 ? [] : [["", { ...all, line: row.line - 1 }]]);
        const isCandidate = isUnused(column) && !isKnownAs(column, ["subject", "name", "first", "last", "document"]);
        if (isCandidate || roles.has(column)) columns.set(column, groups);
        else dismissed.add(column);
        if (!roles.has(column) && (isLastDay(column) || classifyHeading(column) === "leaving")) leaving.add(column);
      }
      all[state] += 1;
      if (columns.size === 0) return;

      const amount = Number(amounts[0] && readNumber(row, amounts[0].column, mapping.decimal)?.readings[0]);
      const hasLeft = state === "ended" && lastDays.some((column) => isDateCell(row, column, today));
      if (hasLeft && [...columns.keys()].some((column) => isActiveIn(row, column))) contradictory.push(row.line);

      for (const [column, groups] of columns) {
        const text = row.values.get(column)?.trim() ?? "";
        const label = toLabel(text);
        // Dates are judged as last days. The rest may be free text, of which a sample is enough.
        if (leaving.has(column)) {
          const isFull = groups.size >= MAX_TRACKED_LABELS;
          if (state === "ended" || isFull || (text !== "" && isDateCell(row, column, today))) continue;
        }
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
      const hasLastDays = lastDays.length > 0;
      const isStatusKnown = hasStatus || (hasLastDays && labeled.some(({ groups }) => matchesLastDays(groups)));

      return found.flatMap(({ column, groups }): ColumnDoubt | [] => {
        const role = roles.get(column);
        if (role === undefined) return judge(column, groups, isStatusKnown) ?? [];

        const covered = listLabels(role);
        const unknown = groups.filter(({ text }) => !covered.includes(toLabel(text)));
        if (unknown[0] === undefined) return [];
        const kind = role.times === undefined ? "status" : "period";
        const labels = unknown.map(({ text }) => text);
        return { kind, column, line: unknown[0].line, why: "has a value that the mapping doesn't list", labels };
      });
    },
    warnings() {
      if (contradictory.length === 0) return [];
      return [
        `The people in these lines are marked active, but their last day has passed: ${listFirst(contradictory)}. ` +
          "Their records end on that day. If they were rehired, clear it, or add --rehire-date COLUMN.",
      ];
    },
  };
}

function createGroup(text: string, line: number): Group {
  return { text, line, current: 0, ended: 0, paid: 0, logSum: 0 };
}

function isActiveIn(row: Row, column: string): boolean {
  return saysActive(row.values.get(column) ?? "");
}

function explainPeriods(count: number, label: string): string {
  if (count > 1) return "names several pay periods, so no single multiplier fits";
  if (parsePeriod(label) === undefined) return "names a pay period that isn't recognized";
  return "names a pay period that needs another multiplier";
}

/** Whether at least half of the labels mention a period. */
function arePeriods(groups: readonly Group[]): boolean {
  const filled = groups.filter(({ text }) => text !== "");
  return filled.filter(({ text }) => detectAmountPeriod(text) ?? detectPeriod(text)).length * 2 >= filled.length;
}

/** Under a status's heading, numbers and long lists are labels too. Dates aren't. */
function areDates(groups: readonly Group[]): boolean {
  return groups.some(({ text }) => /\d{4}|\d[-./]\w+[-./]\d/.test(text));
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

/** Under any heading, a status calls only some people active, or is a flag that few have. */
function findStatusDoubt(column: string, groups: readonly Group[]): ColumnDoubt | undefined {
  const current = groups.filter((group) => group.current > 0).sort((a, b) => b.current - a.current);
  const [first, second] = current;
  const total = current.reduce((sum, group) => sum + group.current, 0);
  if (first === undefined || second === undefined || first.current <= total / 2) return undefined;

  const isFlag = current.every(({ text }) => YES.test(text) || NO.test(text) || isPlaceholder(text));
  if (!isFlag && !current.some(({ text }) => saysActive(text))) return undefined;

  const why = isFlag ? "flags some people, as a column of leavers would" : "calls only some people active";
  return { kind: "status", column, line: second.line, why, labels: groups.map(({ text }) => text), isByShape: isFlag };
}
