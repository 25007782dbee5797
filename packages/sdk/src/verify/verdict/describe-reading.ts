// How a table is read, in the same words on a link and in a verdict.
import { BALLOT_MARKS } from "@quorate/programs/internal";
import { listSpellings, type Spelling } from "../../programs/rules/late-rules.ts";
import { quote } from "../../programs/tables/quote.ts";
import type { TableChoices } from "../../programs/tables/record.ts";
import type { TableFact, TableWording } from "../wording/tables.ts";

const quoteAll = (names: readonly string[]): string => names.map(quote).join(", ");

/**
 * Names and values are quoted, because the requester could phrase them to look like a verdict.
 *
 * @param stale The options that weren't applied.
 */
export function describeReading(
  choices: TableChoices,
  { isCount, stale = [] }: { readonly isCount: boolean; readonly stale?: readonly string[] | undefined },
  wording: TableWording,
): Partial<Record<TableFact, string | undefined>> {
  const {
    columns = {},
    ranking,
    unique,
    time,
    spellings,
    exemptIds = [],
    where = {},
    ignore = [],
    skipHashes,
    privateFilters = {},
    ...options
  } = choices;

  return {
    tableRanking: ranking && describeRanking(ranking, wording),
    tableColumns: Object.entries(columns)
      .map(([own, name]) => `${quote(name)} → ${/^\w+$/.test(own) ? own : quote(own)}`)
      .join("; "),
    tableVoters: isCount ? describeVoters(choices, wording) : undefined,
    tableUnique: isCount || unique === undefined ? undefined : quote(unique),
    tableExempt: quoteAll(exemptIds),
    tableSpellings: listSpellings({ spellings })
      .map((spelling) => describeSpelling(spelling, wording))
      .join("; "),
    tableIgnored: quoteAll(ignore),
    // A stored record may have its values in the order of their rows, which can tell who cast each ballot.
    tableFilter: Object.entries(where)
      .map(([column, { keep }]) => `${quote(column)} = ${quoteAll(keep.toSorted())}`)
      .join("; "),
    tablePicked: quoteAll(Object.keys(privateFilters)),
    tableDates: stale.includes("dates") ? undefined : options.dates && wording.dates[options.dates],
    tableOptions: Object.entries(options)
      .filter(([name, value]) => value !== undefined && name !== "dates" && !stale.includes(name))
      .map(([name, value]) => `${name}=${JSON.stringify(value)}`)
      .join(" "),
  };
}

/** Such as `"Ada (I)" counts as "Ada"`. */
export function describeSpelling(
  { text, meaning }: Spelling,
  { spelling }: TableWording,
  show: typeof quote = quote,
): string {
  if (meaning === BALLOT_MARKS.equal) return spelling.overvote(show(text));
  if (meaning === BALLOT_MARKS.skipped) return spelling.undervote(show(text));
  return /^\d{1,2}$/.test(meaning) ? spelling.rank(show(text), meaning) : spelling.name(show(text), show(meaning));
}

function describeRanking(
  { layout, columns, separator = ";" }: NonNullable<TableChoices["ranking"]>,
  { layouts }: TableWording,
): string {
  return layout === "list" ? layouts.list(quoteAll(columns), quote(separator)) : layouts[layout](quoteAll(columns));
}

function describeVoters({ unique, time }: TableChoices, { voters }: TableWording): string {
  if (unique === undefined) return voters.everyRow;
  return time === undefined ? voters.once(quote(unique)) : voters.latest(quote(unique), quote(time));
}
