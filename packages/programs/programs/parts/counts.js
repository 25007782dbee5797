// Reads a column that says how many times each line counts. Undefined if there is no such column, or nothing in it.
function readCounts({ rows }, column) {
  if (!rows.some(({ cells }) => cells[column])) return undefined;
  const counts = rows.map(({ at, cells }) =>
    wholeNumber(cells[column] || fail(`${at}: "${column}" is empty. Write how many, or 0 for none.`), at),
  );
  if (!Number.isSafeInteger(counts.reduce((sum, count) => sum + count, 0))) fail(`There are too many ${column}.`);
  return counts;
}
