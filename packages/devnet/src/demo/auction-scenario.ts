import { batchAuctionAbi, testTokenAbi } from "@quorate/abi";
import { batchAuctionArtifact } from "@quorate/abi/artifacts";
import { type Address, type Hex, pause } from "@quorate/core/internal";
import type { MarketClient } from "@quorate/sdk";
import {
  depositOrderFunds,
  getOrderLogs,
  getOrderStake,
  getOrderState,
  hasOrderEnded,
  type OrderLog,
  type OrderStatus,
  type PlacedOrder,
  publishOrderProgram,
  toOrderProgram,
  toPlacedOrder,
  withAbiHelpers,
} from "@quorate/sdk/internal/orders";
import { loadProgram } from "@quorate/sdk/node";
import { type Account, createWalletClient, http, parseEther, type TransactionReceipt } from "viem";
import { generatePrivateKey, privateKeyToAccount } from "viem/accounts";
import { batchAuctionSource } from "../generated/batch-auction-source.ts";
import type { LocalMarket } from "../market.ts";
import { dollars } from "../organizations.ts";
import { expect } from "./expect.ts";
import { formatMoney, type Narrator } from "./narrator.ts";

/** The outcome of a scenario in which a contract orders a job. */
export type OrderSummary = {
  readonly name: string;
  readonly orderId: Hex;
  /** The contract that ordered it. */
  readonly consumer: Address;
  readonly status: OrderStatus;
};

/** An auction that has its bids. */
export type Auction = { readonly address: Address; readonly endsAt: number; readonly seller: Account };

/** An auction that has ordered its clearing. */
export type ClosedAuction = { readonly address: Address; readonly placed: PlacedOrder };

const SUPPLY = 100;
/** Alice bids the most per token, but selling to her would shut out the two that pay more together. */
const BIDS = [
  { name: "Alice", quantity: 60, amount: 720, wins: false },
  { name: "Bob", quantity: 50, amount: 550, wins: true },
  { name: "Carol", quantity: 50, amount: 500, wins: true },
] as const;
/** Bidding runs alongside the second job, whose commit window is as long. */
const BIDDING_S = 60;
/** If the first keeper fails, the next one's turn comes after five minutes. */
const TIMEOUT_MS = 480_000;
const POLL_MS = 500;

/** Publishes the clearing program, deploys and funds a `BatchAuction`, and places its bids. */
export async function startAuction(market: LocalMarket, signal: AbortSignal): Promise<Auction> {
  const { client, deployment } = market;
  const { chainId, token } = deployment;
  const jobOrders = deployment.jobOrders as Address;
  const wallet = createWalletClient({ transport: http(market.rpc) });
  // The first unlocked account is the faucet.
  const seller: Account = { address: (await wallet.getAddresses()).at(-1) as Address, type: "json-rpc" };
  const mined = (sent: Promise<Hex>): Promise<TransactionReceipt> => waitForSuccess(market, sent, signal);
  const from = (account: Account) => ({ account, chain: null, address: token, abi: testTokenAbi }) as const;
  const selling: MarketClient = {
    public: client,
    wallet: createWalletClient({ account: seller, transport: http(market.rpc) }),
    chainId,
    market: deployment.market,
  };

  const files = { "batch-auction.py": batchAuctionSource };
  const loaded = await loadProgram({ program: "batch-auction.py", files, limits: { outputBytes: 32 } });
  const program = toOrderProgram(withAbiHelpers(loaded));
  await publishOrderProgram(selling, { jobOrders, program, signal });
  const bidders = BIDS.map((bid) => ({ ...bid, account: privateKeyToAccount(generatePrivateKey()) }));
  for (const { account, amount } of bidders) {
    await wallet.sendTransaction({ account: seller, chain: null, to: account.address, value: parseEther("1") });
    await wallet.writeContract({ ...from(seller), functionName: "mint", args: [account.address, dollars(amount)] });
  }
  await mined(wallet.writeContract({ ...from(seller), functionName: "mint", args: [seller.address, dollars(1_000)] }));

  const endsAt = Number((await client.getBlock()).timestamp) + BIDDING_S;
  const sale = { currency: token, programId: program.id, supply: SUPPLY, reservePrice: dollars(1), endsAt };
  // The corrupt provider will be on probation when the auction closes.
  const providers = market.providers.filter(({ corruptRuns }) => corruptRuns === 0).map(({ provider }) => provider);
  const args = [sale, jobOrders, providers, 2, dollars(0.15)] as const;
  const { bytecode } = batchAuctionArtifact;
  const deploying = { abi: batchAuctionAbi, bytecode: bytecode as Hex, args, account: seller, chain: null };
  const address = (await mined(wallet.deployContract(deploying))).contractAddress as Address;
  await depositOrderFunds(selling, { jobOrders, token, account: address, amount: dollars(1_000), signal });
  await Promise.all(
    bidders.map(async ({ account, quantity, amount }) => {
      await mined(
        wallet.writeContract({ ...from(account), functionName: "approve", args: [address, dollars(amount)] }),
      );
      const bid = { address, abi: batchAuctionAbi, functionName: "bid", args: [quantity, dollars(amount)] } as const;
      await mined(wallet.writeContract({ ...bid, account, chain: null }));
    }),
  );
  return { address, endsAt, seller };
}

