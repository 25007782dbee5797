// What a mapping sends, and what it does to a certificate's verdict. The user has to know both before they pay.
import { FatalError } from "@quorate/core";
import type { PrepareOptions } from "@quorate/tables/internal";
import { hasDroppedRows, listPickingFilters } from "../programs/tables/left-out.ts";
import { ADVISE_STATING, describeQuestion } from "../programs/tables/open-questions.ts";
import { quote } from "../programs/tables/quote.ts";
import { type PreparedFile, recordTable } from "../programs/tables/write-record.ts";

const AMBER = "the certificate's verdict will be amber";
const ADVISE_PUBLIC = 'For a green one, filter by a column that names nobody, and announce it with "public": true.';

/** Warns about a main table's filters and totals. A mapping that states everything and ends green gets none. */
export function listMappingWarnings(name: string, table: PreparedFile): readonly string[] {
  const { input, options } = table;
  const { mapping, privateFilters = {}, filtered = [], total } = input;
  if (options.mapping === undefined && mapping.where === undefined) return [];

  const picking = listPickingFilters({ privateFilters }).map(([column]) => column);
  const warnings = [
    ...picking.map(
      (column) => `the filter on ${quote(column)} is private and leaves out rows, so ${AMBER}. ${ADVISE_PUBLIC}`,
    ),
    ...listOpenFilters(options)
      .filter(() => input.ballots === undefined && filtered.length > 0)
      .map((column) => `the ${describeOpenFilter(column)}`),
    ...describeTotals(table),
    ...(total?.isAssumed
      ? [`line ${total.line} is left out as the mapping's total. Check that it isn't a row that happens to be the sum.`]
      : []),
  ];
  return warnings.map((warning) => `${name}: ${warning}`);
}

/**
 * Warns about the filters of a rules hash.
 *
 * @throws FatalError `USAGE_PROGRAM` if a mapping doesn't say whether one is public, because the hash depends on it.
 */
export function listRulesWarnings(options: PrepareOptions, isElection = false): readonly string[] {
  const { mapping, where = {} } = options;
  const filters = Object.entries(mapping?.where ?? {});
  const [unstated] = filters.find(([, filter]) => filter.public === undefined) ?? [];
  if (unstated !== undefined)
    throw new FatalError(
      "USAGE_PROGRAM",
      `${describeQuestion({ kind: "public", column: unstated })} ${ADVISE_STATING}`,
    );

  const hidden = [...Object.keys(where), ...filters.flatMap(([column, filter]) => (filter.public ? [] : column))];
  const advice = mapping
    ? 'If you publish the mapping, empty the lists "keep" and "skip" of that filter, which keeps the hash.'
    : 'To announce it, use a mapping with "public": true.';
  // A count's filter needn't list the values that it leaves out, since voters can enter any.
  const open = isElection ? [] : listOpenFilters(options);

  return [
    ...hidden.map(
      (column) =>
        `The filter on ${quote(column)} is private, so the rules hash doesn't cover it. If it leaves out rows, ${AMBER}. ${advice}`,
    ),
    ...open.map((column) => `The ${describeOpenFilter(column)}`),
  ];
}

/** The filters that a rules hash covers without the values that they leave out. */
function listOpenFilters({ mapping }: PrepareOptions): readonly string[] {
  const filters = Object.entries(mapping?.where ?? {});
  return filters.filter(([, filter]) => filter.skip === undefined && filter.public).map(([column]) => column);
}

function describeOpenFilter(column: string): string {
  return (
    `filter on ${quote(column)} doesn't announce the values that it leaves out, so with the original table, ${AMBER}. ` +
    `List them in a mapping's "skip".`
  );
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
