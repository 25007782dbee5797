import { setTimeout } from "node:timers/promises";
import type { Logger } from "@quorate/core";
import { domainError } from "@quorate/wire/internal";
import type { Domain } from "../domain.ts";
import { createQuestions } from "../storage/questions.ts";
import type { State } from "../storage/state.ts";

/** A period without open questions, for work that blocks the agent. A missed deadline would cost a bond. */
export type MaintenanceWindow = {
  /** Pauses quoting, waits until no question is open, runs the work and publishes its changes. */
  during<T>(work: () => T, signal: AbortSignal): Promise<T>;
  /** The agent's `question`, except that it throws `DOMAIN_BUSY` during maintenance. */
  readonly question: Domain["question"];
};

/** How often to check for open questions. */
const POLL_MS = 250;

/** Creates a {@link MaintenanceWindow} for a running agent. Tasks run one at a time. */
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
        // Building the tree is slow too. If it fails, the work still stands, and the next round publishes it.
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
