// Both sides of remote proving. The worker sees only the record in question, and stores nothing.
import type { Tasks, Workers } from "@quorate/cluster/internal";
import type { Logger } from "@quorate/core";
import type { ProverPort } from "./answer-context.ts";

const KIND = "prove";
/** Maximum wait for a free worker, since long programs may occupy all slots. */
const QUEUE_MS = 5_000;

type Task = readonly [circuit: Parameters<ProverPort["prove"]>[0], inputs: Parameters<ProverPort["prove"]>[1]];
type Proved = Awaited<ReturnType<ProverPort["prove"]>> & { readonly keyHash?: string | undefined };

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
        if (workers.slots(KIND) === 0) throw new Error("no worker is running");

        const task: Task = [circuit, inputs];
        const { keyHash, ...proved } = (await workers.run(KIND, task, { signal, queueMs: QUEUE_MS })) as Proved;
        // Other keys cost the bond, and unverified ones can publish the record.
        if (keyHash !== own.getKeyHash?.(circuit)) throw new Error("the worker has other keys, or needs an upgrade");
        return proved;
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
  return {
    [KIND]: async ([circuit, inputs]: Task, signal): Promise<Proved> => ({
      ...(await prover.prove(circuit, inputs, { signal })),
      keyHash: prover.getKeyHash?.(circuit),
    }),
  };
}
