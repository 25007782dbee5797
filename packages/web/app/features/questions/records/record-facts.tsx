import { NO_END, type RecordData, valuesOf } from "@quorate/proofs/internal";
import type { ReactNode } from "react";
import { count, formatDay, formatInteger } from "../../../lib/format.ts";
import { formatValue, translateLabel } from "../../../parts/statements.ts";
import { Term } from "../../../parts/term.tsx";
import { Facts } from "../../../ui/index.ts";

/** A record's values and terms. `used` is the number of answers it has given, if that's known. */
export function RecordFacts({ record, used }: { readonly record: RecordData; readonly used?: number }): ReactNode {
  const { budget, validUntil } = record;
  const fields = record.kind === "attribute" ? [record.attribute] : record.scorecard.fields;
  const from = formatDay(record.validFrom);
  return (
    <Facts
      rows={[
        ...fields.map(
          (field, n) =>
            [
              translateLabel(field.name).replace(/^./, (first) => first.toUpperCase()),
              formatValue(valuesOf(record)[n] ?? 0n, field),
            ] as const,
        ),
        [
          "Valid",
          validUntil === NO_END ? `From ${from}, with no end` : `From ${from} through ${formatDay(validUntil)}`,
        ],
        [
          <Term key="name" of="budget">
            Answer limit
          </Term>,
          used === undefined
            ? `This record can answer at most ${count(budget, "question")}`
            : `${formatInteger(Math.max(budget - used, 0))} of ${count(budget, "answer")} left`,
        ],
      ]}
    />
  );
}
