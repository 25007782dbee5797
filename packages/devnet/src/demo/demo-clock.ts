import { jobMarketAbi, queryMarketAbi } from "@quorate/abi";
import { pause } from "@quorate/core";
import { getAbiItem, type PublicClient } from "viem";

/**
 * Lets scenarios wait for a deadline without waiting in real time. A jump in chain time would make everyone else late,
 * so it only happens while all scenarios are waiting, and nobody else has a job or query open.
 */
export type DemoClock = {
  /** Registers a sequence of scenarios that runs alongside the others, until it ends. */
  track<T>(sequence: Promise<T>): Promise<T>;
  /** Resolves once a block is past the deadline, in Unix seconds. The caller must have exactly one job or query open. */
  passDeadline(deadline: number, signal: AbortSignal): Promise<void>;
};

const POLL_MS = 250;

const OPENINGS = [
  getAbiItem({ abi: jobMarketAbi, name: "JobOpened" }),
  getAbiItem({ abi: queryMarketAbi, name: "QuestionAsked" }),
];
const ENDINGS = [
  getAbiItem({ abi: jobMarketAbi, name: "JobSettled" }),
  getAbiItem({ abi: queryMarketAbi, name: "QuestionAnswered" }),
  getAbiItem({ abi: queryMarketAbi, name: "QuestionExpired" }),
];

export function createDemoClock(client: PublicClient): DemoClock {
  let sequences = 0;
  /** The earliest deadline comes first. */
  const waits: { readonly deadline: number }[] = [];

  const isIdle = async (): Promise<boolean> => waits.length >= sequences && (await countOpen(client)) <= waits.length;

  return {
    track(sequence) {
      sequences++;
      return sequence.finally(() => sequences--);
    },

    async passDeadline(deadline, signal) {
      const wait = { deadline };
      waits.push(wait);
      waits.sort((a, b) => a.deadline - b.deadline);

      try {
        for (;;) {
          const maySkip = waits[0] === wait && (await isIdle());
          const remaining = deadline + 1 - Number((await client.getBlock()).timestamp);
          if (remaining <= 0) return;

          if (maySkip) await advanceTime(client, remaining);
          else await pause(POLL_MS, signal);
          signal.throwIfAborted();
        }
      } finally {
        waits.splice(waits.indexOf(wait), 1);
      }
    },
  };
}

/** Counts the open jobs and queries of every market on the chain. */
async function countOpen(client: PublicClient): Promise<number> {
  // Endings first, so that a block in between can only raise the count.
  const ended = await client.getLogs({ events: ENDINGS, fromBlock: 0n });
  const opened = await client.getLogs({ events: OPENINGS, fromBlock: 0n });
  return opened.length - ended.length;
}

async function advanceTime(client: PublicClient, seconds: number): Promise<void> {
  await client.request({ method: "evm_increaseTime", params: [seconds] } as never);
  await client.request({ method: "evm_mine", params: [] } as never);
}
