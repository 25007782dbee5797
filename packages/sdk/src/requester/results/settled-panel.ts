import { Verdict } from "@quorate/core";
import type { Address, Hex } from "viem";
import { findJobLog } from "../../actions/job-logs.ts";
import { explain, type RequesterContext } from "../context.ts";
import type { JobRecord } from "../storage/record.ts";
import type { JobUpdate } from "../tracking/job-feed.ts";
import type { SettledPanel } from "./deliveries.ts";
import { readSavedEvidence } from "./saved-evidence.ts";

type Panel = SettledPanel & {
  /** The block of the settlement. */
  readonly settledAt: number;
  /** The block of the opening, if it had to be searched. */
  readonly openedAt?: number;
  /** Whether it was read from the job's saved evidence. */
  readonly isSaved?: true;
};

const MAX_REMEMBERED = 1_024;

const watched = new WeakMap<RequesterContext, Map<Hex, Panel>>();

/** Keeps what a watch saw of a settlement, which saves the next {@link readPanel} its search. */
export function rememberPanel(context: RequesterContext, { facts, settledIn }: JobUpdate): void {
  if (facts?.settled === undefined || settledIn === undefined) return;
  const panels = watched.get(context) ?? new Map<Hex, Panel>();
  watched.set(context, panels);

  if (panels.size >= MAX_REMEMBERED) panels.clear();
  panels.set(facts.jobId, buildPanel(facts.terms.places, facts.settled, settledIn));
}

/**
 * Finds who voted with the quorum. Without that, deliveries are tried in any order.
 *
 * @param hashPrefix Of the result that the contract has now. A reorg may have changed it since the watch.
 */
export async function readPanel(
  context: RequesterContext,
  { jobId, createdAtBlock }: JobRecord,
  hashPrefix: Hex,
): Promise<Panel | undefined> {
  const seen = watched.get(context)?.get(jobId);
  watched.get(context)?.delete(jobId);
  if (seen?.resultHash.startsWith(hashPrefix)) return seen;

  try {
    const saved = await readSavedEvidence(context, jobId);
    if (saved !== undefined) {
      const { opened, settled } = saved.events;
      return { ...buildPanel(opened.args.places, settled.args, settled.blockNumber), isSaved: true };
    }

    const [opened, settled] = await Promise.all([
      findJobLog(context, jobId, "JobOpened", createdAtBlock),
      findJobLog(context, jobId, "JobSettled", createdAtBlock),
    ]);
    if (opened === undefined || settled === undefined) return undefined;
    return { ...buildPanel(opened.args.places, settled.args, settled.blockNumber), openedAt: opened.blockNumber };
  } catch (error) {
    context.logger.warn("result.panel-failed", { jobId, ...explain(error) });
    return undefined;
  }
}

function buildPanel(
  places: readonly { readonly provider: Address }[],
  { resultHash, results }: { readonly resultHash: Hex; readonly results: readonly { readonly verdict: number }[] },
  settledAt: number,
): Panel {
  const providers = places.map(({ provider }) => provider);
  const aligned = results.map(({ verdict }) => verdict === Verdict.Aligned);
  return { resultHash, providers, aligned, settledAt };
}
