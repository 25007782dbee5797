import { checkOptions, FatalError, isQuorateError, type Request, ZERO_ADDRESS } from "@quorate/core/internal";
import { type Address, isAddressEqual } from "viem";
import type { MarketClient } from "../../chain/clients/market-client.ts";
import { read } from "../../chain/reading/read.ts";
import type { Selection } from "../../market/trust/select-offers.ts";
import { distributorAbi, readDistributorToken } from "./distributor.ts";

/** Parameters of {@link checkRewardJob}. */
export type CheckRewardJobParameters = {
  /** Address of the `RewardDistributor`. */
  readonly distributor: Address;
  /** The request, which needn't be open yet. */
  readonly request: Pick<Request, "contentHash" | "quorum">;
  /** The offers that it would be opened with. */
  readonly selection: Pick<Selection, "chosen">;
};

/**
 * Checks, before a job is paid for, that a `RewardDistributor` would take its result: as the next root, or as the
 * answer to the objection that is open. A distributor without `maxVoters` takes panels of any size, so their size isn't
 * checked.
 *
 * @throws FatalError `REWARD_DISTRIBUTOR_MISSING`, `REWARD_JOB_REFUSED` with every reason; what a read of the chain
 *   throws.
 */
export async function checkRewardJob(client: MarketClient, parameters: CheckRewardJobParameters): Promise<void> {
  checkOptions("checkRewardJob", parameters, { distributor: true, request: true, selection: true });
  const { distributor, request, selection } = parameters;
  await readDistributorToken(client, distributor);

  const contract = { address: distributor, abi: distributorAbi } as const;
  const voters = selection.chosen.filter(({ role }) => role !== "shadow").map(({ offer }) => offer.provider);
  const [market, agreed, quorum, [disputed, , , , objector], numbers] = await read(
    Promise.all([
      client.public.readContract({ ...contract, functionName: "market" }),
      client.public.readContract({ ...contract, functionName: "agreedContent" }),
      client.public.readContract({ ...contract, functionName: "quorum" }),
      client.public.readContract({ ...contract, functionName: "proposal" }),
      Promise.all(
        voters.map((voter) => client.public.readContract({ ...contract, functionName: "numberOf", args: [voter] })),
      ),
    ]),
  );

  const maxVoters = await read(client.public.readContract({ ...contract, functionName: "maxVoters" })).catch(
    (error: unknown) => {
      if (isQuorateError(error, "CONTRACT_ERROR_UNKNOWN")) return undefined;
      throw error;
    },
  );

  const [, , firstPanel] =
    objector === ZERO_ADDRESS
      ? [undefined, undefined, 0n]
      : await read(client.public.readContract({ ...contract, functionName: "panelOf", args: [disputed] }));

  const reasons: string[] = [];
  if (!isAddressEqual(market, client.market)) reasons.push(`It takes results from another market, ${market}.`);
  if (BigInt(agreed) === 0n) reasons.push("The sponsor hasn't agreed on a list. Have them call agreeOn first.");
  else if (agreed !== request.contentHash.toLowerCase())
    reasons.push(
      `The sponsor agreed on content ${agreed}, but this job has ${request.contentHash}. ` +
        "Use the agreed package unchanged: the same program version (such as reward-root@1.0), engine, limits, " +
        "settings, files and package key.",
    );
  if (request.quorum < quorum) reasons.push(`It needs a quorum of at least ${quorum}, not ${request.quorum}.`);
  if (maxVoters !== undefined && voters.length > maxVoters)
    reasons.push(
      `It allows ${maxVoters} seats and spares together, not ${voters.length}, ` +
        "so that others can answer an objection. Order fewer.",
    );

  for (const [index, number] of numbers.entries()) {
    if (number === 0n) reasons.push(`${voters[index]} isn't one of its providers. Choose another.`);
    else if ((firstPanel >> (number - 1n)) % 2n === 1n)
      reasons.push(`${voters[index]} was on the panel of the disputed job. Choose another.`);
  }

  if (reasons.length > 0)
    throw new FatalError(
      "REWARD_JOB_REFUSED",
      `The reward distributor wouldn't take this job's result, so don't open the job. ${reasons.join(" ")}`,
    );
}
