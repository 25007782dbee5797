import { pause } from "@quorate/core";
import type { Context } from "../framework/context.ts";

/** Reads a running agent's health report. */
export async function readHealth(url: string): Promise<string> {
  try {
    // Each check may take 5 s, and does if an RPC endpoint is down.
    const response = await fetch(`${url}/ready`, { signal: AbortSignal.timeout(6_000) });
    if (response.ok) return "ready";
    const { checks } = (await response.json()) as { checks: Record<string, { ok: boolean; detail?: string }> };
    const failed = Object.entries(checks).filter(([, { ok }]) => !ok);
    return `not ready${failed.map(([name, { detail }]) => `\n          ${name}: ${detail ?? "failed"}`).join("")}`;
  } catch {
    return "its health server doesn't answer. Its log says why";
  }
}

/** An agent without gas, a bond or a policy keeps running, but takes no work. */
export async function warnUnlessReady(
  { output, signal }: Context,
  healthUrl: string,
  work: "jobs" | "questions",
): Promise<void> {
  if ((await readHealth(healthUrl)) === "ready") return;
  // A block that is still being processed is no reason to warn.
  await pause(3_000, signal).catch(() => {});
  const health = await readHealth(healthUrl);
  if (health !== "ready" && !signal.aborted) output.warn(`The agent takes no ${work}: ${health}`);
}
