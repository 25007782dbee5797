// What became of the providers' bonds, according to the chain.
import { jobMarketAbi, queryMarketAbi } from "@quorate/abi";
import { Verdict } from "@quorate/core/internal";
import type { Hex } from "viem";
import type { World } from "./world.ts";

export type Bonds = {
  /** Burned, or still locked or on hold, although the rules let their owners have them back. */
  readonly bondsLost: number;
  /** Burned because their owner was away at a deadline, which nothing that they do later can change. */
  readonly bondsForfeited: number;
};

/** @param overdue - The query whose deadline the story lets pass. */
export async function countBonds({ chain, address, queryMarket }: World, overdue: Hex): Promise<Bonds> {
  const all = { fromBlock: 0n, strict: true } as const;
  const jobs = { address, abi: jobMarketAbi, ...all } as const;
  const queries = { address: queryMarket, abi: queryMarketAbi, ...all } as const;
  const [opened, settled, held, asked, answered, expired] = await Promise.all([
    chain.public.getContractEvents({ ...jobs, eventName: "JobOpened" }),
    chain.public.getContractEvents({ ...jobs, eventName: "JobSettled" }),
    chain.public.getContractEvents({ ...jobs, eventName: "BondQuarantined" }),
    chain.public.getContractEvents({ ...queries, eventName: "QuestionAsked" }),
    chain.public.getContractEvents({ ...queries, eventName: "QuestionAnswered" }),
    chain.public.getContractEvents({ ...queries, eventName: "QuestionExpired" }),
  ]);
  const claimed = await chain.public.getContractEvents({ ...jobs, eventName: "QuarantineClaimed" });

  const lockedInJobs = opened
    .filter(({ args }) => !settled.some((event) => event.args.jobId === args.jobId))
    .flatMap(({ args }) => args.places).length;
  // If nobody revealed, everyone is late, but nothing is burned.
  const burnedInJobs = settled
    .filter(({ args }) => args.burnt > 0n)
    .flatMap(({ args }) => args.results.filter(({ verdict }) => verdict === Verdict.Late)).length;
  const onHold = held.length - claimed.filter(({ args }) => !args.burnt).length;

  const bondsForfeited = expired.filter(({ args }) => args.id === overdue).length;
  const lostInQueries = asked.length - answered.length - bondsForfeited;
  return { bondsLost: lockedInJobs + burnedInJobs + onHold + lostInQueries, bondsForfeited };
}
