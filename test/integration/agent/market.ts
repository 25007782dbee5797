/** A market on a chain of its own, a relay, and a requester, for tests of agents. */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { DatabaseSync } from "node:sqlite";
import { jobMarketAbi, testTokenAbi } from "@quorate/abi";
import { jobMarketArtifact, testTokenArtifact } from "@quorate/abi/artifacts";
import { type Duty, dutyOrder, factEvents } from "@quorate/agent/internal";
import {
  type Address,
  commitmentOf,
  contentHashOf,
  derivePackageKeys,
  deriveResultKey,
  encodePackage,
  encryptPackage,
  foldJobEvent,
  generateEncryptionKeyPair,
  generatePackageKey,
  type Hex,
  hashRequirements,
  hex,
  type JobEvent,
  type JobFacts,
  JobStatus,
  jobIdOf,
  type MarketDomain,
  type Offer,
  type Opening,
  Outcome,
  offerTypes,
  openSealed,
  type Package,
  type Request,
  requirementsOf,
  resultHashOf,
  type SignedOffer,
  sealAad,
  sealTo,
  statusAt,
  typedDomain,
} from "@quorate/core/internal";
import { type RelayConfigInput, type RunningRelay, startRelay } from "@quorate/relay/internal";
import { newestEngine } from "@quorate/sandbox/internal";
import { buildPackage, buildRequest, until } from "@quorate/testkit";
import {
  createRelayClient,
  openOffer,
  REQUESTS_TOPIC,
  type RelayClient,
  sealOffer,
  signEnvelope,
} from "@quorate/wire/internal";
import { createWalletClient, http, numberToHex, type PrivateKeyAccount, parseEther, parseEventLogs } from "viem";
import { generatePrivateKey, privateKeyToAccount } from "viem/accounts";
import { type Anvil, localChain, startAnvil } from "../chain/anvil.ts";

/** Engine of the packages that these tests send. */
export const engine = newestEngine("quickjs");

/** A provider with its deposit made; `agent` is the key that works for it. */
export type TestProvider = { readonly account: PrivateKeyAccount; readonly agent: PrivateKeyAccount };

/** A request under way. */
export type TestJob = {
  readonly jobId: Hex;
  readonly request: Request;
  readonly encryptionKey: Hex;
  readonly packageKey: Uint8Array;
};

/**
 * Windows so long that an agent waits an hour for earlier turns and never reaches its own fallback in a test. Together
 * with a job's turn order (`request`), this makes who does what independent of timing.
 */
export const longWindows = { commitWindow: 57_600, revealWindow: 57_600 } as const;

/** Carrier settings to go with {@link longWindows}. */
export const patiently = { mode: "rotate", patienceSeconds: 3_600 } as const;

export class TestMarket implements AsyncDisposable {
  readonly anvil: Anvil;
  readonly domain: MarketDomain;
  readonly token: Address;
  readonly relayUrl: string;
  readonly relays: RelayClient;
  readonly requester: PrivateKeyAccount = privateKeyToAccount(generatePrivateKey());
  readonly dir: string;
  readonly #closeRelay: () => Promise<void>;
  /** One transaction per key at a time, because nonces come from the RPC endpoint. */
  readonly #sending = new Map<Address, Promise<unknown>>();

