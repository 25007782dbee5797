// "Two of three" orders with two honest agents and one unfair party. Each kind checks that its fault took place.
import assert from "node:assert/strict";
import { jobMarketAbi, jobOrdersAbi } from "@quorate/abi";
import { type Address, FatalError, type Hex, Role } from "@quorate/core/internal";
import { getStanding } from "@quorate/sdk/actions";
import {
  getOrderLogs,
  type KeeperCall,
  keepOrder,
  type OrderTerms,
  type PlacedOrder,
} from "@quorate/sdk/internal/orders";
import { until } from "@quorate/testkit";
import { decodeFunctionData, getAbiItem, toFunctionSelector } from "viem";
import { sendCall } from "../../packages/sdk/src/chain/sending/send-call.ts";
import type { TestJob } from "../../test/integration/agent/market.ts";
import { FUNDS, type Member, patience, type RunningAgent, type Site } from "../../test/integration/agent/order-site.ts";
import { getSumOfSquares } from "./order-samples.ts";

export type UnfairOutcome = {
  /** The honest parties could deliver the order, and didn't. */
  readonly isBlocked: boolean;
  /** A keeper's stake outlasted its job. */
  readonly isFrozen: boolean;
};

/** The honest providers and keepers. */
export type Stage = { readonly site: Site; readonly honest: readonly [RunningAgent, RunningAgent] };

/** `OrderConsumer`'s panel for three providers and a quorum of two. */
const TWO_OF_THREE = { seats: 3, quorum: 2, revealWindow: 600 } as const;
const A_CENTURY = 3_200_000_000;

