// The contract counts every verdict. So its counters bound what the jobs that weren't read can add to a track record.
import type { GetStandingReturnType } from "../../chain/actions/get-standing.ts";
import type { ProviderHistory, VerdictCounts } from "./history.ts";
import type { HistoryRule } from "./policy.ts";

/** Whether a track record meets a rule, whatever its unread jobs hold. `open` if that depends on them. */
export function applyHistoryRule(rule: HistoryRule, history: ProviderHistory): "passes" | "fails" | "open" {
  const { jobs, aligned, faults, missed, unread } = history;
  const worstMissed = missed + (unread?.missed ?? 0);
  const worstShare = worstMissed === 0 ? 0 : worstMissed / (jobs - missed + worstMissed);
  const isClean = faults + (unread?.faults ?? 0) <= rule.mostFaults && worstShare <= rule.mostMissedShare;
  if (aligned >= rule.leastAligned && isClean) return "passes";

  const isHopeless = unread === undefined || aligned + unread.aligned < rule.leastAligned || faults > rule.mostFaults;
  return isHopeless ? "fails" : "open";
}

/** Subtracts the verdicts that were read from a provider's counters. */
export function countUnread(standing: GetStandingReturnType, read: VerdictCounts): VerdictCounts {
  return {
    aligned: Math.max(0, standing.aligned - read.aligned),
    faults: Math.max(0, standing.faults - read.faults),
    missed: Math.max(0, standing.late + standing.declined - read.missed),
  };
}

/** Why a track record is in doubt. Each continues "its track record can't be confirmed:". */
export const DOUBTS: Readonly<Record<"pruned" | "narrow" | "unfinished" | "missing" | "unconfirmed", string>> = {
  pruned:
    "your RPC endpoints have pruned the events of its older jobs. " +
    "Use endpoints that keep all logs, or put the provider on your allow list",
  narrow:
    "your RPC endpoints search too few blocks at a time to find its jobs. " +
    "Use endpoints with a longer log range, or put the provider on your allow list",
  unfinished: "the search for its jobs isn't finished. It continues before your next request",
  missing:
    "the contract counts jobs whose events weren't found. " +
    "Read the market's whole history from RPC endpoints that keep all logs, or put the provider on your allow list",
  unconfirmed: "only one RPC endpoint reports it. Add a second endpoint, or put the provider on your allow list",
};
