import { jobMarketAbi } from "@quorate/abi";
import { escrowOf } from "@quorate/core";
import type { Hex } from "viem";
import type { MarketClient } from "../client.ts";

/**
 * Reads what settled jobs have cost, in base units and without gas, with two requests for logs. Other jobs are left
 * out.
 *
 * @param fromBlock A block before the first of them was opened.
 */
export async function readJobCosts(
  client: Pick<MarketClient, "public" | "market">,
  jobIds: readonly Hex[],
  fromBlock: number,
): Promise<ReadonlyMap<Hex, bigint>> {
  if (jobIds.length === 0) return new Map();
  const filter = {
    address: client.market,
    abi: jobMarketAbi,
    args: { jobId: [...jobIds] },
    fromBlock: BigInt(fromBlock),
    strict: true,
  } as const;
  const [opened, settled] = await Promise.all([
    client.public.getContractEvents({ ...filter, eventName: "JobOpened" }),
    client.public.getContractEvents({ ...filter, eventName: "JobSettled" }),
  ]);
  const escrows = new Map(
    opened.map(({ args: { jobId, request, spares, places } }) => [jobId, escrowOf({ ...request, spares, places })]),
  );
  return new Map(
    settled.flatMap(({ args: { jobId, refunded } }) => {
      const escrow = escrows.get(jobId);
      return escrow === undefined ? [] : [[jobId, escrow - refunded] as const];
    }),
  );
}
