import assert from "node:assert/strict";
import { it } from "node:test";
import { openEndedIncome } from "../../testing/payroll-service.ts";
import type { ImportMapping } from "./mapping.ts";
import { toRow } from "./row.ts";
import { createSelection, MAX_COLUMNS } from "./selection.ts";

type Cells = Readonly<Record<string, unknown>>;

const invalid = { code: "MAPPING_INVALID" };
const where = { site: { keep: ["Berlin"], skip: ["Paris"] }, kind: { keep: ["staff"], skip: ["agency"] } };
const kept = { site: "Berlin", kind: "staff" };

function select(changes: Partial<ImportMapping>, rows: readonly Cells[], format: "csv" | "json" = "csv") {
  const mapping: ImportMapping = { version: 1, subject: { column: "id" }, records: [openEndedIncome], ...changes };
  const selection = createSelection(mapping, format);
  const counted = rows.map((cells, n) => selection.counts(toRow(n + 1, { id: "E1", pay: 1, ...cells })));
  return { counted, notes: selection.end() };
}

it("a row counts only if every filter keeps it, and some row has to", () => {
  const skipped = [
    { ...kept, site: "Paris" },
    { ...kept, kind: "agency" },
  ];
  assert.deepEqual(select({ where }, [kept, ...skipped]), { counted: [true, false, false], notes: [] });
  assert.throws(() => select({ where }, skipped), invalid);
  assert.deepEqual(select({ where }, []), { counted: [], notes: [] });
});

it("a filter's new value stops the import, and is quoted only if it can't be an amount", () => {
  assert.throws(() => select({ where }, [kept, { ...kept, site: "Rome" }]), { ...invalid, message: /line 2 .*"Rome"/ });
  assert.throws(() => select({ where }, [{ ...kept, kind: "52000" }]), { message: /a new value in the column "kind"/ });
});

it("a column that nobody confirmed gives a warning, and a change to confirmed ones stops the import", () => {
  assert.match(`${select({}, [{ team: "A", "": 1 }]).notes}`, /ignored: "team", "Column 4"\./);
  assert.deepEqual(select({ ignore: ["team", "pay"] }, [{ team: "A" }]).notes, []);
  assert.throws(() => select({ ignore: ["team"] }, [{ team: "A", bonus: 1 }]), invalid);
  assert.throws(() => select({ ignore: ["team"] }, [{}]), invalid);
});

it("JSON objects may omit an ignored member, but a later one can't add a member", () => {
  assert.deepEqual(select({ ignore: ["team", "job.title"] }, [{}, { job: { title: "A" } }], "json").notes, []);
  assert.throws(() => select({ ignore: [] }, [{}, { bonus: 1 }], "json"), invalid);
});

it("only a table's first row is searched for columns, and JSON objects only up to a limit", () => {
  const wide = Object.fromEntries(Array.from({ length: MAX_COLUMNS - 2 }, (_, n) => [`c${n}`, 1]));
  assert.doesNotMatch(`${select({}, [wide, { bonus: 1 }], "json").notes}`, /bonus/);
  assert.deepEqual(select({}, [{}, { bonus: 1 }]).notes, []);
});
