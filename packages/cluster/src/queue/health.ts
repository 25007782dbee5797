import type { CheckResult, Metrics } from "@quorate/service/internal";
import type { WorkerState, Workers } from "./client.ts";

const sum = (workers: readonly WorkerState[], what: "slots" | "busy"): number =>
  workers.reduce((total, worker) => total + worker[what], 0);

/** Summarizes the workers' capacity in one line. */
export function describeWorkers(workers: readonly WorkerState[]): string {
  if (workers.length === 0) return "no worker is running: start one with quorate worker start";
  return `${workers.length} running, ${sum(workers, "busy")} of ${sum(workers, "slots")} slots busy`;
}

/** Registers worker metrics for a service, and returns a check for its `/ready`. */
export function watchWorkers({ list }: Workers, metrics: Metrics): () => CheckResult {
  metrics.gauge("workers", "Workers that are alive", [], () => list().length);
  metrics.gauge("worker_slots", "Tasks that the workers can do at a time", [], () => sum(list(), "slots"));
  metrics.gauge("worker_slots_busy", "Tasks that the workers are doing", [], () => sum(list(), "busy"));
  return () => ({ ok: list().length > 0, detail: describeWorkers(list()) });
}
