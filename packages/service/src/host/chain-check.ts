import type { ChainWarning, FollowerStatus } from "@quorate/chain/internal";
import type { CheckResult } from "./health.ts";
import type { Metrics } from "./metrics.ts";

const CODES: readonly ChainWarning["code"][] = ["block-time", "short-wait", "header-format"];

/**
 * Exports a chain's block time and warnings as metrics.
 *
 * @returns A check for `/ready` that shows the warnings. It always passes, since the server keeps working.
 */
export function createChainCheck(
  metrics: Pick<Metrics, "gauge" | "labelled">,
  getStatus: () => Pick<FollowerStatus, "blockMs" | "warnings">,
): () => CheckResult {
  metrics.gauge("chain_block_seconds", "Block time; 0 if unknown", [], () => (getStatus().blockMs ?? 0) / 1_000);
  metrics.labelled("chain_warnings", "Ways in which the chain differs from what's assumed", "code", () => {
    const { warnings = [] } = getStatus();
    return CODES.map((code) => [code, warnings.filter((warning) => warning.code === code).length] as const);
  });
  return () => {
    const { warnings = [] } = getStatus();
    return warnings.length === 0 ? { ok: true } : { ok: true, warnings: warnings.map(({ message }) => message) };
  };
}
