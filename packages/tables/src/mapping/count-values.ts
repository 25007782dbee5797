/** A column's values, the commonest first. An empty string stands for empty cells. */
export type ValueCounts = {
  readonly values: readonly { readonly value: string; readonly count: number }[];
  /** The column has more distinct values than were counted. */
  readonly isPartial: boolean;
};

/** Bounds the memory for a column of IDs or free text. */
const MAX_VALUES = 1_000;

/** Counts the values of a column of any length. */
export function createValueCounter(): { see(cell: string | undefined, times?: number): void; end(): ValueCounts } {
  const counts = new Map<string, number>();
  let isPartial = false;

  return {
    see(cell = "", times = 1) {
      const value = cell.trim();
      const count = counts.get(value);
      if (count === undefined && counts.size >= MAX_VALUES) isPartial = true;
      else counts.set(value, (count ?? 0) + times);
    },
    end() {
      const values = Array.from(counts, ([value, count]) => ({ value, count }));
      return { values: values.sort((a, b) => b.count - a.count), isPartial };
    },
  };
}
