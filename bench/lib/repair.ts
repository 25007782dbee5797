// Jobs with faults, each from a separate requester, so that the chain shows what each one paid.
import { spawn } from "node:child_process";
import { once } from "node:events";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { getFunds } from "@quorate/sdk/actions";
import { generatePrivateKey, privateKeyToAddress } from "viem/accounts";
import { createFaucet } from "../../packages/devnet/src/faucet.ts";
import type { LocalMarket } from "../../packages/devnet/src/market.ts";
import { observeJobs } from "../../packages/devnet/src/observer.ts";
import { dollars } from "../../packages/devnet/src/organizations.ts";
import { withHonestMarket } from "./honest-market.ts";
import { pickSize } from "./options.ts";
import { type Fault, startFaultyAgents } from "./repair-agents.ts";
import type { RequesterLine, RequesterOrder } from "./repair-requester.ts";

/** How the jobs ended. */
export type RepairFigures = {
  readonly jobs: number;
  /** Returned the result that other code computes. */
  readonly right: number;
  /** Returned another one. */
  readonly wrongBelieved: number;
  /** Cost more than the total that was confirmed. */
  readonly overBudget: number;
  /** Opened more panels than the fault calls for. */
  readonly paidTwice: number;
  readonly secondPanels: number;
  readonly recomputed: number;
  readonly kills: number;
};

type Case = { readonly fault: Fault; readonly twoFirst?: boolean; readonly killAt?: string };

const FAULTS: readonly Fault[] = ["split", "collusion", "reports", "withheld"];
const STEPS = ["requested", "offer", "selected", "signed", "sent", "opened", "status", "settled"];
const KILLS = [...STEPS.map((step) => `1 ${step}`), "2 secondPanel", ...STEPS.map((step) => `2 ${step}`), "2 result"];

const ALL_CASES: readonly Case[] = [
  ...FAULTS.flatMap((fault) => [{ fault }, { fault }, { fault, twoFirst: true }]),
  ...KILLS.map((killAt, index) => ({ fault: FAULTS[index % 3] as Fault, killAt })),
  ...["1 localRun", "1 settled", "1 result"].map((killAt) => ({ fault: "withheld" as const, killAt })),
];
const CASES = pickSize<readonly Case[]>(ALL_CASES, [{ fault: "split", killAt: "1 sent" }]);

const CONCURRENCY = 3;
const FUNDS = dollars(10_000);

/** Runs every case and counts the outcomes. */
export function measureRepair(): Promise<RepairFigures> {
  return withHonestMarket(async ({ market }) => {
    const withheld = new Set<string>();
    const stopAgents = await startFaultyAgents(market, withheld);
    try {
      const keys = CASES.map(() => generatePrivateKey());
      const funding = keys.map((key) => ({ account: privateKeyToAddress(key), ether: "1", tokens: FUNDS }));
      await createFaucet(market.client, market.deployment.token).fund(funding);
      const queue = CASES.entries();
      const counts: RepairFigures[] = [];
      const work = async (): Promise<void> => {
        for (const [index, each] of queue)
          counts.push(await runCase(market, each, index, keys[index] ?? "0x", withheld));
      };
      await Promise.all(Array.from({ length: CONCURRENCY }, work));
      const names = Object.keys(counts[0] ?? {}) as (keyof RepairFigures)[];
      return Object.fromEntries(
        names.map((name) => [name, counts.reduce((sum, count) => sum + count[name], 0)]),
      ) as RepairFigures;
    } finally {
      await stopAgents();
    }
  });
}

async function runCase(
  market: LocalMarket,
  { fault, twoFirst = false, killAt }: Case,
  index: number,
  privateKey: `0x${string}`,
  withheld: Set<string>,
): Promise<RepairFigures> {
  const { chainId, market: address, token, fromBlock } = market.deployment;
  const input = 1_000 + index;
  const lines: RequesterLine[] = [];
  const call = async (step: string | undefined): Promise<string | null> => {
    const order: RequesterOrder = {
      rpc: market.rpc,
      chainId,
      market: address,
      token,
      fromBlock,
      relays: market.relays.map(({ url }) => url),
      providers: market.providers.map(({ provider }) => provider),
      privateKey,
      folder: join(market.folder, `requester-${index}`),
      fault,
      input,
      twoFirst,
      killAt: step,
    };
    const argv = [join(import.meta.dirname, "repair-requester.ts"), JSON.stringify(order)];
    const child = spawn(process.execPath, argv, { stdio: ["ignore", "pipe", "inherit"], timeout: 600_000 });
    createInterface(child.stdout).on("line", (text) => {
      const line = JSON.parse(text) as RequesterLine;
      lines.push(line);
      if (fault === "withheld" && line.jobId !== undefined) withheld.add(line.jobId);
    });
    return (await once(child, "close"))[1] as string | null;
  };
  if (killAt !== undefined && (await call(killAt)) !== "SIGKILL")
    throw new Error(`The step "${killAt}" was never reached.`);
  await call(undefined);

  const account = privateKeyToAddress(privateKey);
  const { free, wallet } = await getFunds({ public: market.client, chainId, market: address }, { token, account });
  const spent = FUNDS - free - wallet;
  const jobs = await observeJobs(market.client, address, fromBlock);
  const panels = jobs.filter(({ facts }) => facts.request.requester.toLowerCase() === account.toLowerCase()).length;
  const agreed = BigInt(lines.findLast(({ maxTotal }) => maxTotal !== undefined)?.maxTotal ?? 0);
  const { text, recomputed } = lines.at(-1) ?? {};
  const isRight = text === `${input ** 2}\n`;
  const name = [fault, twoFirst && "two first", killAt && `killed at ${killAt}`].filter(Boolean).join(", ");
  console.error(
    `${name}: ${isRight ? "right" : (text ?? "no result")}, ${panels} paid for, ${spent} of ${agreed} spent`,
  );
  return {
    jobs: 1,
    right: Number(isRight),
    wrongBelieved: Number(text !== undefined && !isRight),
    overBudget: Number(spent > agreed),
    paidTwice: Number(panels > (fault === "withheld" ? 1 : 2)),
    secondPanels: Number(panels === 2),
    recomputed: Number(recomputed === true),
    kills: Number(killAt !== undefined),
  };
}
