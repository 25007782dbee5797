import { type Clock, unixSeconds } from "@quorate/core/internal";
import type { Metrics } from "@quorate/service/internal";
import { readDatasets } from "./context.ts";
import type { DomainStatus } from "./domain.ts";
import { countUnconfirmed } from "./storage/freshness.ts";
import type { State } from "./storage/state.ts";

/** Metrics that are recorded as events happen. */
export type DomainMeters = {
  proved(durationMs: number): void;
  request(route: string, status: number, seconds: number): void;
};

/** Registers the agent's metrics. `status` is read at each scrape. */
export function registerDomainMetrics(metrics: Metrics, status: () => DomainStatus): DomainMeters {
  metrics.labelled("domain_questions", "Questions by phase", "phase", () => Object.entries(status().questions));
  metrics.labelled("domain_records", "Records by dataset", "dataset", () =>
    status().datasets.map(({ name, records }) => [name, records] as const),
  );
  metrics.labelled("domain_records_pending", "Records whose leaf is in no tree yet, by dataset", "dataset", () =>
    status().datasets.map(({ name, pending }) => [name, pending] as const),
  );
  metrics.gauge("domain_subjects", "Registered subjects", [], () => status().subjects.subjects);
  metrics.gauge("domain_subjects_enrolled", "Subjects with a key", [], () => status().subjects.enrolled);
  const proofs = metrics.histogram(
    "domain_proof_seconds",
    "Time of a proof",
    [],
    [0.25, 0.5, 1, 2, 4, 8, 16, 32, 64, 128],
  );
  const requests = metrics.histogram("domain_request_seconds", "Time of a request by route and status", [
    "route",
    "status",
  ]);
  return {
    proved: (durationMs) => proofs.observe(durationMs / 1000),
    request: (route, code, seconds) => requests.observe({ route, status: String(code) }, seconds),
  };
}

/** Registers the counts of what imports no longer confirm. */
export function registerFreshnessMetrics(
  metrics: Metrics,
  state: State,
  maxAgeS: number | undefined,
  clock: Clock,
): void {
  const datasets = readDatasets(state.db);
  const register = (name: string, count: "expiring" | "expired" | "ending", help: string): void => {
    metrics.labelled(name, `${help}, by dataset`, "dataset", () =>
      datasets.map(({ id, definition }) => {
        const { ending, ...counts } = countUnconfirmed(state, id, maxAgeS, unixSeconds(clock));
        return [definition.name, { ...counts, ending: ending?.records ?? 0 }[count]] as const;
      }),
    );
  };

  register("domain_records_expiring", "expiring", "Records that expire soon unless an import lists them");
  register("domain_records_expired", "expired", "Records that give no answers until an import lists them");
  register("domain_records_ending", "ending", "Records that end within a month, or ended, on their mapping's last day");
}
