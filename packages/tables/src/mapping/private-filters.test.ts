import assert from "node:assert/strict";
import { test } from "node:test";
import { buildCells } from "../testing/cells.ts";
import { listPrivateFilters, restoreFilter } from "./private-filters.ts";
import { filterRows } from "./row-filter.ts";
import type { RowFilters, TableMapping } from "./types.ts";

const toMapping = (where: RowFilters): TableMapping => ({
  version: 1,
  columns: {},
  ignore: [],
  where,
});

const VOTERS = buildCells("Status,Name,Shop", "Paid,Ada,N", "Paid,Bo,N", "Paid,Cy,S", "Failed,Dev,S", "Paid,Ada,S");

for (const [keep, expected] of [
  [["Ada"], { action: "keep", lines: [6] }],
  [["Ada", "Bo"], { action: "skip", lines: [4, 5] }],
  [["Ada", "Bo", "Dev"], { action: "skip", lines: [4] }],
  [["Eve"], { action: "keep", lines: [] }],
] as const) {
  test(`a private filter that keeps ${keep} becomes the fewest lines, which give the same rows`, () => {
    const where = { Name: { keep, public: false } };
    assert.deepEqual(listPrivateFilters(VOTERS, toMapping(where)), { Name: expected });

    const restored = { Name: restoreFilter(VOTERS, "NAME", expected) };
    assert.deepEqual(filterRows(VOTERS, restored).rows, filterRows(VOTERS, where).rows);
  });
}

test("lists each filter that doesn't say it's public, under the mapping's own spelling", () => {
  const where = {
    NAME: { keep: ["Bo"], public: true },
    status: { keep: ["Paid"], public: false },
    SHOP: { keep: ["S"] },
  };

  assert.deepEqual(listPrivateFilters(VOTERS, toMapping(where)), {
    status: { action: "skip", lines: [5] },
    SHOP: { action: "skip", lines: [3] },
  });
});
