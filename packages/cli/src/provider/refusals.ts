import type { Refusals } from "@quorate/agent/internal";
import { formatDuration } from "../input/units.ts";
import { AGENT_TIMEOUT_MS } from "../server/running.ts";

const MAX_SHOWN = 5;

/** Asks a running agent for its refusals. Undefined if it doesn't answer. */
export async function readRefusals(healthUrl: string): Promise<Refusals | undefined> {
  try {
    const response = await fetch(`${healthUrl}/refusals`, { signal: AbortSignal.timeout(AGENT_TIMEOUT_MS) });
    return response.ok ? ((await response.json()) as Refusals) : undefined;
  } catch {
    return undefined;
  }
}

/** The latest refusals, as lines of `provider status`. */
export function describeRefusals({ recent }: Refusals): readonly string[] {
  return recent.slice(0, MAX_SHOWN).flatMap(({ jobId, at, reasons }, index) => {
    const age = formatDuration(Math.max(1, Math.round((Date.now() - at) / 1_000)));
    return [
      `${(index === 0 ? "Refused" : "").padEnd(10)}${jobId}, ${age} ago`,
      ...reasons.map(({ code, message }) => `${"".padEnd(12)}${code}: ${message}`),
    ];
  });
}
