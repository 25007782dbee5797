// A chain with order contracts, where an account with a key stands in for the consumer contract.
import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { jobOrdersArtifact } from "@quorate/abi/artifacts";
import { type Agent, runAgent } from "@quorate/agent/internal";
import {
  type Address,
  generatePackageKey,
  type Hex,
  type JobFacts,
  type Logger,
  type Offer,
  silentLogger,
} from "@quorate/core/internal";
import { startRelay } from "@quorate/relay";
import type { MarketClient } from "@quorate/sdk";
import { depositTokens } from "@quorate/sdk/actions";
import {
  depositOrderFunds,
  getOrderBalance,
  getOrderLogs,
  getOrderState,
  hasOrderEnded,
  type Keeper,
  type OrderProgram,
  type OrderStatus,
  type OrderTerms,
  type PlacedOrder,
  placeOrder,
  publishOrderProgram,
} from "@quorate/sdk/internal/orders";
import { createKeystore, keyAccountFrom } from "@quorate/service/internal";
import { until } from "@quorate/testkit";
import { createWalletClient, encodeDeployData, http, type PrivateKeyAccount, sha256 } from "viem";
import { generatePrivateKey, privateKeyToAccount } from "viem/accounts";
import { encodeNumber, findTimeout, squares } from "../../../bench/lib/order-samples.ts";
import { createOutput } from "../../../packages/cli/src/output/output.ts";
import { run } from "../../../packages/cli/src/program.ts";
import { policyFile, writeProvider } from "../../../packages/cli/src/provider/settings.ts";
import { sendCall } from "../../../packages/sdk/src/chain/sending/send-call.ts";
import { currentPrograms } from "../../../scripts/lib/programs.ts";
import released from "../../vectors/released-job-orders.json" with { type: "json" };
import { localChain } from "../chain/anvil.ts";
import { testSandbox } from "./in-process.ts";
import { type TestJob, TestMarket } from "./market.ts";

export const FUNDS = 100_000_000n;
export const FEE = 1_000_000n;
export const patience = { timeoutMs: 600_000, everyMs: 250 };

export type Member = {
  readonly key: Hex;
  readonly account: PrivateKeyAccount;
  readonly address: Address;
  readonly client: MarketClient;
};
export type RunningAgent = Member & { readonly agent: Agent; readonly log: Record<string, unknown>[] };

/** A market with `JobOrders`, and a relay that can lose its data. */
export class Site implements AsyncDisposable {
  readonly stop = new AbortController();
  readonly #running: Promise<unknown>[] = [];
  readonly #nonces = new Map<Address, bigint>();
  market!: TestMarket;
  jobOrders!: Address;
  /** The same market with version 1 of the contract, which agents serve too. */
  previous!: Site;
  wipeRelay!: () => Promise<void>;

  static async start(): Promise<Site> {
    const site = new Site();
    site.market = await TestMarket.start(async (config) => {
      let relay = await startRelay(config);
      site.wipeRelay = async () => {
        await relay.close();
        relay = await startRelay({
          ...config,
          dataDir: `${config.dataDir}-empty`,
          port: Number(new URL(relay.url).port),
        });
      };
      return { url: relay.url, close: () => relay.close() };
    });
    await site.#deploy(jobOrdersArtifact.bytecode);
    site.previous = await site.withNewContract(released.bytecode as Hex);
    return site;
  }

  /** The same market with another order contract. */
  async withNewContract(bytecode: Hex = jobOrdersArtifact.bytecode): Promise<Site> {
    const site = Object.assign(new Site(), { market: this.market, stop: this.stop });
    await site.#deploy(bytecode);
    return site;
  }

  async #deploy(bytecode: Hex): Promise<void> {
    const client = this.connect(this.market.requester);
    const data = encodeDeployData({ abi: jobOrdersArtifact.abi, bytecode, args: [client.market] });
    const { receipt } = await sendCall(client, { to: undefined, data, value: 0n });
    this.jobOrders = receipt.contractAddress as Address;
    await publishOrderProgram(client, { jobOrders: this.jobOrders, program: squares });
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.stop.abort(new Error("the test is over"));
    await Promise.allSettled(this.#running);
    await this.market[Symbol.asyncDispose]();
  }

