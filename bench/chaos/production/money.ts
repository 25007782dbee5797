// Everyone withdraws, and the chain says what was done and paid.
import assert from "node:assert/strict";
import { jobMarketAbi, jobOrdersAbi, queryMarketAbi } from "@quorate/abi";
import { type Address, erc20Abi, isAddressEqual, zeroAddress } from "viem";
import { type Party, succeed } from "../../../test/e2e/launch/guide.ts";
import { getMember, getSteps, type Market, PROVIDERS, type } from "./market.ts";
import type { Rehearsal, Tally } from "./work.ts";

export type Outcome = Tally & Record<"done" | "answered" | "delivered" | "paidTwice" | "bondsLost", number>;

/** From contracts/types/Job.sol. */
const ACCEPTED = 4;
const [FAULT, LATE] = [6, 8];

const HISTORY = { fromBlock: 0n, strict: true } as const;

export async function leave({ market, lender }: Rehearsal): Promise<void> {
  await Promise.all(lender.replicas.map((replica) => replica.stop()));
  await Promise.all([
    ...getSteps("Leave").map((step) => succeed(type(market, step))),
    withdraw(market.getParty("Lender"), "jobs"),
    withdraw(market.getParty("Site"), "queries"),
  ]);
}

/** A requester deposits only what it lacks, so it may have no refunds. */
async function withdraw(requester: Party, market: "jobs" | "queries"): Promise<void> {
  const { code, log } = await requester.type(`quorate account withdraw all --market ${market}`).finished;
  assert.ok(code === 0 || log.includes("There's nothing to move"), log);
}

async function readHistory({ geth: { public: node }, contracts }: Market) {
  const jobs = { address: contracts.market, abi: jobMarketAbi, ...HISTORY };
  const queries = { address: contracts.queryMarket, abi: queryMarketAbi, ...HISTORY };
  const orders = { address: contracts.jobOrders, abi: jobOrdersAbi, ...HISTORY };
  return {
    opened: await node.getContractEvents({ ...jobs, eventName: "JobOpened" }),
    settled: await node.getContractEvents({ ...jobs, eventName: "JobSettled" }),
    asked: await node.getContractEvents({ ...queries, eventName: "QuestionAsked" }),
    answered: await node.getContractEvents({ ...queries, eventName: "QuestionAnswered" }),
    expired: await node.getContractEvents({ ...queries, eventName: "QuestionExpired" }),
    delivered: await node.getContractEvents({ ...orders, eventName: "OrderDelivered" }),
  };
}

export async function readOutcome({ market, tally: { jobs, checks, orders, wrong } }: Rehearsal): Promise<Outcome> {
  const { opened, settled, asked, answered, expired, delivered } = await readHistory(market);
  const accepted = new Set(settled.flatMap(({ args }) => (args.status === ACCEPTED ? args.jobId : [])));
  const direct = opened.filter(({ args }) => !isAddressEqual(args.requester, market.contracts.jobOrders));
  const verdicts = settled.flatMap(({ args }) => args.results.map(({ verdict }) => verdict));

  return {
    jobs,
    done: direct.filter(({ args }) => accepted.has(args.jobId)).length,
    checks,
    answered: answered.length,
    orders,
    delivered: delivered.length,
    wrong,
    paidTwice: Math.max(0, opened.length - jobs - orders) + Math.max(0, asked.length - checks),
    bondsLost: verdicts.filter((verdict) => verdict === FAULT || verdict === LATE).length + expired.length,
  };
}

/** The contracts are empty, and the sellers' own accounts have gained exactly what the buyers paid. */
export async function checkMoney({ market }: Rehearsal): Promise<void> {
  const { geth, contracts } = market;
  const token = { address: market.token.address, abi: erc20Abi };
  const transfers = await geth.public.getContractEvents({ ...token, eventName: "Transfer", ...HISTORY });
  const payments = transfers.map(({ args }) => args).filter(({ from }) => from !== zeroAddress);
  const total = (side: "from" | "to", account: Address): bigint =>
    sum(payments.filter((payment) => isAddressEqual(payment[side], account)).map(({ value }) => value));
  const getGain = (account: Address): bigint => total("to", account) - total("from", account);
  const getGainOf = (name: string): bigint => getGain(getMember(market, name).address);

  assert.deepEqual([contracts.market, contracts.queryMarket, contracts.jobOrders].map(getGain), [0n, 0n, 0n]);

  const { asked } = await readHistory(market);
  const price = sum(asked.map(({ args }) => args.quote.price));
  assert.deepEqual([getGainOf("Harbor"), getGainOf("Site")], [price, -price]);

  const gains = PROVIDERS.map(getGainOf);
  assert.ok(
    gains.every((gain) => gain >= 0n),
    `${gains}`,
  );
  assert.equal(sum(gains), -getGainOf("Lender") - getGainOf("Consumer"));
}

function sum(amounts: readonly bigint[]): bigint {
  return amounts.reduce((total, amount) => total + amount, 0n);
}