/** Closes the auction when bidding has ended, which orders its clearing. */
export async function closeAuction(
  market: LocalMarket,
  { address, endsAt, seller }: Auction,
  signal: AbortSignal,
): Promise<ClosedAuction> {
  while ((await market.client.getBlock()).timestamp < endsAt) await pause(POLL_MS, signal);

  const wallet = createWalletClient({ account: seller, transport: http(market.rpc) });
  const closing = wallet.writeContract({ address, abi: batchAuctionAbi, functionName: "close", chain: null });
  const { logs, blockNumber } = await waitForSuccess(market, closing, signal);

  const [placed] = logs.flatMap((log) => toPlacedOrder({ ...log, blockNumber: Number(blockNumber) }) ?? []);
  return { address, placed: placed as PlacedOrder };
}

/**
 * Narrates the auction, and follows its order until the contract has its winners.
 *
 * @throws FatalError `EXPECTATION_FAILED`
 */
export async function followAuction(
  market: LocalMarket,
  { address, placed }: ClosedAuction,
  narrator: Narrator,
  signal: AbortSignal,
): Promise<OrderSummary> {
  const { client } = market;
  const auction = { address, abi: batchAuctionAbi } as const;
  narrator.chapter(
    "A smart contract orders a job",
    `An auction sells ${SUPPLY} tokens to the bids that pay the most together. With many bids, that search wouldn't ` +
      "fit in a block, so the contract orders it as a Python job. A keeper runs the order for it.",
  );
  const bids = BIDS.map(({ name, quantity, amount }) => `${name} ${formatMoney(dollars(amount))} for ${quantity}`);
  narrator.item("bids", bids.join(", "));

  const status = await followOrder(market, placed, narrator, signal);
  expect(status === "delivered", "auction", `the order is ${status}`);

  const winners = await client.readContract({ ...auction, functionName: "winners" });
  const won: string[] = [];
  // The bids were mined in any order.
  for (const index of BIDS.keys()) {
    const [, , amount] = await client.readContract({ ...auction, functionName: "bids", args: [BigInt(index)] });
    if ((winners >> BigInt(index)) & 1n) won.push(BIDS.find((bid) => dollars(bid.amount) === amount)?.name ?? "");
  }
  const expected = BIDS.filter(({ wins }) => wins).map(({ name }) => name);
  expect(won.sort().join() === expected.join(), "auction", `the winners are ${won.join(", ") || "nobody"}`);
  narrator.item("callback", `the auction is cleared: ${won.join(" and ")} win, although Alice bid more per token`);
  return { name: "auction", orderId: placed.orderId, consumer: address, status };
}

/** Narrates an order's events until it ends or time is up, and returns its status. */
async function followOrder(
  market: LocalMarket,
  placed: PlacedOrder,
  narrator: Narrator,
  signal: AbortSignal,
): Promise<OrderStatus> {
  const { client, deployment } = market;
  const reader = { public: client, chainId: deployment.chainId, market: deployment.market };
  const parameters = { jobOrders: deployment.jobOrders as Address, ...placed };
  const deadline = performance.now() + TIMEOUT_MS;
  for (let seen = 0; ; await pause(POLL_MS, signal)) {
    const { status } = await getOrderState(reader, { jobOrders: parameters.jobOrders, orderId: placed.orderId });
    const logs = await getOrderLogs(reader, parameters);
    for (const log of logs.slice(seen)) narrateLog(market, placed, log, narrator);
    seen = logs.length;
    if (hasOrderEnded(status) || performance.now() > deadline) return status;
  }
}

function narrateLog(
  { nameOf }: LocalMarket,
  { order }: PlacedOrder,
  { eventName, args }: OrderLog,
  narrator: Narrator,
): void {
  const { keeperFee } = order.terms;
  const budget = getOrderStake(order.terms) + keeperFee;

  switch (eventName) {
    case "OrderPlaced":
      narrator.item("order", `the auction closes, and locks a budget of ${formatMoney(budget)}`);
      break;
    case "OrderOpened":
      narrator.item(
        "keeper",
        `${nameOf(args.keeper)} collects offers, opens the job and stakes ${formatMoney(args.stake)}`,
      );
      break;
    case "OrderJobSettled":
      narrator.item(
        "settled",
        `the job cost ${formatMoney(args.cost)}, and the keeper's fee is ${formatMoney(keeperFee)}`,
      );
      break;
    case "OrderDelivered":
      narrator.item("result", `delivered and verified on chain. The auction gets ${formatMoney(args.refunded)} back`);
      break;
  }
}

async function waitForSuccess(
  { client }: LocalMarket,
  sent: Promise<Hex>,
  signal: AbortSignal,
): Promise<TransactionReceipt> {
  const receipt = await client.waitForTransactionReceipt({ hash: await sent });
  signal.throwIfAborted();
  expect(receipt.status === "success", "auction", `transaction ${receipt.transactionHash} was reverted`);
  return receipt;
}