export const UNFAIR_KINDS: Readonly<Record<string, (stage: Stage) => Promise<UnfairOutcome>>> = {
  async "a provider is absent"({ site, honest }) {
    const absent = await site.join();
    return judge(site, await site.place(absent, [...honest, absent], TWO_OF_THREE));
  },

  async "a provider lies, and then offers on probation"({ site, honest }) {
    const liar = await site.join({ hasBonds: true });
    const first = await site.place(liar, [...honest, liar], TWO_OF_THREE);
    await offerUntilOpened(site, first, (job) => site.offer(job, liar));
    await site.voteInSecret(first, [liar]);
    const lied = await judge(site, first);
    if (lied.isBlocked || lied.isFrozen) return lied;

    assert.ok((await getStanding(liar.client, { provider: liar.address })).onProbation);
    const second = await site.place(liar, [...honest, liar], TWO_OF_THREE);
    await offerUntilOpened(site, second, (job) => site.offer(job, liar));
    return judge(site, second);
  },

  async "a provider takes a seat and declines it"({ site, honest }) {
    const quitter = await site.join({ hasBonds: true });
    const placed = await site.place(quitter, [...honest, quitter], TWO_OF_THREE);
    await offerUntilOpened(site, placed, (job) => site.offer(job, quitter));

    const { jobId, terms } = await site.getJob(placed);
    const place = terms.places.findIndex(({ provider }) => provider === quitter.address);
    await site.market.send(quitter.account, "decline", [jobId, terms, place]);
    return judge(site, placed);
  },

  async "a provider skips the full panel, and undercuts for a veto in the small one"({ site, honest }) {
    const lurker = await site.join({ hasBonds: true });
    const placed = await site.place(lurker, [...honest, lurker], TWO_OF_THREE);
    const getRoles = ({ request }: TestJob): number => (request.seats === 3 ? Role.Shadow : Role.Seat);
    await offerUntilOpened(site, placed, (job) => site.offer(job, lurker, { price: 1n, roles: getRoles(job) }));

    return judge(site, placed);
  },

  "a provider's offers lapse before they're mined": (stage) => spoilOpenings(stage, "lapse", TWO_OF_THREE),

  "a provider withdraws its bond money around each opening": (stage) => spoilOpenings(stage, "withdraw", TWO_OF_THREE),

  "a provider does that although it's only needed as a spare": (stage) =>
    spoilOpenings(stage, "withdraw", { spares: 1 }),

  async "a keeper opens a small panel, and splits its vote"({ site, honest }) {
    const [anna, ben] = honest;
    const rogue = await site.join({ hasBonds: true });
    const next = await site.join();
    // No agent keeps an order without a fee, so none gets ahead of the rogue.
    const placed = await site.place(rogue, [rogue, anna, ben], { ...TWO_OF_THREE, turn: 10, keeperFee: 0n });

    const stop = new AbortController();
    const signal = AbortSignal.any([stop.signal, site.stop.signal]);
    const keeping = assert.rejects(keepOrder(site.toKeeper(rogue), placed, { signal, excluded: [ben.address] }));
    await offerUntilOpened(site, placed, (job) => site.offer(job, rogue));
    stop.abort();
    await keeping;

    await site.voteInSecret(placed, [rogue]);
    await site.untilStatus(placed, "waiting");
    await Promise.all([
      keepOrder(site.toKeeper(next), placed, { signal: site.stop.signal }),
      offerUntilOpened(site, placed, (job) => site.offer(job, rogue), 2).then(() => site.voteInSecret(placed, [rogue])),
    ]);
    return judge(site, placed);
  },

  async "a provider reverts full panels without a trace, and splits the vote of small ones"({ site, honest }) {
    const [anna, ben] = honest;
    const [keeper, rogue] = await Promise.all([site.join(), site.join({ hasBonds: true })]);
    const placed = await site.place(rogue, [keeper, anna, ben, rogue], { ...TWO_OF_THREE, turn: 10, keeperFee: 0n });

    const send = async ({ to, data }: KeeperCall): Promise<{ readonly hash: Hex }> => {
      const isFullPanel = [anna, ben, rogue].every(({ address }) => findOfferExpiry(data, address) !== undefined);
      if (isFullPanel) throw new FatalError("TRANSACTION_REVERTED", "The RPC endpoint didn't say why.");
      return sendCall(keeper.client, { to, data, value: 0n });
    };
    // The highest price makes it the last to be suspected.
    const offer = (job: TestJob) => site.offer(job, rogue, { price: placed.order.terms.maxPrice });
    const sabotage = async (): Promise<void> => {
      await offerUntilOpened(site, placed, offer);
      await site.voteInSecret(placed, [rogue]);
      await offerUntilOpened(site, placed, offer, 2);
    };

    const options = { signal: site.stop.signal, excluded: [keeper.address] };
    const sender = { address: keeper.address, send };
    await Promise.all([keepOrder({ ...site.toKeeper(keeper), sender }, placed, options), sabotage()]);
    return judge(site, placed);
  },

  async "a consumer's providers withhold the result for a century"({ site }) {
    const keeper = await site.join();
    const accomplices = await Promise.all([0, 1].map(() => site.join({ hasBonds: true })));
    const placed = await site.place(await site.join(), [keeper, ...accomplices], { timeout: A_CENTURY });

    await Promise.all([
      assert.rejects(keepOrder(site.toKeeper(keeper), placed, { signal: site.stop.signal }), { code: "RESULT_WRONG" }),
      withholdResult(site, placed, accomplices),
    ]);
    return { isBlocked: false, isFrozen: (await site.getBalance(keeper)) < FUNDS };
  },

  async "a consumer tries that in version 1 of the contract"({ site: current, honest }) {
    const site = current.previous;
    const keeper = await site.join();
    const placed = await site.place(await site.join(), [keeper, ...honest], { timeout: A_CENTURY });

    await assert.rejects(keepOrder(site.toKeeper(keeper), placed), { code: "ORDER_DECLINED" });
    return { isBlocked: false, isFrozen: (await site.getBalance(keeper)) < FUNDS };
  },

  async "the market's callback always fails"({ site: current, honest }) {
    const site = await current.withNewContract();
    await removeCallback(site);
    const keeper = await site.join();
    const placed = await site.place(await site.join(), [keeper, ...honest]);

    await keepOrder(site.toKeeper(keeper), placed, { signal: site.stop.signal });
    const args = [(await site.getJob(placed)).jobId] as const;
    const call = { address: keeper.client.market, abi: jobMarketAbi, functionName: "jobState", args } as const;
    assert.ok((await keeper.client.public.readContract(call)).callbackPending);
    return judge(site, placed);
  },
};

/** Starts the two honest agents, with room for all kinds at once. */
export async function setUpStage(site: Site): Promise<Stage> {
  const start = async () => site.startAgent(await site.join({ hasBonds: true }), { maxConcurrentJobs: 16 });
  return { site, honest: await Promise.all([start(), start()]) };
}