  static async start(
    relayOf: (config: RelayConfigInput) => Promise<Pick<RunningRelay, "url" | "close">> = startRelay,
    chainId: number = localChain.id,
  ): Promise<TestMarket> {
    const anvil = await startAnvil("--chain-id", String(chainId));
    try {
      await anvil.rpc("evm_setAutomine", true);
      const deployed = async (
        artifact: typeof jobMarketArtifact | typeof testTokenArtifact,
        args: unknown[],
      ): Promise<Address> => {
        const hash = await anvil.wallet.deployContract({
          abi: artifact.abi as never,
          bytecode: artifact.bytecode as Hex,
          args: args as never,
          account: anvil.wallet.account ?? null,
          chain: { ...localChain, id: chainId },
        });
        const { contractAddress } = await anvil.public.waitForTransactionReceipt({ hash });
        if (!contractAddress) throw new Error("not deployed");
        return contractAddress;
      };
      const market = await deployed(jobMarketArtifact, [chainId === localChain.id ? 5 : 300, 604_800]);
      const token = await deployed(testTokenArtifact, ["Test", "TST", 6]);
      const domain = { chainId, market };
      const dir = mkdtempSync(join(tmpdir(), "quorate-agent-"));
      const relay = await relayOf({
        dataDir: join(dir, "relay"),
        markets: [domain],
        port: 0,
        // All actors of the test share one address.
        limits: { sourceShare: 100, writesPerMinute: 100_000, uploadsPerMinute: 100_000, readsPerMinute: 1_000_000 },
      });
      const made = new TestMarket(anvil, domain, token, relay.url, () => relay.close(), dir);
      await made.fund(made.requester.address);
      await made.deposit(made.requester, 10n ** 12n);
      await anvil.rpc("evm_setAutomine", false);
      await anvil.rpc("evm_setIntervalMining", 1);
      return made;
    } catch (error) {
      await anvil.stop();
      throw error;
    }
  }

  private constructor(
    anvil: Anvil,
    domain: MarketDomain,
    token: Address,
    relayUrl: string,
    closeRelay: () => Promise<void>,
    dir: string,
  ) {
    this.anvil = anvil;
    this.domain = domain;
    this.token = token;
    this.relayUrl = relayUrl;
    this.#closeRelay = closeRelay;
    this.dir = dir;
    this.relays = createRelayClient({ urls: [relayUrl], domain });
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#closeRelay();
    await this.anvil.stop();
    rmSync(this.dir, { recursive: true, force: true });
  }

  /** A policy that serves everybody on a chain of one-second blocks. */
  policy(changes: Record<string, unknown> = {}): Record<string, unknown> {
    return {
      version: 1,
      tokens: { [this.token]: { prices: { base: "900000" }, bond: { most: "10000000" } } },
      requesters: { mode: "any" },
      leastCalloutBps: 0,
      windows: { leastCommitSeconds: 5, leastRevealSeconds: 5 },
      panel: { unknown: "accept" },
      carrying: { mode: "never", patienceSeconds: 2 },
      confirmations: 1,
      finality: { mode: "depth", depth: 2, endpoints: 1 },
      retentionSeconds: 20,
      ...changes,
    };
  }

  /** Settings of an agent's process, but for its folder. */
  agentConfig(provider: Address, policy: Record<string, unknown>): object {
    return {
      ...this.domain,
      provider,
      rpcUrls: [this.anvil.url],
      relays: [this.relayUrl],
      policy: this.policy(policy),
      pollIntervalMs: 500,
    };
  }

  /** Commitments of a provider for a job, as the relay and the folders of its agents show them. */
  async listVotes(jobId: Hex, provider: string, folders: readonly string[]): Promise<readonly string[]> {
    const carried = (await this.relays.list(jobId)).flatMap(({ kind, body }) =>
      (kind === "commitment" || kind === "set-commitment") && body.provider.toLowerCase() === provider.toLowerCase()
        ? [body.commitment]
        : [],
    );
    const fixed = folders.flatMap((folder) => {
      using db = new DatabaseSync(join(folder, "votes.db"), { readOnly: true, timeout: 5_000 });
      return db.prepare("SELECT commitment FROM votes WHERE job_id = ?").all(jobId);
    });
    return [...carried, ...fixed.map((row) => row.commitment as string)];
  }

