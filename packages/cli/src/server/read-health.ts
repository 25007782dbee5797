import { pause } from "@quorate/core/internal";
import type { Context } from "../framework/context.ts";
import { AGENT_TIMEOUT_MS } from "./running.ts";

type Check = { readonly ok: boolean; readonly detail?: string; readonly warnings?: readonly string[] };

/** Reads a running agent's health report. It starts with "ready" if all checks pass. */
export async function readHealth(url: string): Promise<string> {
  try {
    const response = await fetch(`${url}/ready`, { signal: AbortSignal.timeout(AGENT_TIMEOUT_MS) });
    const { checks } = (await response.json()) as { checks: Record<string, Check> };
    const lines = Object.entries(checks).flatMap(([name, { ok, detail = "failed", warnings = [] }]) => [
      ...(ok ? [] : [`${name}: ${detail}`]),
      ...warnings.map((warning) => `warning: ${warning}`),
    ]);
    return [response.ok ? "ready" : "not ready", ...lines].join("\n          ");
  } catch {
    return "its health server doesn't answer. Its log says why";
  }
}

/** An agent without gas, a bond or a policy keeps running, but takes no work. */
export async function warnUnlessReady(
  { output, signal }: Context,
  healthUrl: string,
  work: "jobs" | "queries",
): Promise<void> {
  if ((await readHealth(healthUrl)).startsWith("ready")) return;
  // A block that is still being processed is no reason to warn.
  await pause(3_000, signal).catch(() => {});
  const health = await readHealth(healthUrl);
  if (!health.startsWith("ready") && !signal.aborted) output.warn(`The agent takes no ${work}: ${health}`);
}
