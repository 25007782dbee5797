import type { Metrics } from "@quorate/service/internal";
import type { AgentStatus } from "../runtime/agent-status.ts";

/**
 * Registers the agent's metrics, which are read from its status at each scrape.
 *
 * @param now Local time in milliseconds since the epoch.
 */
export function registerAgentMetrics(metrics: Metrics, status: () => AgentStatus, now: () => number): void {
  metrics.labelled("agent_jobs", "Jobs by phase", "phase", () => Object.entries(status().jobs));
  metrics.labelled("agent_effects", "Effects that are running or waiting for a retry, by type", "type", () => {
    const counts = new Map<string, number>();
    for (const { type } of status().effects) counts.set(type, (counts.get(type) ?? 0) + 1);
    return counts;
  });
  metrics.labelled("agent_failures_total", "Failures of effects since the start, by code", "code", () =>
    Object.entries(status().failures),
  );
  metrics.labelled("agent_seats_total", "Places in opened jobs since the start, by decision", "decision", () =>
    Object.entries(status().seats ?? {}),
  );
  metrics.labelled("agent_refusals_total", "Refused requests since the start, by reason", "code", () =>
    Object.entries(status().refusals?.counts ?? {}),
  );
  metrics.labelled("agent_income_base_units", "Paid in jobs that settled since the start, by token", "token", () =>
    Object.entries(status().income).map(([token, amount]) => [token, Number(amount)] as const),
  );
  metrics.gauge("keeper_orders", "Orders that the agent is keeping", [], () => status().keeper?.orders ?? 0);
  metrics.labelled("keeper_transactions_total", "Transactions for orders since the start, by step", "step", () =>
    Object.entries(status().keeper?.sent ?? {}),
  );
  metrics.labelled("keeper_failures_total", "Failed steps of orders since the start, by code", "code", () =>
    Object.entries(status().keeper?.failures ?? {}),
  );
  metrics.labelled("keeper_at_risk_base_units", "Stake lost in the last day or at risk now, by token", "token", () =>
    Object.entries(status().keeper?.atRisk ?? {}).map(([token, amount]) => [token, Number(amount)] as const),
  );
  metrics.labelled("keeper_staked_base_units", "Stakes that haven't come back yet, by token", "token", () =>
    Object.entries(status().keeper?.staked ?? {}).map(([token, amount]) => [token, Number(amount)] as const),
  );
  metrics.gauge("agent_journal_entries", "Lines of the journal", [], () => status().entries);
  metrics.gauge("agent_head_block", "Newest block that the agent has acted on", [], () => status().head?.number ?? 0);
  metrics.gauge("agent_final_block", "Newest block that is final by the policy", [], () => status().final?.number ?? 0);
  metrics.gauge("agent_last_block_age_seconds", "Local time since a block arrived; -1 before the first", [], () => {
    const { lastBlockAt } = status();
    return lastBlockAt === undefined ? -1 : (now() - lastBlockAt) / 1000;
  });
}
