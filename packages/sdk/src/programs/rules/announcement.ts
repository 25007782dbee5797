// A ready program's rules in words. Readers compute the rules hash from these words, so the two can't disagree.
// Published announcements depend on every label here, and on the programs' titles.
import { isQuorateError } from "@quorate/core";
import { getSettingName, type Program, programs } from "@quorate/programs/internal";
import type { PrepareOptions, TableMapping } from "@quorate/tables/internal";
import { type Address, type Hex, isAddress } from "viem";
import { parseDrawName } from "../../chain/draws/draw-name.ts";
import { normalizeChoices, parseTableMapping } from "../tables/record.ts";
import { toChoices } from "../tables/write-record.ts";
import { flatten, formatLines, type Line, parseLines, quote, unquote } from "./announcement-text.ts";
import { listDecidingSettings } from "./coverage.ts";
import { type AnnouncedDraw, addTableRules, hashRuleParts } from "./hash-rules.ts";

/** What an organizer announces. All of it becomes public, except a filter that says otherwise. */
export type Announcement = Pick<PrepareOptions, "mapping" | "keepLines" | "skipLines"> & {
  readonly program: Program;
  readonly settings: Readonly<Record<string, string>>;
  readonly draw?: AnnouncedDraw | undefined;
};

const HEADING = "Quorate announcement";
const MAX_LENGTH = 100_000;

const TOTAL = "a total";
const NO_TOTAL = "not a total";

const LAYOUTS = {
  ranks: "Candidates, with 1 as the best rank",
  reversed: "Candidates, with 1 as the worst rank",
  list: "Column with the whole ballot",
} as const;

const FORMATS = {
  sheet: "Sheet",
  header: "Line of the headings",
  encoding: "Text encoding",
  delimiter: "Column separator",
  decimal: "Decimal mark",
  dates: "Order of dates",
  hiddenRows: "Hidden rows",
} as const;

const LABELS = {
  program: "Program",
  draw: "Name of the draw",
  requester: "Organizer account",
  chainId: "Chain ID",
  column: "Column for ",
  keep: "Rows that count, by ",
  skip: "Rows left out, by ",
  unique: "No value twice in",
  separator: "Between the names of a ballot",
  spelling: "Also read as ",
  exemptIds: "IDs that are not one voter",
  ignore: "Ignored columns",
  end: "Last line of the table",
  keepLines: "Lines that count as data",
  skipLines: "Lines left out",
  totals: "Lines that look like totals count as",
  hash: "Rules hash",
} as const;

/**
 * Writes the text that an organizer publishes. It ends with the hash that `hashRules` gives for the same rules.
 *
 * @throws FatalError `DRAW_NAME_INVALID`
 */
export function writeAnnouncement(announcement: Announcement): string {
  const { program, settings, mapping, keepLines = [], skipLines = [] } = announcement;
  const draw = announcement.draw && { ...announcement.draw, name: parseDrawName(announcement.draw.name) };
  const deciding = Object.fromEntries(listDecidingSettings(program, settings));
  const choices = toChoices({ mapping, settings, keepLines, skipLines }, []);
  const { rules: hash } = hashAnnouncement({ ...announcement, draw });

  const lines: Line[] = [
    [LABELS.program, [nameProgram(program)]],
    [LABELS.draw, toList(draw?.name)],
    ...program.options.map(
      (option): Line => [labelSetting(program, option.name), toList(deciding[option.name] ?? getStatedDefault(option))],
    ),
    ...(mapping === undefined ? [] : describeMapping(mapping)),
    [LABELS.totals, choices.hasNoTotals ? ["data"] : []],
    [LABELS.keepLines, keepLines.map(String)],
    [LABELS.skipLines, skipLines.map(String)],
    [LABELS.requester, toList(draw?.requester)],
    [LABELS.chainId, toList(draw?.chainId)],
    [LABELS.hash, [hash]],
  ];
  return `${HEADING}\n${formatLines(lines)}`;
}

/**
 * Reads an untrusted announcement. It passes only if writing its rules again gives the same text.
 *
 * @returns The hash for `accepts.rules`, also without the rules for the table, or what's wrong with the text.
 */
export function readAnnouncement(
  text: string,
):
  | { readonly rules: Hex; readonly withoutTable: Hex; readonly isDraw: boolean }
  | "incomplete"
  | "unknownProgram"
  | "altered" {
  const flat = flatten(text);
  const rules = / (0x[0-9a-f]{64})$/.exec(flat)?.[1] as Hex | undefined;
  if (flat.length > MAX_LENGTH || !flat.startsWith(HEADING) || rules === undefined) return "incomplete";

  const lines = new Map(parseLines(flat.slice(HEADING.length)));
  const [title] = lines.get(LABELS.program) ?? [];
  const program = programs.find((each) => nameProgram(each) === title);
  if (program === undefined) return title === undefined ? "altered" : "unknownProgram";

  try {
    const announcement = parseRules(program, lines);
    const isSame = flatten(writeAnnouncement(announcement)) === flat;
    if (!isSame) return "altered";

    return {
      rules,
      withoutTable: hashAnnouncement(announcement).withoutTable,
      isDraw: announcement.draw !== undefined,
    };
  } catch (error) {
    if (!isQuorateError(error)) throw error;
    return "altered";
  }
}

