import { jobMarketAbi, jobOrdersAbi, queryMarketAbi } from "@quorate/abi";
import { pause } from "@quorate/core/internal";
import { getAbiItem, type PublicClient } from "viem";

/**
 * Lets scenarios wait for a deadline without waiting in real time. A jump in chain time would make everyone else late,
 * so it only happens while no scenario is at work, and nobody else has a job, query or order open.
 */
export type DemoClock = {
  /** Registers a sequence of scenarios that runs alongside the others, until it ends. */
  track<T>(sequence: Promise<T>): Promise<T>;
  /** Resolves once a block is past the deadline, in Unix seconds. The caller must have exactly one job or query open. */
  passDeadline(deadline: number, signal: AbortSignal): Promise<void>;
  /** A sequence calls this between scenarios, where a jump for the other sequences does it no harm. */
  allowSkip(): Promise<void>;
};

const POLL_MS = 250;

const OPENINGS = [
  getAbiItem({ abi: jobMarketAbi, name: "JobOpened" }),
  getAbiItem({ abi: queryMarketAbi, name: "QuestionAsked" }),
  getAbiItem({ abi: jobOrdersAbi, name: "OrderPlaced" }),
];
const ENDINGS = [
  getAbiItem({ abi: jobMarketAbi, name: "JobSettled" }),
  getAbiItem({ abi: queryMarketAbi, name: "QuestionAnswered" }),
  getAbiItem({ abi: queryMarketAbi, name: "QuestionExpired" }),
  getAbiItem({ abi: jobOrdersAbi, name: "OrderDelivered" }),
  getAbiItem({ abi: jobOrdersAbi, name: "OrderFailed" }),
];

export function createDemoClock(client: PublicClient): DemoClock {
  let sequences = 0;
  /** The earliest deadline comes first. */
  const waits: { readonly deadline: number }[] = [];

  const getSecondsLeft = async (deadline: number): Promise<number> =>
    deadline + 1 - Number((await client.getBlock()).timestamp);

  /** Skips to the earliest deadline, if every sequence but `paused` of them waits for one. */
  async function skipIfIdle(paused: number): Promise<void> {
    const [first] = waits;
    if (first === undefined || waits.length + paused < sequences) return;
    if ((await countOpen(client)) > waits.length) return;

    const seconds = await getSecondsLeft(first.deadline);
    if (seconds > 0) await advanceTime(client, seconds);
  }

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
        while ((await getSecondsLeft(deadline)) > 0) {
          await pause(POLL_MS, signal);
          if (waits[0] === wait) await skipIfIdle(0);
        }
      } finally {
        waits.splice(waits.indexOf(wait), 1);
      }
    },

    allowSkip: () => skipIfIdle(1),
  };
}

/** Counts the open jobs, queries and orders of every market on the chain. */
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
