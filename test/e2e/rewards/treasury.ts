// A project of `quorate create rewards`, with a real Safe and an operator whose command keeps getting killed.
import assert from "node:assert/strict";
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { jobMarketAbi, rewardDistributorAbi, testTokenAbi } from "@quorate/abi";
import { startFaultProxy, until } from "@quorate/testkit";
import {
  type Address,
  createTestClient,
  formatUnits,
  type Hex,
  http,
  parseEther,
  parseTransaction,
  publicActions,
  walletActions,
} from "viem";
import { generatePrivateKey, privateKeyToAccount, privateKeyToAddress } from "viem/accounts";
import { createSafe } from "../../support/safe.ts";
import { find } from "../launch/play.ts";
import type { Scope } from "../presets/chain.ts";
import type { Finished, Running, User } from "../support/user.ts";

export const DOLLAR = 1_000_000n;
export const SAFE_FUNDS: bigint = 200_000n * DOLLAR;

export type Market = {
  readonly rpc: string;
  readonly market: Address;
  readonly token: Address;
  /** A state folder that has joined it. */
  readonly home: string;
  readonly env?: Readonly<Record<string, string>>;
};

type RunOptions = { readonly key?: Hex; readonly code?: number; readonly home?: string };

export type Treasury = Awaited<ReturnType<typeof createTreasury>>;

/** @param settings - What differs from the template's rewards.json. */
export async function createTreasury(scope: Scope, user: User, market: Market, settings: object) {
  const chain = createTestClient({ mode: "hardhat", transport: http(market.rpc), pollingInterval: 200 })
    .extend(publicActions)
    .extend(walletActions);

  /** Has only gas. */
  async function createKey(): Promise<{ readonly key: Hex; readonly address: Address }> {
    const key = generatePrivateKey();
    const address = privateKeyToAddress(key);
    await chain.setBalance({ address, value: parseEther("1") });
    return { key, address };
  }

  async function write(key: Hex, call: object): Promise<void> {
    const hash = await chain.writeContract({ ...call, account: privateKeyToAccount(key), chain: null } as never);
    assert.equal((await chain.waitForTransactionReceipt({ hash })).status, "success");
  }

  const token = { address: market.token, abi: testTokenAbi } as const;
  const minter = await createKey();
  const mint = (to: Address, amount: bigint) =>
    write(minter.key, { ...token, functionName: "mint", args: [to, amount] });

  const safe = await createSafe(market.rpc);
  const operator = await createKey();
  await mint(safe.address, SAFE_FUNDS);

  const folder = join(user.folder, "treasury");
  const env = { ...market.env, QUORATE_HOME: market.home };
  const created = await user.shell("quorate create rewards treasury; cd treasury; npm install --no-audit", { env });
  assert.equal(created.code, 0, created.log);

  const file = join(folder, "rewards.json");
  writeFileSync(file, JSON.stringify({ ...JSON.parse(readFileSync(file, "utf8")), safe: safe.address, ...settings }));
  mkdirSync(join(folder, "lists"));

  /** Runs a line in the project. Without a key, that's all an owner has. */
  async function run(line: string, { key, code = 0, home = market.home }: RunOptions = {}): Promise<string> {
    const finished = await user.shell(line, { cwd: folder, env: { ...env, QUORATE_HOME: home, PRIVATE_KEY: key } });
    assert.equal(finished.code, code, `${line}\n${finished.log}`);
    return finished.log;
  }

  const proxy = await startFaultProxy({ target: market.rpc });
  scope.after(() => proxy.close());

  /**
   * Kills `npm start` at the first transaction of each kind, after the chain has taken it and before the reply. Then
   * it waits for any job to settle, which is too late to register it, and repeats the command.
   *
   * @returns What all runs printed, and how many were killed.
   */
  async function startAndKill(): Promise<{ readonly log: string; readonly kills: number }> {
    const seen = new Set<string>();
    let running: Running | undefined;
    const stopKilling = proxy.add({
      method: "eth_sendRawTransaction",
      do: "answer",
      async answer(request, ask) {
        const reply = await ask(request);
        const { to, data = "0x" } = parseTransaction(request.params[0] as Hex);
        const kind = `${to} ${data.slice(0, 10)}`;
        if (!seen.has(kind)) {
          seen.add(kind);
          await running?.kill();
        }
        return reply;
      },
    });

    let log = "";
    let finished: Finished;
    do {
      running = user.open("npm start", { cwd: folder, env: { ...env, PRIVATE_KEY: operator.key, RPC_URL: proxy.url } });
      finished = await running.finished;
      log += finished.log;
      await waitForJobs();
    } while (finished.code === null);

    stopKilling();
    assert.equal(finished.code, 0, log);
    return { log, kills: seen.size };
  }

  const jobMarket = { address: market.market, abi: jobMarketAbi } as const;
  const fromBlock = await chain.getBlockNumber();

  /** The jobs that the operator has paid for. */
  async function listJobs(): Promise<readonly Hex[]> {
    const opened = await chain.getContractEvents({ ...jobMarket, eventName: "JobOpened", fromBlock });
    return opened.filter(({ args }) => args.requester === operator.address).map(({ args }) => args.jobId as Hex);
  }

  async function waitForJobs(): Promise<void> {
    await chain.mine({ blocks: 1 });
    await until(
      async () => {
        const settled = await chain.getContractEvents({ ...jobMarket, eventName: "JobSettled", fromBlock });
        return (await listJobs()).every((jobId) => settled.some(({ args }) => args.jobId === jobId));
      },
      { timeoutMs: 300_000, everyMs: 500 },
    );
  }

  /** What providers and settlers got for the operator's jobs. */
  async function sumFees(): Promise<bigint> {
    let fees = 0n;
    for (const jobId of await listJobs()) {
      const filter = { ...jobMarket, args: { jobId }, fromBlock, strict: true } as const;
      const [opened] = await chain.getContractEvents({ ...filter, eventName: "JobOpened" });
      const [settled] = await chain.getContractEvents({ ...filter, eventName: "JobSettled" });
      assert.ok(opened && settled);
      fees += settled.args.results.reduce((sum, { paid }) => sum + paid, opened.args.request.carrierFee);
    }
    return fees;
  }

  return {
    chain,
    safe,
    operator,
    folder,
    createKey,
    mint,
    run,
    startAndKill,
    listJobs,
    sumFees,
    balanceOf: (owner: Address) => chain.readContract({ ...token, functionName: "balanceOf", args: [owner] }),

    /** The path of the batch that a run has named. */
    findBatch: (log: string) => join(folder, find(/deployments\/\S+\.safe\.json/, log)),

    saveList(name: string, amounts: ReadonlyMap<Address, bigint>): void {
      const rows = [...amounts].map(([account, amount]) => `${account},${formatUnits(amount, 6)}\n`);
      writeFileSync(join(folder, "lists", name), `account,amount\n${rows.join("")}`);
    },

    /** A stranger's objection to whatever is proposed. */
    async object(distributor: Address, bond: bigint): Promise<void> {
      const { key, address } = await createKey();
      const contract = { address: distributor, abi: rewardDistributorAbi } as const;
      const [jobId] = await chain.readContract({ ...contract, functionName: "proposal" });

      await mint(address, bond);
      await write(key, { ...token, functionName: "approve", args: [distributor, bond] });
      await write(key, { ...contract, functionName: "object", args: [jobId] });
    },
  };
}
