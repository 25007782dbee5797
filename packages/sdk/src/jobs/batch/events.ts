import { getChainTimeouts } from "@quorate/chain/internal";
import type { JobClient } from "../client.ts";
import type { EngineEvent, Session } from "../engine/session.ts";
import { getCurrent, type RunState } from "../engine/state.ts";
import { toBatchError } from "../steps/offers/choose-panel.ts";
import type { BatchEvent, BatchOptions, BatchProblem } from "./types.ts";

/** After so long without a result, on top of the chain's own time, people wonder whether it hangs. */
const STALLED_MS = 120_000;

/** Passes the engine's events on as `BatchEvent`s, and adds `stalled` until it's stopped. */
export function createBatchEmitter(
  { client, confirmations }: JobClient,
  state: RunState,
  { onEvent }: BatchOptions,
): { readonly emit: Session["emit"]; readonly stop: () => void } {
  const { confirmationMs, finalityMs } = getChainTimeouts(client.chainId, confirmations);
  // A job is opened, committed to and settled.
  const stalledMs = STALLED_MS + 3 * confirmationMs + finalityMs;

  const reportStall = (): void => {
    const current = state.parts.map((_, part) => getCurrent(state, part));
    const number = current.findIndex((attempt) => attempt?.isOpened && attempt.end === undefined);
    const jobId = current[number]?.jobId;
    if (jobId !== undefined) onEvent?.({ type: "stalled", number, jobId });
  };
  let timer = setTimeout(reportStall, stalledMs);

  return {
    emit(part, event) {
      if (event.type === "opened" || event.type === "settled") {
        clearTimeout(timer);
        timer = setTimeout(reportStall, stalledMs);
      }

      const batchEvent = toBatchEvent(state, part, event);
      if (batchEvent !== undefined) onEvent?.(batchEvent);
    },
    stop: () => clearTimeout(timer),
  };
}

export function toBatchProblem({ parts }: RunState, number: number, error: unknown): BatchProblem {
  return { number, jobId: parts[number]?.at(-1)?.jobId, error: toBatchError(error) };
}

function toBatchEvent(state: RunState, number: number, event: EngineEvent): BatchEvent | undefined {
  if (event.type === "leftOut") return event;
  if (event.type === "problem") return { type: "problem", ...toBatchProblem(state, number, event.error) };

  const attempt = getCurrent(state, number);
  if (attempt === undefined) return undefined;

  const job = { number, jobId: attempt.jobId };
  switch (event.type) {
    case "opened":
      return { type: "opened", ...job, escrow: event.opened.escrow };
    case "secondPanel":
      return { ...event, number };
    case "checking":
      return { type: "localRun", ...job, purpose: "check" };
    case "diagnosing":
      return { type: "localRun", ...job, purpose: "diagnose" };
    case "localRun":
      return event.purpose === "recover" ? { type: "localRun", ...job, purpose: "recover" } : undefined;
    case "checked":
      return { type: "checked", ...job, isDecided: attempt.check === "done", dishonest: attempt.end?.dishonest ?? [] };
    default:
      return undefined;
  }
}
