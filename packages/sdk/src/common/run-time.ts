import type { Usage } from "@quorate/sandbox/internal";

/** A time limit has to be this multiple of the local run's time, because providers may be slower. */
export const TIME_MARGIN = 2;

/** How long a run would take on this machine if it were idle. CPU time alone also counts threads that run in parallel. */
export function getIdleRunMs({ elapsedMs, cpuMs = elapsedMs }: Pick<Usage, "elapsedMs" | "cpuMs">): number {
  return Math.min(elapsedMs, cpuMs);
}