/** The hash that `hashRules` gives for a job with these rules, and the same without the rules for its table. */
export function hashAnnouncement(announcement: Announcement): Readonly<Record<"rules" | "withoutTable", Hex>> {
  const { program, settings, draw, mapping, keepLines = [], skipLines = [] } = announcement;
  const deciding = listDecidingSettings(program, settings);
  const parts = deciding.length === 0 ? {} : { args: Object.fromEntries(deciding) };

  const withoutTable = hashRuleParts(program.sha256, parts, draw);
  const choices = toChoices({ mapping, settings, keepLines, skipLines }, []);
  return { rules: addTableRules(withoutTable, choices), withoutTable };
}

function describeMapping(mapping: TableMapping): readonly Line[] {
  const choices = toChoices({ mapping }, []);
  const { ranking, unique, spellings = {}, exemptIds = [], ignore = [], endsWithTotal } = choices;
  const filters = Object.entries(mapping.where ?? {}).filter(([, filter]) => filter.public === true);
  // The hash leaves out a role that its column's heading names.
  const { columns = {} } = normalizeChoices(choices) as Partial<TableMapping>;

  return [
    ...(ranking === undefined ? [] : [[LAYOUTS[ranking.layout], ranking.columns] as const]),
    ...Object.entries(columns).map(([role, name]): Line => [LABELS.column + quote(role), [name]]),
    ...filters.flatMap(([column, { keep, skip = [] }]): Line[] => [
      [LABELS.keep + quote(column), keep.toSorted()],
      [LABELS.skip + quote(column), skip.toSorted()],
    ]),
    [LABELS.unique, toList(unique)],
    [LABELS.separator, toList(ranking?.separator)],
    ...Object.entries(spellings).map(([key, texts]): Line => [LABELS.spelling + quote(key), texts]),
    [LABELS.exemptIds, exemptIds],
    [LABELS.ignore, ignore.toSorted()],
    [LABELS.end, endsWithTotal === undefined ? [] : [endsWithTotal ? TOTAL : NO_TOTAL]],
    ...Object.entries(FORMATS).map(([name, label]): Line => [label, toList(mapping[name as keyof typeof FORMATS])]),
  ];
}

function parseRules(program: Program, lines: ReadonlyMap<string, readonly string[]>): Announcement {
  const get = (label: string): string => lines.get(label)?.[0] ?? "";
  const toInteger = (text: string): number => (/^\d{1,15}$/.test(text) ? Number(text) : 0);
  const settings = Object.fromEntries(program.options.map(({ name }) => [name, get(labelSetting(program, name))]));

  const requester = get(LABELS.requester) as Address;
  const draw = { name: get(LABELS.draw), requester, chainId: toInteger(get(LABELS.chainId)) };

  return {
    program,
    settings: { ...settings, "total-line": get(LABELS.totals) },
    draw: isAddress(requester, { strict: false }) ? draw : undefined,
    mapping: parseMapping(lines),
    keepLines: lines.get(LABELS.keepLines)?.map(toInteger),
    skipLines: lines.get(LABELS.skipLines)?.map(toInteger),
  };
}

function parseMapping(lines: ReadonlyMap<string, readonly string[]>): TableMapping {
  const listNamed = (prefix: string): readonly Line[] =>
    [...lines]
      .filter(([label]) => label.startsWith(prefix))
      .map(([label, values]) => [unquote(label.slice(prefix.length)), values]);

  const skipped = new Map(listNamed(LABELS.skip));
  const filters = listNamed(LABELS.keep).map(([column, keep]) => [
    column,
    { keep, skip: skipped.get(column) ?? [], public: true },
  ]);
  const [layout, label = ""] = Object.entries(LAYOUTS).find(([, each]) => lines.has(each)) ?? [];
  const format = Object.fromEntries(Object.entries(FORMATS).map(([name, each]) => [name, lines.get(each)?.[0]]));

  return parseTableMapping({
    version: 1,
    ...format,
    header: format.header && Number(format.header),
    columns: Object.fromEntries(listNamed(LABELS.column).map(([role, [name]]) => [role, name])),
    ranking: layout && { layout, columns: lines.get(label), separator: lines.get(LABELS.separator)?.[0] },
    unique: lines.get(LABELS.unique)?.[0],
    spellings: Object.fromEntries(listNamed(LABELS.spelling)),
    exemptIds: lines.get(LABELS.exemptIds),
    where: Object.fromEntries(filters),
    ignore: lines.get(LABELS.ignore),
    endsWithTotal: lines.get(LABELS.end)?.includes(TOTAL),
  });
}

/** Readers look for these two, even where the organizer left them as they are. */
function getStatedDefault({ name, otherwise }: Program["options"][number]): string | undefined {
  return name === "method" || (name === "seats" && otherwise === "1") ? otherwise : undefined;
}

function labelSetting(program: Program, name: string): string {
  return getSettingName(program, name).replace(/^./, (letter) => letter.toUpperCase());
}

function nameProgram({ title, version }: Program): string {
  return `${title} ${version}`;
}

function toList(value: string | number | undefined): readonly string[] {
  return value === undefined ? [] : [String(value)];
}
