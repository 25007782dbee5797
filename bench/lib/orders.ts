// Orders from contracts on the local market, with faults injected from outside the agents.
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { jobMarketAbi, jobOrdersAbi } from "@quorate/abi";
import { type Address, type Hex, pause, Verdict } from "@quorate/core/internal";
import type { MarketClient } from "@quorate/sdk";
import {
  depositOrderFunds,
  getOrderState,
  hasOrderEnded,
  type OrderState,
  type OrderTerms,
  type PlacedOrder,
  publishOrderProgram,
  toPlacedOrder,
} from "@quorate/sdk/internal/orders";
import { freePorts } from "@quorate/testkit";
import { createRelayClient } from "@quorate/wire";
import { type Abi, createWalletClient, encodeDeployData, encodeFunctionData, http, parseEventLogs, sha256 } from "viem";
import { generatePrivateKey, privateKeyToAccount } from "viem/accounts";
import type { LocalMarket, Provider } from "../../packages/devnet/src/market.ts";
import { dollars } from "../../packages/devnet/src/organizations.ts";
import { sendCall } from "../../packages/sdk/src/chain/sending/send-call.ts";
import { bundledDevnet } from "../../scripts/lib/programs.ts";
import { readSources, runCompiler } from "../../scripts/verify/solidity.ts";
import { CHEATS, type Cheat, cheat } from "./cheating-keeper.ts";
import { isSmoke, pickSize } from "./options.ts";
import { encodeNumber, findTimeout, getSumOfSquares, squares } from "./order-samples.ts";

export type OrderFigures = {
  readonly orders: number;
  readonly delivered: number;
  /** Ended without a result. */
  readonly refunded: number;
  /** Delivered with other bytes than the right ones, or refunded although the program succeeds. */
  readonly wrong: number;
  /** Not ended when time was up. */
  readonly stuck: number;
  readonly gasMedian: number;
  /** From placing an order to its end. */
  readonly blocksMedian: number;
};

type Fault = Cheat | "kill" | "revert" | "fail";
/** Repeats. One order in twenty fails on its own input, so it can't be delivered. */
const FAULTS: readonly (Fault | undefined)[] = [
  ...[undefined, "kill", "input", "revert", "keys", undefined, "result", "fail"],
  ...Array<undefined>(12).fill(undefined),
] as const;
/** Whether a kill, a cheat or a lie takes place depends on who is faster, so a smoke run requires none. */
const SMOKE_FAULTS: typeof FAULTS = [undefined, "revert"];
/** Enough to have every fault, and for nine in ten to be deliverable. */
export const MIN_ORDERS: number = pickSize(10, SMOKE_FAULTS.length);
const CONCURRENCY = 6;
const ORDER_TIMEOUT_MS = 900_000;
/** Longer than a turn, so that the other keepers step in. */
const DOWNTIME_MS = 35_000;
/** The cheapest provider, so it's seated until it's caught. */
const LIAR = "dune";
/** The most expensive provider is rarely seated, so its jobs settle while it's down. */
const VICTIM = "cirrus";
const SOURCE = "bench/lib/SquaresConsumer.sol";

type Consumer = { readonly address: Address; readonly terms: OrderTerms; nonce: bigint };
type Site = {
  readonly market: LocalMarket;
  readonly jobOrders: Address;
  readonly abi: Abi;
  readonly owner: MarketClient;
  readonly cheater: MarketClient;
  readonly consumers: readonly [honest: Consumer, reverting: Consumer];
  readonly signal: AbortSignal;
};

export async function measureOrders(count: number): Promise<OrderFigures> {
  const { startLocalMarket } = await bundledDevnet();
  const above = mkdtempSync(join(tmpdir(), "quorate-bench-"));
  const market = await startLocalMarket({
    folder: join(above, "market"),
    port: await freePorts(3),
    blockTimeMs: 1_000,
    corruptRuns: { [LIAR]: 1_000_000 },
    onStep: (step) => console.error(step),
  });
  const stop = new AbortController();
  try {
    const site = await setUp(market, stop.signal);
    const placed: PlacedOrder[] = [];
    const faults: Promise<string>[] = [];
    let placing: Promise<unknown> = Promise.resolve();
    const plan = pickSize(FAULTS, SMOKE_FAULTS);
    const indexes = Array.from({ length: count }).keys();
    const work = async (): Promise<void> => {
      for (const index of indexes) {
        const fault = plan[index % plan.length];
        // One at a time, since the consumer's nonce is part of the ID that decides the first keeper.
        const next = placing.then(() => place(site, index, fault));
        placing = next;
        const order = await next;
        placed.push(order);
        if (fault === "kill") faults.push(killKeeper(site, order));
        if (CHEATS.includes(fault as Cheat)) faults.push(cheatOn(site, order, fault as Cheat));
        const { status } = await waitFor(site, order, (state) => hasOrderEnded(state.status));
        console.error(`order ${index + 1} of ${count}${fault ? ` (${fault})` : ""}: ${status}`);
      }
    };
    await Promise.all(Array.from({ length: CONCURRENCY }, work));
    return await readFigures(site, placed, await Promise.all(faults));
  } finally {
    stop.abort();
    await market.stop();
    rmSync(above, { recursive: true, force: true });
  }
}

