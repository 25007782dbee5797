// Funds the deployed contract, has it order a job, and waits for the callback.
import { setTimeout } from "node:timers/promises";
import { jobOrdersAbi } from "quorate/abi";
import { depositOrderFunds, getOrderState, hasOrderEnded } from "quorate/sdk/orders";
import { getContract, parseAbi, parseEventLogs } from "viem";
import { readDeployment } from "./deployment.ts";
import { quorate, waitForSuccess, wallet } from "./market.ts";

const STATUS_DONE = 2;
const abi = parseAbi([
  "function orderBudget() view returns (uint256)",
  "function orderBalance() view returns (uint96)",
  "function countBelow(uint256 limit) returns (bytes32)",
  "function statusOf(bytes32 orderId) view returns (uint8)",
  "function countOf(bytes32 orderId) view returns (uint256)",
]);

const limit = BigInt(process.argv[2] ?? 10_000_000);
const { jobOrders, token, address } = readDeployment();
if (address === null) throw new Error("Deploy the contract first.");

const { client } = quorate.client;
const primes = getContract({ abi, address, client: wallet });
const amount = (await primes.read.orderBudget()) - (await primes.read.orderBalance());
if (amount > 0n) await depositOrderFunds(client, { jobOrders, token, account: address, amount });

const { logs } = await waitForSuccess(await primes.write.countBelow([limit], { chain: null }));
const [placed] = parseEventLogs({ abi: jobOrdersAbi, eventName: "OrderPlaced", logs });
if (placed === undefined) throw new Error("The contract placed no order.");

const { orderId } = placed.args;
console.log(`Waiting for order ${orderId}`);
while (!hasOrderEnded((await getOrderState(client, { jobOrders, orderId })).status)) await setTimeout(1_000);

const status = await primes.read.statusOf([orderId]);
if (status !== STATUS_DONE) throw new Error(`No result was stored. See why with: quorate order show ${orderId}`);
console.log(`There are ${await primes.read.countOf([orderId])} primes below ${limit}.`);
