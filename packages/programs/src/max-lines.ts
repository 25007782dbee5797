/** The largest tables that ready programs finish within the 10 minutes and 2 GiB that providers accept by default. */
export const MAX_LINES: Readonly<Record<string, number>> = {
  "draw@1.2": 1_000_000,
  "stv@1.1": 500_000,
  "stv@1.2": 500_000,
  "quadratic-funding@1.1": 500_000,
  "retro-funding@1.1": 500_000,
  "reward-root@1.2": 500_000,
  "reward-root@1.3": 500_000,
  "holder-rewards@1.0": 500_000,
  "tender@1.1": 200_000,
  "settlement@1.1": 500_000,
  "price-index@1.1": 500_000,
  "totals@1.2": 1_000_000,
  "compare@1.1": 200_000,
  "statistics@1.1": 1_000_000,
  "chart@1.1": 1_000_000,
};
