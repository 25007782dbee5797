// Plays the Safe's owners and the calendar on the local market.
import { readFileSync } from "node:fs";
import type { SafeBatch } from "quorate/sdk/actions";
import {
  createTestClient,
  encodeFunctionData,
  type Hex,
  http,
  parseAbi,
  parseEther,
  publicActions,
  walletActions,
} from "viem";
import { getBatchPath, isBatchWaiting } from "./batch.ts";
import { deployOnce } from "./deploy.ts";
import { readState } from "./distributor.ts";
import { openProject } from "./project.ts";
import { STAND_IN_SAFE } from "./settings.ts";

/** Relays refuse what expires more than 45 days from now, and a job's data is kept for two weeks. */
const MAX_DAYS_AHEAD = 30;

const [action, days] = process.argv.slice(2);
const project = await openProject(true);
const transport = http(project.quorate.network.rpc[0]);
const chain = createTestClient({ mode: "hardhat", transport, pollingInterval: 250 })
  .extend(publicActions)
  .extend(walletActions);

if (action === "sign") await executeBatch();
else if (action === "wait" && Number(days) > 0) await skipDays(Number(days));
else fail("Use: npm run local -- sign, or: npm run local -- wait DAYS");

async function skipDays(count: number): Promise<void> {
  await chain.increaseTime({ seconds: Math.ceil(count * 86_400) });
  await chain.mine({ blocks: 1 });
  console.log(`Moved the chain's clock ahead by ${count} days.`);

  const { timestamp } = await chain.getBlock();
  if (Number(timestamp) > Date.now() / 1_000 + MAX_DAYS_AHEAD * 86_400)
    console.warn("Warning: relays keep the real date, so this market can run no more jobs until you restart it.");
}

async function executeBatch(): Promise<void> {
  const payout = await deployOnce(project);
  const state = await readState(payout);
  if (project.settings.safe !== STAND_IN_SAFE) fail('This only signs for "safe": "stand-in".');
  if (!isBatchWaiting(payout, state)) fail("No batch is waiting. Run: npm start");

  await chain.impersonateAccount({ address: STAND_IN_SAFE });
  await chain.setBalance({ address: STAND_IN_SAFE, value: parseEther("1") });

  const path = getBatchPath(payout, state);
  const { transactions } = JSON.parse(readFileSync(path, "utf8")) as SafeBatch;
  for (const { to, data, contractMethod: method, contractInputsValues: values } of transactions) {
    const isPayment = method?.name === "transfer" || method?.name === "approve";
    if (isPayment) await sendAsSafe(to, encodeMint(BigInt(values?.amount ?? 0)));

    const args = method?.inputs.map(({ name }) => values?.[name]);
    await sendAsSafe(to, data ?? encodeFunctionData({ abi: [{ ...method, type: "function" }], args }));
  }
  console.log(`Executed ${path}, with test dollars minted for it.`);
}

function encodeMint(amount: bigint): Hex {
  return encodeFunctionData({ abi: parseAbi(["function mint(address, uint256)"]), args: [STAND_IN_SAFE, amount] });
}

async function sendAsSafe(to: Hex, data: Hex): Promise<void> {
  const hash = await chain.sendTransaction({ account: STAND_IN_SAFE, chain: null, to, data });
  const { status } = await chain.waitForTransactionReceipt({ hash });
  if (status !== "success") fail(`Transaction ${hash} reverted.`);
}

function fail(message: string): never {
  console.error(message);
  process.exit(1);
}
