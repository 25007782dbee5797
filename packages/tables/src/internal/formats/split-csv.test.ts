import assert from "node:assert/strict";
import { it } from "node:test";
import fc from "fast-check";
import { CsvSplitter, type RawRow } from "./split-csv.ts";

const cell = fc.oneof(
  fc.string({ unit: "grapheme", maxLength: 12 }),
  fc.constantFrom('"', '""', ",", "\n", "\r\n", "\r", " ", "1,234.50", "\ufeff"),
);

it("round-trips any table, whatever its cells and chunk boundaries", () => {
  const quote = (cells: readonly string[]): string => cells.map((one) => `"${one.replaceAll('"', '""')}"`).join();
  const rows = fc.array(fc.array(cell, { minLength: 1, maxLength: 5 }), { maxLength: 5 });
  fc.assert(
    fc.property(rows, fc.constantFrom("\n", "\r\n", "\r"), fc.integer({ min: 1, max: 30 }), (table, end, size) => {
      const text = table.map((cells) => quote(cells) + end).join("");
      const splitter = new CsvSplitter(",");
      const found: RawRow[] = [];
      for (let at = 0; at < text.length; at += size) found.push(...splitter.push(text.slice(at, at + size)));
      found.push(...splitter.push("", true));
      assert.deepEqual(
        found.map(({ cells }) => cells),
        table,
      );
      const lines = table.map(
        (_, n) =>
          text
            .slice(
              0,
              table
                .slice(0, n)
                .map((cells) => quote(cells) + end)
                .join("").length,
            )
            .split(/\r\n|\r|\n/).length,
      );
      assert.deepEqual(
        found.map(({ line }) => line),
        lines,
      );
    }),
    { seed: 11, numRuns: 200 },
  );
});
