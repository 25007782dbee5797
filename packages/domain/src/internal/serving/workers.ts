// Both sides of remote proving. The worker sees only the record in question, and stores nothing.
import type { Tasks, Workers } from "@quorate/cluster";
import type { Logger } from "@quorate/core";
import type { ProverPort } from "./answer-context.ts";

const KIND = "prove";
/** Maximum wait for a free worker, since long programs may occupy all slots. */
const QUEUE_MS = 5_000;

type Task = readonly [circuit: Parameters<ProverPort["prove"]>[0], inputs: Parameters<ProverPort["prove"]>[1]];
type Proved = Awaited<ReturnType<ProverPort["prove"]>>;

/** The data provider's side. It falls back to proving locally, because a late answer costs the bond. */
export function createWorkerProver(
  workers: Pick<Workers, "slots" | "run">,
  own: ProverPort,
  logger: Logger,
): ProverPort {
  return {
    slots: () => Math.max(1, workers.slots(KIND)),
    async prove(circuit, inputs, { signal }) {
      try {
        if (workers.slots(KIND) > 0)
          return (await workers.run(KIND, [circuit, inputs] satisfies Task, { signal, queueMs: QUEUE_MS })) as Proved;
        logger.warn("proving_here", { reason: "no worker is running" });
      } catch (error) {
        signal.throwIfAborted();
        logger.warn("proving_here", { reason: (error as Error).message });
      }
      return await own.prove(circuit, inputs, { signal });
    },
  };
}

/**
 * Creates the `runWorker` tasks that generate data providers' proofs.
 *
 * @param prover From `createProver`, with the same proving keys as the data provider.
 */
export function proofTasks(prover: ProverPort): Tasks {
  return { [KIND]: ([circuit, inputs]: Task, signal) => prover.prove(circuit, inputs, { signal }) };
}
