import { setTimeout } from "node:timers/promises";
import type { Logger } from "@quorate/core";
import { domainError } from "@quorate/wire";
import type { Domain } from "../domain.ts";
import { createQuestions } from "../questions.ts";
import type { State } from "../state.ts";

/**
 * A time without open questions, for work during which the agent can do nothing else: a missed deadline costs a bond.
 */
export type MaintenanceWindow = {
  /** Stops new quotes, waits until no question is open, does the work and publishes what it changed. */
  during<T>(work: () => T, signal: AbortSignal): Promise<T>;
  /** The agent's own `question`, which says `DOMAIN_BUSY` meanwhile. */
  readonly question: Domain["question"];
};

/** Between two looks at the questions, ms. */
const POLL_MS = 250;

/**
 * Makes lulls for a running agent, one at a time.
 *
 * @param domain Agent.
 * @param logger Told when work has to wait.
 */
export function createMaintenanceWindow(
  domain: Pick<Domain, "question" | "publishDue">,
  state: State,
  logger: Logger,
): MaintenanceWindow {
  const questions = createQuestions(state);
  let isWanted = false;
  const open = (): number => {
    const { quoted, asked, proven } = questions.counts();
    return quoted + asked + proven;
  };
  return {
    async during(work, signal) {
      isWanted = true;
      try {
        if (open() > 0) logger.info("import_waits", { questions: open() });
        while (open() > 0) await setTimeout(POLL_MS, undefined, { signal }).catch(() => signal.throwIfAborted());
        const result = work();
        // Building the tree takes long as well. If it fails, the work is done all the same, and the next round
        // publishes.
        try {
          domain.publishDue();
        } catch (error) {
          logger.warn("publish_failed", { error });
        }
        return result;
      } finally {
        isWanted = false;
      }
    },
    async question(message) {
      if (isWanted) throw domainError("DOMAIN_BUSY", "The data provider is updating its records. Try again later.");
      return await domain.question(message);
    },
  };
}
