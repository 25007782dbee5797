import { Verdict } from "@quorate/core/internal";
import type { Address, Hex } from "viem";
import type { RequesterContext } from "../context.ts";
import type { JobUpdate } from "../tracking/job-feed.ts";
import type { Panel } from "./panel.ts";

const MAX_REMEMBERED = 1_024;

/** Keeps what a watch saw of a settlement, which saves the next `readPanel` its search. */
export function rememberPanel(context: RequesterContext, jobId: Hex, { facts, settledIn }: JobUpdate): void {
  const { panels } = context.steps;
  if (panels.size >= MAX_REMEMBERED) panels.clear();
  const isPruned = facts?.settled === undefined || settledIn === undefined;
  panels.set(
    jobId.toLowerCase() as Hex,
    isPruned ? "pruned" : buildPanel(facts.terms.places, facts.settled, settledIn),
  );
}

/** Returns what a watch saw of a settlement, once. */
export function takeWatchedPanel(context: RequesterContext, jobId: Hex): Panel | "pruned" | undefined {
  const seen = context.steps.panels.get(jobId);
  context.steps.panels.delete(jobId);
  return seen;
}

/** @param settledAt The block of the settlement. */
export function buildPanel(
  places: readonly { readonly provider: Address }[],
  { resultHash, results }: { readonly resultHash: Hex; readonly results: readonly { readonly verdict: number }[] },
  settledAt: number,
): Panel {
  const providers = places.map(({ provider }) => provider);
  const aligned = results.map(({ verdict }) => verdict === Verdict.Aligned);
  return { resultHash, providers, aligned, settledAt };
}
