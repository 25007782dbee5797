import type * as PlotModule from "@observablehq/plot";
import { type ReactNode, useEffect, useRef, useState } from "react";
import styles from "./chart.module.css";
import { Wait } from "./note.tsx";

/** The chart library; it is loaded with the first chart. */
export type Plot = typeof PlotModule;

const MIN_WIDTH = 280;

/** A chart, with a text summary for screen readers. */
export function Chart({
  summary,
  caption,
  draw,
}: {
  /** What it shows, in a sentence with its main numbers. */
  readonly summary: string;
  readonly caption?: ReactNode;
  /** Returns the options for `Plot.plot` at a width in pixels. Memoize it, or the chart redraws on every render. */
  readonly draw: (plot: Plot, width: number) => PlotModule.PlotOptions;
}): ReactNode {
  const place = useRef<HTMLDivElement>(null);
  const [plot, setPlot] = useState<Plot>();
  const [width, setWidth] = useState(0);
  useEffect(() => {
    let isHere = true;
    void import("@observablehq/plot").then((loaded) => {
      if (isHere) setPlot(loaded);
    });
    return () => {
      isHere = false;
    };
  }, []);
  useEffect(() => {
    const element = place.current;
    if (element === null) return;
    const observer = new ResizeObserver(([entry]) => setWidth(Math.floor(entry?.contentRect.width ?? 0)));
    observer.observe(element);
    return () => observer.disconnect();
  }, []);
  useEffect(() => {
    const element = place.current;
    if (plot === undefined || element === null || width === 0) return;
    const drawn = Math.max(width, MIN_WIDTH);
    const svg = plot.plot({ width: drawn, style: { fontSize: "12px" }, ...draw(plot, drawn) });
    svg.setAttribute("role", "img");
    svg.setAttribute("aria-label", summary);
    // The chart is labeled as a whole, so its parts need no labels.
    for (const part of svg.querySelectorAll("[aria-label]")) part.removeAttribute("aria-label");
    element.replaceChildren(svg);
    return () => svg.remove();
  }, [plot, width, draw, summary]);
  return (
    <figure className={styles.chart}>
      <div ref={place} />
      {plot === undefined ? <Wait>Loading the chart</Wait> : undefined}
      {caption === undefined ? undefined : <figcaption>{caption}</figcaption>}
    </figure>
  );
}

/** A chart's color legend. */
export function Legend({
  entries,
}: {
  /** Each has a name and a color from the design tokens. */
  readonly entries: readonly (readonly [name: string, color: string])[];
}): ReactNode {
  return (
    <ul className={styles.legend} aria-label="Chart legend">
      {entries.map(([name, color]) => (
        <li key={name}>
          <span className={styles.swatch} style={{ background: color }} aria-hidden="true" />
          {name}
        </li>
      ))}
    </ul>
  );
}