  connect(account: PrivateKeyAccount): MarketClient {
    const { anvil, domain } = this.market;
    const wallet = createWalletClient({ account, chain: localChain, transport: http(anvil.url) });
    return { ...domain, public: anvil.public, wallet };
  }

  /** An account with gas, tokens, and `funds` for orders or stakes. */
  async join({ funds = FUNDS, hasBonds = false } = {}): Promise<Member> {
    const { market, jobOrders } = this;
    const key = generatePrivateKey();
    const account = privateKeyToAccount(key);
    const client = this.connect(account);
    await market.fund(account.address);
    await market.send(account, "mint", [account.address, 3n * FUNDS], market.token);
    if (hasBonds) await depositTokens(client, { token: market.token, amount: FUNDS });
    if (funds > 0n) await depositOrderFunds(client, { jobOrders, token: market.token, amount: funds });
    return { key, account, address: account.address, client };
  }

  getConfig({ address }: Member, policy: Record<string, unknown>): object {
    const config = this.market.agentConfig(address, {
      keeper: { enabled: true },
      carrying: { mode: "rotate", patienceSeconds: 2 },
      ...policy,
    });
    return {
      ...config,
      jobOrders: this.jobOrders,
      previousJobOrders: this.previous.jobOrders,
      dataDir: join(this.market.dir, `home-${address}`, "provider", "data"),
    };
  }

  /** Starts an agent in this process. */
  async startAgent(member: Member, policy: Record<string, unknown> = {}): Promise<RunningAgent> {
    const log: Record<string, unknown>[] = [];
    const write = (event: string, fields = {}): void => void log.push({ event, ...fields });
    const logger: Logger = { ...silentLogger, info: write, warn: write, error: write, child: () => logger };
    const ready = Promise.withResolvers<Agent>();
    const ports = { account: keyAccountFrom(member.key), sandbox: testSandbox, logger, onReady: ready.resolve };
    this.#running.push(runAgent(this.getConfig(member, policy), this.stop.signal, ports).catch(ready.reject));
    return { ...member, agent: await ready.promise, log };
  }

  /** Starts an agent in its own process, and returns a function that kills it. */
  async spawnAgent(member: Member, policy: Record<string, unknown>): Promise<() => Promise<unknown>> {
    const file = join(this.market.dir, `${member.address}.json`);
    writeFileSync(file, JSON.stringify(this.getConfig(member, policy)));
    const child = spawn(process.execPath, [join(await currentPrograms(), "agent/agent-process.js"), file], {
      env: { ...process.env, AGENT_KEY: member.key },
      stdio: ["ignore", "pipe", "ignore"],
    });
    const ended = once(child, "exit");
    const kill = (): Promise<unknown> => {
      child.kill("SIGKILL");
      return ended;
    };
    this.stop.signal.addEventListener("abort", kill);
    this.#running.push(ended);
    assert.match(String(await Promise.race([once(child.stdout, "data"), ended])), /ready/);
    return kill;
  }

  /** Places an order whose first keeper is the first of `listed`. With the default turn, no other gets to act. */
  async place(
    consumer: Member,
    listed: readonly Member[],
    {
      count = 10,
      program = squares,
      ...changes
    }: Partial<OrderTerms> & { count?: number; program?: OrderProgram } = {},
  ): ReturnType<typeof placeOrder> {
    const providers = listed.map(({ address }) => address);
    const terms = {
      ...{ token: this.market.token, providers, seats: 2, quorum: 2, spares: 0 },
      ...{ maxPrice: 1_000_000n, bond: 100_000n, keeperFee: FEE, callbackGas: 100_000 },
      ...{ commitWindow: 1_200, revealWindow: 60, turn: 1_200, timeout: 86_400, ...changes },
    };
    const nonce = this.#nonces.get(consumer.address) ?? 0n;
    this.#nonces.set(consumer.address, nonce + 1n);
    const [input, programId] = [encodeNumber(count), program.id];
    const order = { consumer: consumer.address, nonce, programId, inputHash: sha256(input), terms };
    const timeout = findTimeout(order, providers[0] as Address);
    return placeOrder(consumer.client, { jobOrders: this.jobOrders, programId, input, terms: { ...terms, timeout } });
  }

  async getState({ orderId }: PlacedOrder) {
    return getOrderState(this.connect(this.market.requester), { jobOrders: this.jobOrders, orderId });
  }