  /** Sends a call and mines it, without waiting for the next regular block. */
  async send(
    account: PrivateKeyAccount,
    functionName: string,
    args: readonly unknown[],
    address: Address = this.domain.market,
  ): Promise<void> {
    const abi = address === this.token ? testTokenAbi : jobMarketAbi;
    const chain = { ...localChain, id: this.domain.chainId };
    const wallet = createWalletClient({ account, chain, transport: http(this.anvil.url) });
    const next = (this.#sending.get(account.address) ?? Promise.resolve()).then(async () => {
      const { request } = await this.anvil.public.simulateContract({
        account,
        address,
        abi,
        functionName,
        args,
      } as never);
      const hash = await wallet.writeContract(request);
      await this.anvil.mine();
      const { status } = await this.anvil.public.waitForTransactionReceipt({ hash, timeout: 30_000 });
      if (status !== "success") throw new Error(`${functionName} reverted`);
    });
    this.#sending.set(
      account.address,
      next.catch(() => {}),
    );
    return next;
  }

  async fund(address: Address): Promise<void> {
    await this.anvil.rpc("anvil_setBalance", address, `0x${parseEther("10").toString(16)}`);
  }

  async deposit(account: PrivateKeyAccount, amount: bigint): Promise<void> {
    await this.send(account, "mint", [account.address, amount], this.token);
    await this.send(account, "approve", [this.domain.market, amount], this.token);
    await this.send(account, "deposit", [this.token, account.address, amount]);
  }

  /** Makes a provider that has funds; with `hotKey` an authorized agent works for it. */
  async provider({ hotKey = false } = {}): Promise<TestProvider> {
    const account = privateKeyToAccount(generatePrivateKey());
    await this.fund(account.address);
    await this.deposit(account, 100_000_000n);
    if (!hotKey) return { account, agent: account };
    const agent = privateKeyToAccount(generatePrivateKey());
    await this.fund(agent.address);
    await this.send(account, "authorize", [agent.address, this.token, 10_000_000n, 5, 2 ** 39]);
    return { account, agent };
  }

  /**
   * Publishes a request and its package.
   *
   * @param changes - Overrides for the request.
   * @param first - For each duty, the place that should have the first turn.
   */
  async request(
    changes: Partial<Request> = {},
    first: Partial<Record<Duty, { places: number[]; first: number }>> = {},
    pkg: Package = buildPackage({
      engine,
      limits: { fuel: 1_000_000_000, memoryBytes: 33_554_432, outputBytes: 65_536, wallTimeMs: 5_000 },
    }),
  ): Promise<TestJob> {
    const packageKey = generatePackageKey();
    const plaintext = encodePackage(pkg);
    const { root, blocks } = encryptPackage(plaintext, packageKey);
    for (const { cid, bytes } of blocks) await this.relays.putBlock(cid, bytes);
    const { publicKey, privateKey } = generateEncryptionKeyPair();
    const now = await this.now();
    const requirements = requirementsOf(pkg.manifest);
    const base = buildRequest({
      requester: this.requester.address,
      token: this.token,
      packageHash: root,
      contentHash: contentHashOf(derivePackageKeys(packageKey).contentKey, plaintext),
      requirementsHash: hashRequirements(requirements),
      encryptionKey: publicKey,
      commitWindow: 60,
      revealWindow: 60,
      expiry: now + 7200,
      ...changes,
    });
    const request = this.#withTurns(base, first);
    const draft = {
      kind: "request" as const,
      topic: REQUESTS_TOPIC,
      body: { request, requirements, ...this.domain },
      createdAt: Math.floor(Date.now() / 1000),
      expiry: Math.floor(Date.now() / 1000) + 3600,
    };
    await this.relays.publish(await signEnvelope(draft, this.requester, this.domain));
    return { jobId: jobIdOf(request, this.domain), request, encryptionKey: privateKey, packageKey };
  }

  /** Turn order follows from the job ID's hash, so try nonces until it matches what the test needs. */
  #withTurns(request: Request, wanted: NonNullable<Parameters<TestMarket["request"]>[1]>): Request {
    for (let nonce = BigInt(Date.now()) * 1000n; ; nonce++) {
      const candidate = { ...request, nonce };
      const jobId = jobIdOf(candidate, this.domain);
      const fits = Object.entries(wanted).every(
        ([duty, { places, first }]) => dutyOrder(jobId, duty as never, places)[0] === first,
      );
      if (fits) return candidate;
    }
  }

  /** Waits for the offers of these providers and opens the job with them, in this order. */
  async open(
    job: TestJob,
    providers: readonly TestProvider[],
    { spares = 0, keyFor }: { spares?: number; keyFor?: (place: number) => Uint8Array } = {},
  ): Promise<void> {
    await this.send(this.requester, "open", [job.request, spares, await this.#offers(job, providers, keyFor)]);
  }

  /** Opens jobs at once, without waiting for a block between them. */
  async openAll(jobs: readonly TestJob[], providers: readonly TestProvider[]): Promise<void> {
    const calls = [];
    for (const job of jobs) calls.push([job.request, 0, await this.#offers(job, providers)] as const);
    const wallet = createWalletClient({ account: this.requester, chain: localChain, transport: http(this.anvil.url) });
    const first = await this.anvil.public.getTransactionCount(this.requester);
    const open = { address: this.domain.market, abi: jobMarketAbi, functionName: "open", gas: 1_000_000n } as const;
    const hashes = await Promise.all(
      calls.map((args, index) => wallet.writeContract({ ...open, args, nonce: first + index })),
    );
    for (const hash of hashes)
      if ((await this.anvil.public.waitForTransactionReceipt({ hash })).status !== "success")
        throw new Error("open reverted");
  }

  async #offers(
    job: TestJob,
    providers: readonly TestProvider[],
    keyFor?: (place: number) => Uint8Array,
  ): Promise<SignedOffer[]> {
    const offers = new Map<string, SignedOffer>();
    const everybody = providers.map(({ account }) => account.address.toLowerCase());
    await until(
      async () => {
        for (const envelope of await this.relays.list(job.jobId)) {
          if (envelope.kind !== "offer") continue;
          const { offer, signature } = await openOffer(envelope, job.encryptionKey, this.domain);
          offers.set(offer.provider.toLowerCase(), { ...offer, signature, keyWrap: "0x" });
        }
        return everybody.every((provider) => offers.has(provider));
      },
      { timeoutMs: 300_000, everyMs: 200, what: "offers of every provider" },
    );
    return await Promise.all(
      everybody.map(async (provider, place) => {
        const offer = offers.get(provider) as SignedOffer;
        const aad = sealAad({ jobId: job.jobId, provider: offer.provider, ...this.domain });
        const plaintext = keyFor?.(place) ?? job.packageKey;
        const wrap = await sealTo({ recipient: offer.encryptionKey, purpose: "key-wrap", aad, plaintext });
        return { ...offer, keyWrap: hex(wrap) };
      }),
    );
  }

  /** A provider without an agent offers by hand; returns when the relay has it. */
  async offerByHand(job: TestJob, { account }: TestProvider, changes: Partial<Offer> = {}): Promise<void> {
    const offer = {
      jobId: job.jobId,
      provider: account.address,
      price: 900_000n,
      encryptionKey: generateEncryptionKeyPair().publicKey,
      roles: 7,
      expiry: job.request.expiry,
      ...changes,
    };
    const signature = await account.signTypedData({
      domain: typedDomain(this.domain),
      types: offerTypes,
      primaryType: "Offer",
      message: offer,
    });
    const body = await sealOffer(
      { offer, signature, agent: account.address, panelRule: { deny: [], require: [] } },
      job.request.encryptionKey,
      account.address,
      this.domain,
    );
    const createdAt = Math.floor(Date.now() / 1000);
    const draft = { kind: "offer" as const, topic: job.jobId, body, createdAt, expiry: createdAt + 3600 };
    await this.relays.publish(await signEnvelope(draft, account, this.domain));
  }

  /**
   * A provider without an agent commits to the answer that a program gives.
   *
   * @returns What opens the commitment, see `revealByHand`.
   */
  async commitByHand(job: TestJob, { account }: TestProvider, place: number, output: string): Promise<Opening> {
    const resultKey = deriveResultKey(job.packageKey, job.jobId);
    const vote = {
      outcome: Outcome.Ok,
      resultHash: resultHashOf(resultKey, Buffer.from(output)),
      salt: numberToHex(place + 1, { size: 32 }),
    };
    const commitment = commitmentOf({ jobId: job.jobId, provider: account.address, ...vote }, this.domain);
    const facts = await this.facts(job.jobId);
    if (facts === undefined) throw new Error("the job is not open");
    await this.send(account, "commit", [job.jobId, facts.terms, place, commitment]);
    return { place, ...vote };
  }

  /** A provider without an agent opens its commitment as soon as that is allowed. */
  async revealByHand(job: TestJob, { account }: TestProvider, opening: Opening): Promise<void> {
    const facts = await until(
      async () => {
        const found = await this.facts(job.jobId);
        if (found === undefined) return undefined;
        return statusAt(found, await this.now()).status === JobStatus.Revealing ? found : undefined;
      },
      { timeoutMs: 600_000, everyMs: 300, what: "revealing" },
    );
    await this.send(account, "reveal", [job.jobId, facts.terms, facts.commitments, [opening]]);
  }

  /** Events of a job by transaction, in the order of the chain. */
  async transactions(jobId: Hex): Promise<readonly (readonly string[])[]> {
    const logs = await this.anvil.public.getLogs({ address: this.domain.market, fromBlock: 0n });
    const found = new Map<Hex, string[]>();
    for (const { eventName, args, transactionHash } of parseEventLogs({ abi: jobMarketAbi, logs })) {
      if ((args as { jobId?: Hex }).jobId !== jobId) continue;
      found.set(transactionHash, [...(found.get(transactionHash) ?? []), eventName]);
    }
    return [...found.values()];
  }

  /** A job's facts, rebuilt from the chain's events. */
  async facts(jobId: Hex): Promise<JobFacts | undefined> {
    const logs = await this.anvil.public.getLogs({ address: this.domain.market, fromBlock: 0n });
    const events = parseEventLogs({ abi: jobMarketAbi, logs: logs.filter(({ topics }) => topics[1] === jobId) });
    const times = new Map<bigint, number>();
    let facts: JobFacts | undefined;
    for (const event of events) {
      if (!(factEvents as readonly string[]).includes(event.eventName)) continue;
      const known = times.get(event.blockNumber);
      const timestamp =
        known ?? Number((await this.anvil.public.getBlock({ blockNumber: event.blockNumber })).timestamp);
      times.set(event.blockNumber, timestamp);
      facts = foldJobEvent(facts, { eventName: event.eventName, args: event.args, timestamp } as unknown as JobEvent);
    }
    return facts;
  }

  /** Waits until a job is settled. */
  settled(jobId: Hex, timeoutMs = 900_000): Promise<JobFacts & { settled: NonNullable<JobFacts["settled"]> }> {
    return until(
      async () => {
        const facts = await this.facts(jobId);
        return facts?.settled === undefined ? undefined : { ...facts, settled: facts.settled };
      },
      { timeoutMs, everyMs: 500, what: `job ${jobId} to be settled` },
    );
  }

  /** The result that a provider delivered, opened; undefined while there is none. */
  async delivered(job: TestJob, provider: Address): Promise<Uint8Array | undefined> {
    for (const envelope of await this.relays.list(job.jobId)) {
      if (envelope.kind !== "delivery" || envelope.body.provider.toLowerCase() !== provider.toLowerCase()) continue;
      const blocks = await Promise.all(envelope.body.cids.map((cid) => this.relays.getBlock(cid)));
      const aad = sealAad({ jobId: job.jobId, provider, ...this.domain });
      return openSealed({ privateKey: job.encryptionKey, purpose: "result", aad, sealed: Buffer.concat(blocks) });
    }
    return undefined;
  }

  /** Asks for the result again. */
  async askAgain(job: TestJob): Promise<void> {
    const createdAt = Math.floor(Date.now() / 1000);
    const draft = {
      kind: "redelivery" as const,
      topic: job.jobId,
      body: { reason: "lost it" },
      createdAt,
      expiry: createdAt + 600,
    };
    await this.relays.publish(await signEnvelope(draft, this.requester, this.domain));
  }

  /** Free and locked balance of a provider in the market. */
  async balance(provider: Address): Promise<{ free: bigint; locked: bigint }> {
    const [free, locked] = await this.anvil.public.readContract({
      address: this.domain.market,
      abi: jobMarketAbi,
      functionName: "accountOf",
      args: [this.token, provider],
    });
    return { free, locked };
  }

  /** Timestamp of the newest block, unix s. */
  async now(): Promise<number> {
    return Number((await this.anvil.public.getBlock()).timestamp);
  }
}
