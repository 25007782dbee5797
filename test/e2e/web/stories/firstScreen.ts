import assert from "node:assert/strict";
import type { Stage } from "../support/stage.ts";

/** A usual line at home. */
const LINE = { bytesPerMs: 25e6 / 8 / 1_000, roundTripMs: 40 };
/** Connection, page, scripts, answers of the market: one after the other. */
const ROUND_TRIPS = 5;
const LIMIT_MS = 2_000;

type TraceEvent = {
  readonly name: string;
  readonly pid: number;
  readonly tid: number;
  readonly ts: number;
  /** Processor time of the thread, microseconds. */
  readonly tdur?: number;
};

/**
 * The button of the first page can be pressed soon after somebody has come for the first time. Other tests make this machine slow, so
 * what counts is the processor time that the page took until then, and what a usual line takes for its bytes.
 *
 * @param stage - Where it is played.
 */
export async function firstScreen(stage: Stage): Promise<void> {
  const { page } = await stage.visitor({ isFirstVisit: true });
  await page.addInitScript(() => {
    const look = (): void => {
      const isThere = [...document.querySelectorAll("button")].some((each) => each.textContent === "Draw the winners");
      if (isThere) performance.mark("usable");
      else requestAnimationFrame(look);
    };
    requestAnimationFrame(look);
  });
  await stage.browser.startTracing(page, { categories: ["toplevel", "blink.user_timing"] });
  await page.goto(stage.market.url, { waitUntil: "commit" });
  await page.waitForFunction(() => performance.getEntriesByName("usable").length > 0);
  const trace = JSON.parse((await stage.browser.stopTracing()).toString()) as { traceEvents: readonly TraceEvent[] };
  const usable = trace.traceEvents.find(({ name }) => name === "usable");
  assert.ok(usable !== undefined);
  const computing = trace.traceEvents
    .filter(({ name, pid, tid, ts }) => {
      return name.endsWith("RunTask") && pid === usable.pid && tid === usable.tid && ts <= usable.ts;
    })
    .reduce((sum, { tdur = 0 }) => sum + tdur / 1_000, 0);
  assert.ok(computing > 0, "the trace has the page's tasks");
  const bytes = await page.evaluate(() => {
    const [mark] = performance.getEntriesByName("usable");
    const loaded = performance.getEntriesByType("resource") as PerformanceResourceTiming[];
    return loaded
      .filter(({ responseEnd }) => responseEnd <= (mark?.startTime ?? 0))
      .reduce((sum, { transferSize }) => sum + transferSize, 0);
  });
  const took = computing + bytes / LINE.bytesPerMs + ROUND_TRIPS * LINE.roundTripMs;
  assert.ok(took <= LIMIT_MS, `${Math.round(took)} ms: ${Math.round(computing)} of computing, ${bytes} bytes`);
}