  getBalance({ address: account, client }: Member): Promise<bigint> {
    return getOrderBalance(client, { jobOrders: this.jobOrders, token: this.market.token, account });
  }

  toKeeper({ client }: Member): Keeper {
    return { client, jobOrders: this.jobOrders, relays: this.market.relays };
  }

  offer(job: TestJob, { account }: Member, changes: Partial<Offer> = {}): Promise<void> {
    return this.market.offerByHand(job, { account, agent: account }, changes);
  }

  /** The order's latest job. */
  async getJob(placed: PlacedOrder): Promise<JobFacts> {
    const logs = await getOrderLogs(this.connect(this.market.requester), { jobOrders: this.jobOrders, ...placed });
    const opened = logs.findLast((log) => log.eventName === "OrderOpened");
    return (await this.market.facts(opened?.args.jobId as Hex)) as JobFacts;
  }

  /** Seated providers without agents vote for a result that nobody else knows. */
  async voteInSecret(placed: PlacedOrder, voters: readonly Member[]): Promise<void> {
    const { jobId, terms } = await this.getJob(placed);
    const job = { jobId, packageKey: generatePackageKey() } as TestJob;

    const reveals: (() => Promise<void>)[] = [];
    for (const { account, address } of voters) {
      const place = terms.places.findIndex(({ provider }) => provider === address);
      const opening = await this.market.commitByHand(job, { account, agent: account }, place, "secret");
      reveals.push(() => this.market.revealByHand(job, { account, agent: account }, opening));
    }
    for (const reveal of reveals) await reveal();
  }

  untilStatus(placed: PlacedOrder, status: OrderStatus): Promise<unknown> {
    return until(async () => (await this.getState(placed)).status === status, { ...patience, what: status });
  }

  untilOpened(placed: PlacedOrder): Promise<unknown> {
    return until(async () => (await this.getState(placed)).keeper, { ...patience, what: "the order's job" });
  }

  /** Waits for an order's end, and reads its history. */
  async untilEnded(placed: PlacedOrder) {
    await until(async () => hasOrderEnded((await this.getState(placed)).status), {
      ...patience,
      what: "the order's end",
    });
    const logs = await getOrderLogs(this.connect(this.market.requester), { jobOrders: this.jobOrders, ...placed });
    const last = logs.findLast(({ eventName }) => eventName !== "ConsumerCalled");
    return {
      status: (await this.getState(placed)).status,
      keepers: logs.flatMap((log) => (log.eventName === "OrderOpened" ? [log.args.keeper] : [])),
      result: last?.eventName === "OrderDelivered" ? last.args.result : undefined,
      endedBy: (await this.market.anvil.public.getTransaction({ hash: last?.transactionHash as Hex })).from,
    };
  }

  /** Returns a function that runs the CLI with a member's key. */
  async createCli({ key, address }: Member): Promise<(...args: string[]) => Promise<Record<string, unknown>>> {
    const { dir, domain, anvil, token, relayUrl } = this.market;
    const [home, passphraseFile] = [join(dir, `home-${address}`), join(dir, "passphrase")];
    writeFileSync(passphraseFile, "secret");
    await createKeystore(join(home, "keys"), {
      name: "me.json",
      passphrase: "secret",
      privateKey: key,
      scrypt: { N: 1_024 },
    });
    const local = {
      ...domain,
      jobOrders: this.jobOrders,
      previousJobOrders: this.previous.jobOrders,
      token,
      rpc: [anvil.url],
      relays: [relayUrl],
      confirmations: 1,
    };
    writeFileSync(join(home, "config.json"), JSON.stringify({ version: 1, network: "local", networks: { local } }));
    const health = { host: "127.0.0.1", port: 0 };
    writeProvider(home, { version: 1, provider: address, agentKey: "me", isolation: "process", health });
    writeFileSync(policyFile(home), JSON.stringify(this.market.policy({ keeper: { enabled: true } })));
    return async (...args) => {
      let printed = "";
      const stdout = { write: (text: string | Uint8Array) => (printed += String(text)) };
      await run(["--home", home, "--passphrase-file", passphraseFile, "--json", ...args], () =>
        createOutput({ json: true, stdout, stderr: { write: () => true } }),
      );
      return JSON.parse(printed);
    };
  }
}