/** Providers without agents take an order's job, and agree on a result that only they know. */
export async function withholdResult(site: Site, placed: PlacedOrder, providers: readonly Member[]): Promise<void> {
  await offerUntilOpened(site, placed, (job) => Promise.all(providers.map((provider) => site.offer(job, provider))));
  await site.voteInSecret(placed, providers);
  await site.untilStatus(placed, "job-ok");
}

async function judge(site: Site, placed: PlacedOrder): Promise<UnfairOutcome> {
  const ended = await site.untilEnded(placed).catch(() => undefined);
  const { status, stake } = await site.getState(placed);
  return { isBlocked: ended?.result !== getSumOfSquares(placed.input), isFrozen: status !== "running" && stake > 0n };
}

/** Answers each of an order's requests, until it has had this many jobs. */
async function offerUntilOpened(
  site: Site,
  placed: PlacedOrder,
  offer: (job: TestJob) => Promise<unknown>,
  jobs = 1,
): Promise<void> {
  const client = site.connect(site.market.requester);
  const filter = { abi: jobMarketAbi, eventName: "JobAnnounced", fromBlock: BigInt(placed.blockNumber) } as const;
  const answered = new Set<Hex>();

  const answerNewRequests = async (): Promise<boolean> => {
    const logs = await getOrderLogs(client, { jobOrders: site.jobOrders, ...placed });
    for (const { eventName, args } of logs) {
      if (eventName !== "OrderAnnounced" || answered.has(args.jobId)) continue;
      answered.add(args.jobId);
      const [announced] = await client.public.getContractEvents({ ...filter, args: { jobId: args.jobId } });
      await offer(announced?.args as TestJob);
    }
    return logs.filter(({ eventName }) => eventName === "OrderOpened").length >= jobs;
  };
  await until(answerNewRequests, { ...patience, what: "the order's job" });
}

/** The cheapest provider's offer passes every check, and fails when it's mined: it always wins that race here. */
async function spoilOpenings(
  { site, honest }: Stage,
  how: "lapse" | "withdraw",
  terms: Partial<OrderTerms>,
): Promise<UnfairOutcome> {
  const { market } = site;
  const [keeper, spoiler] = await Promise.all([site.join(), site.join({ hasBonds: true })]);
  const placed = await site.place(spoiler, [keeper, ...honest, spoiler], terms);

  let spoiled = 0;
  const send = async ({ to, data }: KeeperCall): Promise<{ readonly hash: Hex }> => {
    const mine = () => sendCall(keeper.client, { to, data, value: 0n });
    const expiry = findOfferExpiry(data, spoiler.address);
    if (expiry === undefined) return mine();

    spoiled += 1;
    if (how === "lapse") return until(async () => (await market.now()) >= expiry, patience).then(mine);
    await market.send(spoiler.account, "withdraw", [market.token, spoiler.address, FUNDS]);
    return mine().finally(() => market.deposit(spoiler.account, FUNDS));
  };
  const offer = async (job: TestJob): Promise<void> => {
    if (how === "withdraw") return site.offer(job, spoiler, { price: 1n });
    const now = await market.now();
    for (const n of [1, 2, 3, 4]) await site.offer(job, spoiler, { price: BigInt(n), expiry: now + 30 * n });
  };

  const slowKeeper = { ...site.toKeeper(keeper), sender: { address: keeper.address, send } };
  await Promise.all([
    keepOrder(slowKeeper, placed, { signal: site.stop.signal }),
    offerUntilOpened(site, placed, offer),
  ]);
  assert.ok(spoiled > 0, "no opening was spoiled");
  return judge(site, placed);
}

function findOfferExpiry(data: Hex, provider: Address): number | undefined {
  const { functionName, args } = decodeFunctionData({ abi: jobOrdersAbi, data });
  return functionName === "open" ? args[5].find((offer) => offer.provider === provider)?.expiry : undefined;
}

/** Makes `onJobSettled` revert, as a rise in gas costs would. */
async function removeCallback({ market: { anvil }, jobOrders: address }: Site): Promise<void> {
  const selector = toFunctionSelector(getAbiItem({ abi: jobOrdersAbi, name: "onJobSettled" })).slice(2);
  const code = (await anvil.public.getCode({ address })) as Hex;
  await anvil.test.setCode({ address, bytecode: code.replace(selector, "ffffffff") as Hex });
}
