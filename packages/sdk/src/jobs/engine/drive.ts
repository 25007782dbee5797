import { filterSeatable, findCandidates } from "../second-panel.ts";
import { getAvailableFunds } from "./checks.ts";
import { explainFailure } from "./give-up.ts";
import { openPart } from "./open.ts";
import { planSteps, type Step } from "./plan.ts";
import { drawSample } from "./sample.ts";
import type { Problem, Session } from "./session.ts";
import { checkPart, collectPart, diagnosePart, followPart } from "./settle.ts";

/**
 * Plans and performs steps until every part has a result or a problem. Each step can be repeated after a crash: a job
 * is saved before it's paid for, and replaced only while no payment for it can reach the chain.
 */
export async function drive(session: Session): Promise<void> {
  const { state, running, call } = session;
  const tasks = new Map<Step, Promise<Step>>();

  try {
    for (;;) {
      call.signal?.throwIfAborted();
      for (const step of planSteps(state, session)) {
        running.add(step);
        tasks.set(step, runStep(session, step));
      }
      if (tasks.size === 0) return;

      const done = await Promise.race(tasks.values());
      running.delete(done);
      tasks.delete(done);
    }
  } finally {
    // The run may be unlocked only when nothing can pay or save any more.
    await Promise.allSettled(tasks.values());
    for (const { jobId } of state.parts.flat()) session.opener.release(jobId);
  }
}

/** A part's failure leaves the others alone. A failed check ends the call, since every result depends on the checks. */
async function runStep(session: Session, step: Step): Promise<Step> {
  try {
    await perform(session, step);
  } catch (error) {
    session.call.signal?.throwIfAborted();
    if (step.part === undefined || step.type === "check" || step.type === "diagnose") throw error;
    report(session, step.part, { error, isFinal: false });
  }
  return step;
}

async function perform(session: Session, step: Step): Promise<void> {
  switch (step.type) {
    case "request":
      return openPart(session, step.part, step);
    case "open":
      return openPart(session, step.part);
    case "settle":
      return followPart(session, step.part);
    case "collect":
      return collectPart(session, step.part);
    case "sample":
      drawSample(session.state, session.sampleRate);
      return session.save();
    case "check":
      return checkPart(session, step.part);
    case "diagnose":
      return diagnosePart(session, step.part);
    case "survey":
      return survey(session);
    case "giveUp": {
      const error = await explainFailure(session, step.part, step.obstacle);
      return report(session, step.part, { error, isFinal: true });
    }
    default:
      return step satisfies never;
  }
}

async function survey(session: Session): Promise<void> {
  const { client, state, options, call } = session;
  const [attempt] = state.parts.flat();
  const record = attempt && (await client.keyStore.get(attempt.jobId));
  // A batch may continue at another price.
  const job = record && { ...record, request: { ...record.request, priceCeiling: options.priceCeiling } };

  const online = await findCandidates(client, state.candidates, job, call.signal);
  const candidates = await filterSeatable(client, online, options);
  session.survey = { candidates, funds: await getAvailableFunds(session) };
}

function report(session: Session, part: number, problem: Problem): void {
  session.problems.set(part, problem);
  session.emit(part, { type: "problem", error: problem.error });
}