async function setUp(market: LocalMarket, signal: AbortSignal): Promise<Site> {
  const { client, deployment, providers } = market;
  const { chainId, token } = deployment;
  const jobOrders = deployment.jobOrders as Address;
  const [owner, cheater] = [0, 1].map((): MarketClient => {
    const wallet = createWalletClient({
      account: privateKeyToAccount(generatePrivateKey()),
      transport: http(market.rpc),
    });
    return { public: client, wallet, chainId, market: deployment.market };
  }) as [MarketClient, MarketClient];
  const { createFaucet } = await bundledDevnet();
  const amount = dollars(1_000_000);
  await createFaucet(client, token).fund(
    [owner, cheater].map((each) => ({ account: getAddress(each), ether: "100", tokens: 2n * amount })),
  );
  const settings = {
    optimizer: { enabled: true },
    outputSelection: { [SOURCE]: { "*": ["abi", "evm.bytecode.object"] } },
  };
  const { contracts, errors } = runCompiler(readSources([SOURCE]), { ...settings, viaIR: true });
  const compiled = contracts?.[SOURCE]?.SquaresConsumer as
    | { abi: Abi; evm: { bytecode: { object: string } } }
    | undefined;
  if (compiled === undefined) throw new Error(`${errors?.map((error) => error.formattedMessage)}`);
  const { abi } = compiled;
  // After the liar, so that an honest keeper has the next turn.
  const listed = providers.map(({ provider }) => provider).toSpliced(1, 0, getAddress(cheater));
  const deploy = async (reverts: boolean): Promise<Consumer> => {
    const args = [jobOrders, token, listed, dollars(150), reverts];
    const data = encodeDeployData({ abi, bytecode: `0x${compiled.evm.bytecode.object}`, args });
    const address = (await sendCall(owner, { to: undefined, data, value: 0n })).receipt.contractAddress as Address;
    await depositOrderFunds(owner, { jobOrders, token, account: address, amount });
    const terms = (await client.readContract({ address, abi, functionName: "orderTerms" })) as OrderTerms;
    return { address, terms: { ...terms, timeout: 86_400 }, nonce: 0n };
  };
  await Promise.all([
    publishOrderProgram(owner, { jobOrders, program: squares }),
    depositOrderFunds(cheater, { jobOrders, token, amount }),
  ]);
  return { market, jobOrders, abi, owner, cheater, consumers: [await deploy(false), await deploy(true)], signal };
}

function getAddress({ wallet }: MarketClient): Address {
  return wallet?.account?.address as Address;
}

function getVictim({ market }: Site): Provider {
  return market.providers.find(({ slug }) => slug === VICTIM) as Provider;
}

/** Places an order through a consumer. A fault of the first keeper decides who that is, and otherwise chance does. */
async function place(site: Site, index: number, fault: Fault | undefined): Promise<PlacedOrder> {
  const consumer = site.consumers[fault === "revert" ? 1 : 0];
  const { address, terms } = consumer;
  const input = encodeNumber(fault === "fail" ? 0 : 1_000 + index);
  const order = { consumer: address, nonce: consumer.nonce++, programId: squares.id, inputHash: sha256(input), terms };
  const isCheat = CHEATS.includes(fault as Cheat);
  const victim = fault === "kill" ? getVictim(site).provider : undefined;
  const first = isCheat ? getAddress(site.cheater) : victim;
  const args = [squares.id, input, first === undefined ? terms.timeout : findTimeout(order, first)];
  const data = encodeFunctionData({ abi: site.abi, functionName: "place", args });
  const { logs, blockNumber } = (await sendCall(site.owner, { to: address, data, value: 0n })).receipt;
  return logs.flatMap((log) => toPlacedOrder({ ...log, blockNumber: Number(blockNumber) }) ?? [])[0] as PlacedOrder;
}

/** Returns the order's state once a condition holds, or time is up. */
async function waitFor(
  site: Site,
  { orderId }: PlacedOrder,
  holds: (state: OrderState) => boolean,
): Promise<OrderState> {
  const deadline = performance.now() + ORDER_TIMEOUT_MS;
  for (; ; await pause(500, site.signal)) {
    const state = await getOrderState(site.owner, { jobOrders: site.jobOrders, orderId });
    if (holds(state) || performance.now() > deadline) return state;
  }
}

