import {
  commitmentSetTypes,
  Flag,
  getMinQuorum,
  type Hex,
  hashTerms,
  Outcome,
  openingOf,
  packSetSignature,
  typedDomain,
  ZERO_HASH,
} from "@quorate/core/internal";
import { resolveJobOptions } from "@quorate/sdk/internal/jobs";
import { type ContractTransactionResponse, getBytes, id, Wallet } from "ethers";
import { actorKey, mined, mutable, plain, TestMarket } from "../../test/integration/contracts/support/market.ts";

/**
 * How votes are submitted: by each agent, by one carrier for all commitments, or as a signed set with its reveals in
 * one call.
 */
export type VotingMode = "self" | "carried" | "set";
/** One measured job, with its gas by transaction, in order. */
export type Measurement = {
  readonly way: VotingMode;
  readonly seats: number;
  readonly quorum: number;
  readonly steps: readonly { readonly name: string; readonly gas: number }[];
  readonly gas: number;
  readonly transactions: number;
};

const digest = (text: string): Hex => id(text) as Hex;

/** Measures each voting mode with 2 to 7 seats at the minimum quorum, and the default panel of `quorate job run`. */
export async function measureJobs(): Promise<{ codeBytes: number; jobs: Measurement[]; defaultJob: Measurement }> {
  const market = await TestMarket.create();
  const { provider } = market.connection.ethers;
  const agents = market.providers.map((_, index) => new Wallet(actorKey(`agent ${index}`), provider));
  for (const [index, owner] of market.providers.entries()) {
    const { address } = agents[index] as Wallet;
    await market.rpc("hardhat_setBalance", address, "0x56bc75e2d63100000");
    await mined(market.market.connect(owner).authorize(address, market.token.target, 1_000_000n, 300, 2_000_000_000));
  }

  /** Runs one job with a unanimous panel and adds up its gas. */
  async function measure(way: VotingMode, seats: number, spares = 0): Promise<Measurement> {
    const quorum = getMinQuorum(seats);
    const steps: { name: string; gas: number }[] = [];
    const send = async (name: string, sending: Promise<ContractTransactionResponse>): Promise<void> => {
      steps.push({ name, gas: Number((await mined(sending)).gasUsed) });
    };
    // Use hashes as dense as real ones, so that calldata costs are realistic.
    const name = `${way} ${seats}`;
    const request = market.request({
      packageHash: digest(`package ${name}`),
      contentHash: digest(`content ${name}`),
      requirementsHash: digest(`requirements ${name}`),
      encryptionKey: digest(`encryption key ${name}`),
      seats,
      quorum,
      spares,
      commitWindow: 3_600,
      revealWindow: 3_600,
      flags: way === "set" ? Flag.SetVotes : 0,
    });
    const offers = await Promise.all(
      agents.slice(0, seats + spares).map((agent, place) => {
        const terms = { price: 900_000n - BigInt(place) * 1_001n, encryptionKey: digest(`key ${name} ${place}`) };
        return market.offer(request, market.providers[place] as Wallet, terms, agent);
      }),
    );
    const opening = market.market.connect(market.requester).open(request, spares, plain(offers));
    await send("open", opening);
    let facts = await market.follow(undefined, opening);
    const { jobId } = facts;
    const terms = plain(facts.terms);
    const votes = agents.slice(0, seats).map((_, place) => market.vote(facts, place, Outcome.Ok, digest("result")));
    const commitments = votes.map((vote) => market.commitment(vote));
    const openings = plain(votes.map((vote, place) => openingOf(place, vote)));
    const contract = market.market.connect(market.carrier);
    if (way === "self") {
      for (const [place, commitment] of commitments.entries()) {
        const commit = market.market.connect(agents[place] as Wallet).commit(jobId, terms, place, commitment);
        await send(`commit ${place}`, commit);
        facts = await market.follow(facts, commit);
      }
    } else if (way === "carried") {
      const signing = commitments.map((each, place) => market.carried(facts, place, each, agents[place]));
      const commit = contract.commitBySig(jobId, terms, await Promise.all(signing));
      await send("commitBySig", commit);
      facts = await market.follow(facts, commit);
    }
    let reveal: Promise<ContractTransactionResponse>;
    if (way === "set") {
      const byPlace = offers.map((_, place) => commitments[place] ?? ZERO_HASH);
      const message = { jobId, termsHash: hashTerms(facts.terms), commitments: byPlace };
      const signing = agents.slice(0, seats).map(async (agent) => {
        const domain = typedDomain(market.domain);
        return packSetSignature((await agent.signTypedData(domain, mutable(commitmentSetTypes), message)) as Hex);
      });
      reveal = contract.revealSet(jobId, terms, [], [], openings, await Promise.all(signing));
    } else reveal = contract.reveal(jobId, terms, plain(facts.commitments), openings);
    await send(way === "set" ? "revealSet" : "reveal", reveal);
    facts = await market.follow(facts, reveal);
    if (facts.settled?.outcome !== Outcome.Ok) throw new Error("the measured job did not settle as it should");
    const gas = steps.reduce((sum, step) => sum + step.gas, 0);
    return { way, seats, quorum, steps, gas, transactions: steps.length };
  }

  const ways = ["self", "carried", "set"] as const;
  // Initialize the storage slots of every account, standing and the burned total before measuring.
  for (const way of ways) await measure(way, 7);
  const jobs: Measurement[] = [];
  for (const way of ways) for (const seats of [2, 3, 4, 5, 6, 7]) jobs.push(await measure(way, seats));
  const defaults = resolveJobOptions({ token: market.token.target as Hex, priceCeiling: 1n });
  const defaultJob = await measure(defaults.setVotes ? "set" : "carried", defaults.seats, defaults.spares);
  return { codeBytes: getBytes(await provider.getCode(market.domain.market)).length, jobs, defaultJob };
}
