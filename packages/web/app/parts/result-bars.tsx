import { toMagnitude } from "@quorate/programs/internal";
import { type ReactNode, useCallback, useMemo, useState } from "react";
import { Chart, type Plot, Select } from "../ui/index.ts";
import { type DisplayTable, getCell } from "./result.ts";

/** A result's table as a bar chart. */
export default function Bars({
  columns,
  rows,
  formatCell,
  x,
  y,
}: DisplayTable & NonNullable<DisplayTable["chart"]>): ReactNode {
  const [chosen, choose] = useState<string>();
  const options = columns
    .filter(({ field }) => y.includes(field))
    .map(({ field, title }) => ({ id: field, label: title }));
  const { id: field = "", label: title = "" } = options.find(({ id }) => id === chosen) ?? options.at(-1) ?? {};
  const bars = useMemo(
    () =>
      rows.map((row, index) => ({
        name: String(x === undefined ? index + 1 : getCell(row, x)),
        value: getCell(row, field),
      })),
    [rows, x, field],
  );
  const draw = useCallback(
    (plot: Plot) => ({
      height: 320,
      marginLeft: 56,
      marginBottom: 40,
      x: { type: "band" as const, label: null, domain: bars.map(({ name }) => name) },
      y: { label: title, grid: true },
      marks: [
        plot.barY(bars, { x: "name", y: ({ value }) => toMagnitude(value), fill: "var(--chart-1)", rx: 3 }),
        plot.ruleY([0], { stroke: "var(--line-strong)" }),
      ],
    }),
    [bars, title],
  );
  const summary = `${title}: ${bars.map(({ name, value }) => `${name} ${formatCell(value, field)}`).join(", ")}`;
  return (
    <div className="stack">
      {options.length > 1 ? <Select label="Column" value={field} onChange={choose} options={options} /> : undefined}
      <Chart summary={summary} draw={draw} />
    </div>
  );
}
