import { createMetrics } from "@quorate/service/internal";
import type { QuotaUsage } from "./usage.ts";

/** A relay's Prometheus metrics. */
export type RelayMetrics = {
  /** Counts a handled request. */
  request(route: string, status: number, seconds: number): void;
  messages(what: "stored" | "duplicate"): void;
  blocks(what: "stored" | "duplicate"): void;
  /** Counts a requested block that was lost or corrupt. */
  damaged(): void;
  readonly contentType: string;
  text(): Promise<string>;
};

/** Current totals. */
export type RelayGauges = () => Promise<
  Partial<Record<"messages" | "messageBytes" | "blocks" | "blockBytes" | "profiles" | "streams", number>>
>;

/** Creates a relay's metrics. The gauges are read at each scrape. A missing one keeps its last value. */
export function createRelayMetrics(gauges: RelayGauges, readUsage: () => Promise<QuotaUsage>): RelayMetrics {
  const metrics = createMetrics({ prefix: "quorate_relay_" });
  const requests = metrics.counter("requests_total", "Requests answered", ["route", "status"]);
  const durations = metrics.histogram("request_seconds", "Time to answer", ["route"]);
  const messages = metrics.counter("messages_total", "Messages accepted", ["what"]);
  const blocks = metrics.counter("blocks_total", "Blocks accepted", ["what"]);
  const damaged = metrics.counter("damaged_reads_total", "Reads that found a block lost or damaged");
  const held = metrics.gauge("held", "What the relay holds: counts and bytes", ["what"]);
  const used = metrics.gauge("quota_used_ratio", "How full a quota is. At 1, new work is refused", ["quota"]);
  return {
    request: (route, status, seconds) => {
      requests.inc({ route, status: String(status) });
      durations.observe({ route }, seconds);
    },
    messages: (what) => messages.inc({ what }),
    blocks: (what) => blocks.inc({ what }),
    damaged: () => damaged.inc(),
    contentType: metrics.contentType,
    text: async () => {
      const [totals, usage] = await Promise.all([gauges(), readUsage().catch((): QuotaUsage => ({}))]);
      for (const [what, value] of Object.entries(totals)) held.set({ what }, value);
      for (const [quota, ratio] of Object.entries(usage)) used.set({ quota }, ratio);
      return metrics.text();
    },
  };
}