async function killKeeper(site: Site, order: PlacedOrder): Promise<string> {
  const { keeper } = await waitFor(site, order, ({ status }) => status !== "waiting");
  const victim = site.market.providers.find(({ agent }) => agent === keeper);
  if (victim === undefined) return "kill: missed";
  await victim.kill();
  await pause(DOWNTIME_MS, site.signal);
  await victim.restart();
  return "kill: killed";
}

async function cheatOn({ market, cheater, jobOrders, signal }: Site, order: PlacedOrder, how: Cheat): Promise<string> {
  const domain = { chainId: cheater.chainId, market: cheater.market };
  const relays = createRelayClient({ urls: market.relays.map(({ url }) => url), domain, signal });
  return `${how}: ${await cheat({ client: cheater, jobOrders, relays }, order, how, signal)}`;
}

/** Reads what became of every order from the chain's events, and fails if a kind of fault never took place. */
async function readFigures(site: Site, placed: readonly PlacedOrder[], faults: string[]): Promise<OrderFigures> {
  const { client, deployment } = site.market;
  const logs = await client.getLogs({ fromBlock: BigInt(deployment.fromBlock) });
  const from = (address: Address) => logs.filter((log) => log.address.toLowerCase() === address.toLowerCase());
  const orderLogs = parseEventLogs({ abi: jobOrdersAbi, logs: from(site.jobOrders) });
  const marketLogs = parseEventLogs({ abi: jobMarketAbi, logs: from(deployment.market) });
  const received = parseEventLogs({ abi: site.abi, logs: from(site.consumers[0].address) });
  for (const { eventName, args } of [...orderLogs, ...marketLogs]) {
    if (eventName === "ConsumerCalled" && !args.success) faults.push("consumer: reverted");
    if (eventName === "JobSettled" && args.results.some(({ verdict }) => verdict === Verdict.Fault))
      faults.push("provider: caught lying");
  }
  const tally = Object.entries(Object.groupBy(faults, (fault) => fault));
  console.error(`faults: ${tally.map(([fault, all]) => `${fault} (${all?.length})`).join(", ")}`);
  const required = pickSize(["kill: killed", "consumer: reverted", "provider: caught lying"], ["consumer: reverted"]);
  const missing = required.filter((fault) => !faults.includes(fault));
  if (!isSmoke && !faults.some((fault) => /Mismatch$|opened$/.test(fault))) missing.push("a keeper's cheating");
  if (missing.length > 0) throw new Error(`These faults never took place: ${missing.join(", ")}`);

  const counts = { delivered: 0, refunded: 0, wrong: 0, stuck: 0 };
  const [gas, blocks]: [number[], number[]] = [[], []];
  for (const { orderId, order, input, blockNumber } of placed) {
    const own = orderLogs.filter(({ topics }) => topics[1] === orderId);
    const end = own.find((log) => log.eventName === "OrderDelivered" || log.eventName === "OrderFailed");
    if (end === undefined) {
      counts.stuck += 1;
      continue;
    }
    blocks.push(Number(end.blockNumber) - blockNumber);
    const expected = BigInt(input) === 0n ? undefined : getSumOfSquares(input);
    const result = end.eventName === "OrderDelivered" ? end.args.result : undefined;
    const calledWith = received.find(({ topics }) => topics[1] === orderId)?.args as { result?: Hex } | undefined;
    const isReverting = order.consumer.toLowerCase() === site.consumers[1].address.toLowerCase();
    if (result !== expected || (!isReverting && calledWith?.result !== expected)) counts.wrong += 1;
    counts[result === undefined ? "refunded" : "delivered"] += 1;
    if (result === undefined) continue;
    const jobIds = own.flatMap((log) => (log.eventName === "OrderOpened" ? [log.args.jobId] : []));
    const all = [...own, ...marketLogs.filter(({ topics }) => jobIds.includes(topics[1] as Hex))];
    all.sort((a, b) => Number(a.blockNumber - b.blockNumber));
    const hashes = [...new Set(all.map(({ transactionHash }) => transactionHash))];
    const used = await Promise.all(
      hashes.map(async (hash) => Number((await client.getTransactionReceipt({ hash })).gasUsed)),
    );
    gas.push(used.reduce((sum, each) => sum + each));
    if (gas.length === 1) console.error(`gas of the first order's transactions: ${used.join(" + ")}`);
  }
  return { orders: placed.length, ...counts, gasMedian: getMedian(gas), blocksMedian: getMedian(blocks) };
}

function getMedian(values: readonly number[]): number {
  return values.toSorted((a, b) => a - b)[Math.floor(values.length / 2)] ?? 0;
}
