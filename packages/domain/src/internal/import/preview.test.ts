import assert from "node:assert/strict";
import { mkdtempDisposableSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { it } from "node:test";
import type { ImportMapping } from "./mapping.ts";
import { inspectRecords } from "./preview.ts";

const mapping: ImportMapping = {
  version: 1,
  subject: { column: "id" },
  records: [
    {
      attribute: "income",
      value: { column: "pay" },
      validFrom: "2026-01-01",
      validUntil: { column: "until" },
      budget: 5,
    },
  ],
};

const cases = [
  {
    option: "lines",
    rows: "E1,4,2026-06-30\nE2,9,2026-06-30\nTotal,20,\n",
    ofSource: { skipLines: [4] },
    ofMapping: {},
  },
  {
    option: "timestamps",
    rows: "E1,4,2026-06-30T00:00:00Z\nE2,9,2026-06-30T00:00:00Z\n",
    ofSource: {},
    ofMapping: { timestamps: "days" },
  },
] as const;

for (const { option, rows, ofSource, ofMapping } of cases)
  it(`an ambiguous ${option} is reported until it's set`, async () => {
    using folder = mkdtempDisposableSync(join(tmpdir(), "quorate-preview-"));
    const source = { format: "csv", path: join(folder.path, "pay.csv") } as const;
    writeFileSync(source.path, `id,pay,until\n${rows}`);
    assert.equal((await inspectRecords({ source, mapping })).doubts[0]?.option, option);
    const preview = await inspectRecords({ source: { ...source, ...ofSource }, mapping: { ...mapping, ...ofMapping } });
    assert.deepEqual([preview.doubts, preview.rows, preview.values[0]?.total], [[], 2, "13"]);
  });
