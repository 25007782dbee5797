// What a mapping sends, and what it does to a certificate's verdict. The user has to know both before they pay.
import type { PrepareOptions, RowFilter } from "@quorate/tables/internal";
import { quote } from "../programs/tables/describe-choices.ts";
import { hasDroppedRows, listPickingFilters } from "../programs/tables/left-out.ts";
import { type PreparedFile, recordTable } from "../programs/tables/write-record.ts";

const AMBER = "the certificate's verdict will be amber";
const ADVISE_PUBLIC = 'For a green one, filter by a column that names nobody, and announce it with "public": true.';

/** Warns about a main table's filters and totals. A mapping that states everything and ends green gets none. */
export function listMappingWarnings(name: string, table: PreparedFile): readonly string[] {
  const { input, options } = table;
  const { mapping, privateFilters = {}, filtered = [], total } = input;
  if (options.mapping === undefined && mapping.where === undefined) return [];

  const picking = listPickingFilters({ privateFilters }).map(([column]) => column);
  const describeFilter = ([column, filter]: readonly [string, RowFilter]): readonly string[] => {
    const subject = `the filter on ${quote(column)}`;
    const dropsRows = picking.includes(column);
    if (filter.public !== undefined)
      return dropsRows ? [`${subject} is private and leaves out rows, so ${AMBER}. ${ADVISE_PUBLIC}`] : [];

    const effect = Object.hasOwn(privateFilters, column)
      ? describeWithheld(input.isCopy, dropsRows)
      : describeSent(filter);
    return [`${subject} doesn't say whether it's public. ${effect} ${adviseStating(options)}`];
  };

  const warnings = [
    ...Object.entries(mapping.where ?? {}).flatMap(describeFilter),
    ...listOpenFilters(options)
      .filter(() => input.ballots === undefined)
      .filter((column) => filtered.length > 0 && !Object.hasOwn(privateFilters, column))
      .map((column) => `the ${describeOpenFilter(column)}`),
    ...describeTotals(table),
    ...(total?.isAssumed
      ? [`line ${total.line} is left out as the mapping's total. Check that it isn't a row that happens to be the sum.`]
      : []),
  ];
  return warnings.map((warning) => `${name}: ${warning}`);
}

/** Warns about the filters of a rules hash, which is made before there is a table to guess from. */
export function listRulesWarnings(options: PrepareOptions, isElection = false): readonly string[] {
  const { mapping, where = {} } = options;
  const columns = Object.keys(mapping?.where ?? where);

  const notPublic = columns.flatMap((column) => {
    const isPublic = mapping?.where?.[column]?.public;
    if (isPublic === true) return [];

    return isPublic === false
      ? `The filter on ${quote(column)} is private, so the rules hash doesn't cover it. If it leaves out rows, ${AMBER}. ` +
          'If you publish the mapping, empty the lists "keep" and "skip" of that filter, which keeps the hash.'
      : `The filter on ${quote(column)} doesn't say whether it's public. The rules hash covers it, so readers' checks ` +
          `can fail if the job takes it for private. ${adviseStating(options)}`;
  });
  // A count's filter needn't list the values that it leaves out, since voters can enter any.
  const open = isElection ? [] : listOpenFilters(options);
  return [...notPublic, ...open.map((column) => `The ${describeOpenFilter(column)}`)];
}

/** The filters that a rules hash covers without the values that they leave out. */
function listOpenFilters({ mapping, where = {} }: PrepareOptions): readonly string[] {
  if (mapping === undefined) return Object.keys(where);

  const filters = Object.entries(mapping.where ?? {});
  return filters.filter(([, filter]) => filter.skip === undefined && filter.public !== false).map(([column]) => column);
}

function describeOpenFilter(column: string): string {
  return (
    `filter on ${quote(column)} doesn't announce the values that it leaves out, so with the original table, ${AMBER}. ` +
    `List them in a mapping's "skip".`
  );
}

function describeSent({ keep, skip = [] }: RowFilter): string {
  const hashes = skip.length === 0 ? "" : `, and guessable hashes of ${skip.map(quote).join(", ")}`;
  return `It's taken for public, so the job sends ${keep.map(quote).join(", ")}${hashes}.`;
}

function describeWithheld(isCopy: boolean, dropsRows: boolean): string {
  const effect = isCopy ? "so the job doesn't list its values" : "but the job has the whole file, with its values";
  return (
    `It's taken for private, ${effect}${dropsRows ? `, and ${AMBER}` : ""}. ` +
    "If you announced a rules hash with this filter, checks will fail, except with an original table that has exactly the announced values."
  );
}

function adviseStating({ mapping }: PrepareOptions): string {
  const first = mapping === undefined ? "use a mapping, and " : "";
  return `To state it, ${first}add "public": true or "public": false beside the filter's "keep".`;
}

function describeTotals(table: PreparedFile): readonly string[] {
  const { mapping, total } = table.input;
  const record = recordTable(table);

  if (total?.isSum === false && mapping.endsWithTotal)
    return [
      `the total in line ${total.line} isn't the sum of the rows. Correct the file, or ${AMBER}, at least with the original table.`,
    ];
  if (!hasDroppedRows(record, mapping, undefined)) return [];
  if (hasDroppedRows(record, { endsWithTotal: true }, table))
    return [`lines are left out as totals or remarks, so ${AMBER}. To avoid that, delete them from the file.`];

  return [
    `line ${total?.line} is left out as a total that the mapping doesn't state, so without the original table, ${AMBER}. ` +
      'To state it, add "endsWithTotal": true to the mapping before you announce it.',
  ];
}
