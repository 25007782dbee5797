import type { PlotOptions } from "@observablehq/plot";
import { type ReactNode, useCallback } from "react";
import { formatMoment } from "../lib/format.ts";
import { locale } from "../lib/locale.ts";
import { type Bucket, type Counted, countBy } from "../market/index.ts";
import { Chart, Legend, type Plot } from "../ui/index.ts";

/** One color of a chart. */
export type Series<Name extends string> = {
  readonly id: Name;
  readonly title: string;
  /** A CSS color from the design tokens. */
  readonly color: string;
};

const HEIGHT = 220;
const MARGIN_LEFT = 56;
const MAX_BAR_WIDTH = 32;

/** Bars over time, stacked by series. */
export function TimeBars<Name extends string>({
  events,
  series,
  bucket,
  unit,
  summary,
  since,
}: {
  /** Where the axis begins, unix s, for charts that stand side by side. */
  readonly since?: number | undefined;
  /** Memoize it, or the chart redraws. */
  readonly events: readonly { readonly at: number; readonly series: Name; readonly value: number }[];
  /** Bottom first. Memoize it too. */
  readonly series: readonly Series<Name>[];
  readonly bucket: Bucket;
  /** Of the values. */
  readonly unit: string;
  /** In a sentence with its main numbers. */
  readonly summary: string;
}): ReactNode {
  const { size } = bucket;
  const draw = useCallback(
    (plot: Plot, width: number): PlotOptions => {
      const bars = countBy(events, size).map((bar: Counted<Name>) => ({
        ...bar,
        from: new Date(bar.at * 1000),
        to: new Date((bar.at + size) * 1000),
      }));
      const times = bars.flatMap(({ from, to }) => [from, to]).map(Number);
      // A single bar would fill the whole width: it stands among empty ones instead.
      const end = Math.max(...times);
      const first = since === undefined ? Number.POSITIVE_INFINITY : Math.floor(since / size) * size * 1000;
      const start = Math.min(first, Math.min(...times), end - MIN_BARS * size * 1000);
      const slot = ((width - MARGIN_LEFT) * size * 1000) / (end - start);
      const inset = Math.max(1, (slot - MAX_BAR_WIDTH) / 2);
      return {
        height: HEIGHT,
        marginLeft: MARGIN_LEFT,
        x: {
          type: "time",
          domain: [new Date(start), new Date(end)],
          label: null,
          ticks: Math.min(5, Math.floor(width / LABEL_WIDTH)),
          tickFormat: getTickFormat(size),
        },
        // A count has no half.
        y: {
          grid: true,
          label: unit,
          labelArrow: "none",
          nice: true,
          ticks: Math.min(4, Math.max(1, highest(bars))),
          tickFormat: numbers.format,
        },
        color: { domain: series.map(({ id }) => id), range: series.map(({ color }) => color) },
        marks: [
          plot.rectY(bars, {
            x1: "from",
            x2: "to",
            y: "value",
            fill: "series",
            order: series.map(({ id }) => id),
            insetLeft: inset,
            insetRight: inset,
            title: ({ at, series: id, value }: Counted<Name>) =>
              `${formatMoment(at)}: ${numbers.format(value)} ${unit}, ${series.find((each) => each.id === id)?.title}`,
          }),
          plot.ruleY([0]),
        ],
      };
    },
    [events, series, size, unit, since],
  );
  const shown = series.filter(({ id }) => events.some((event) => event.series === id));
  return (
    <div className="stack-tight">
      <Legend entries={shown.map(({ title, color }) => [title, color] as const)} />
      <Chart summary={summary} caption={`Bars by ${bucket.title}, in your time zone.`} draw={draw} />
    </div>
  );
}

/** Room for the words under a bar, pixels. */
const LABEL_WIDTH = 110;
const MIN_BARS = 8;
const DAY_S = 86_400;
const clock = new Intl.DateTimeFormat(locale, { hour: "2-digit", minute: "2-digit" });
const day = new Intl.DateTimeFormat(locale, { day: "numeric", month: "short" });
const dayAndClock = new Intl.DateTimeFormat(locale, { day: "numeric", month: "short", hour: "2-digit" });

/** The height of the tallest stacked bar. */
function highest(bars: readonly { readonly at: number; readonly value: number }[]): number {
  const sums = new Map<number, number>();
  for (const { at, value } of bars) sums.set(at, (sums.get(at) ?? 0) + value);
  return Math.max(0, ...sums.values());
}

function getTickFormat(size: number): (date: Date) => string {
  const withClock = size >= 3_600 ? dayAndClock : clock;
  const format = size >= DAY_S ? day : withClock;
  return (date) => format.format(date);
}

const numbers = new Intl.NumberFormat(locale, { maximumFractionDigits: 2 });
