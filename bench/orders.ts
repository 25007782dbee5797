// `npm run bench -- orders`: whether contracts get what they order when keepers or providers misbehave.

import { Site } from "../test/integration/agent/order-site.ts";
import { pickCases, pickSize, readBenchOptions } from "./lib/options.ts";
import { MIN_ORDERS, measureOrders } from "./lib/orders.ts";
import { setUpStage, UNFAIR_KINDS } from "./lib/unfair-orders.ts";

const USAGE = `usage: npm run bench -- orders [--orders N] [--json]

Contracts order N jobs (default 50, at least ${MIN_ORDERS}) on a local market whose real agents are the keepers.
One provider always lies, one keeper cheats in three ways, keepers are killed after opening a job, a consumer
reverts, and a program fails. Everything is read from the chain. gasMedian is all transactions of a delivered
order, from placing it to its callback, which only emits an event.

Then two honest agents on a second chain face one unfair party of each kind. blocked counts the kinds whose order
wasn't delivered although it could be, and keeperFrozen those in which a stake outlasted its job.`;

async function measureUnfairKinds(): Promise<Record<"unfairKinds" | "blocked" | "keeperFrozen", number>> {
  await using site = await Site.start();
  const stage = await setUpStage(site);

  const figures = { unfairKinds: 0, blocked: 0, keeperFrozen: 0 };
  const kinds = Object.entries(UNFAIR_KINDS).map(([name, play]) => ({ name, play }));
  for (const { name, play } of pickCases(kinds, ["the market's callback always fails"])) {
    const { isBlocked, isFrozen } = await play(stage);
    console.error(`${name}: ${isBlocked || isFrozen ? "FAILED" : "held"}`);
    figures.unfairKinds += 1;
    figures.blocked += Number(isBlocked);
    figures.keeperFrozen += Number(isFrozen);
  }
  return figures;
}

const options = readBenchOptions(USAGE, { json: { type: "boolean" }, orders: { type: "string" } });
const count = Number(options.orders ?? pickSize(50, MIN_ORDERS));
if (!Number.isSafeInteger(count) || count < MIN_ORDERS) {
  console.error(USAGE);
  process.exit(64);
}
const orders = { ...(await measureOrders(count)), ...(await measureUnfairKinds()) };
console.log(options.json ? JSON.stringify({ orders }) : orders);
if (orders.wrong + orders.stuck + orders.blocked + orders.keeperFrozen > 0 || 10 * orders.delivered < 9 * orders.orders)
  process.exitCode = 1;
