/**
 * Kills a real agent process with SIGKILL at every journal step, on a real chain and relay, and checks that it still
 * finishes its jobs. The steps come from the reducer, so one that isn't covered here fails the last test.
 *
 * The kill comes from outside: the test polls the journal table and kills the agent when a step appears.
 *
 * `npm run chaos -- standby` runs the same scenarios with two agents on PostgreSQL, whose leader is killed, frozen or
 * cut off.
 */
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { DatabaseSync } from "node:sqlite";
import { after, before, describe, it } from "node:test";
import { jobMarketAbi } from "@quorate/abi";
import { journalSteps } from "@quorate/agent/internal";
import { Flag, type Hex, JobStatus, Outcome, Verdict } from "@quorate/core/internal";
import { startLimitedNode, until } from "@quorate/testkit";
import { signEnvelope } from "@quorate/wire";
import { getAbiItem } from "viem";
import { generatePrivateKey, privateKeyToAccount } from "viem/accounts";
import { startLocalAgent } from "./in-process.ts";
import { type FailureMode, Machines } from "./machines.ts";
import { longWindows, patiently, TestMarket, type TestProvider } from "./market.ts";

/** The steps at which each scenario kills its agent. A scenario only passes if the agent was killed at all of them. */
const KILL_AT = {
  carrier: [
    "offer-fixed",
    "offer-published",
    "chain-fact/JobOpened",
    "panel-judged",
    "vote-fixed",
    "transaction-handed-over/carry-commitments",
    "chain-fact/CommitmentPlaced",
    "transaction-ended/carry-commitments",
    "transaction-handed-over/carry-openings",
    "chain-fact/CommitmentOpened",
    "transaction-ended/carry-openings",
    "chain-fact/JobSettled",
    "result-delivered",
    "keys-deleted",
    "result-redelivered",
  ],
  alone: [
    "commitment-published",
    "transaction-handed-over/commit",
    "transaction-ended/commit",
    "opening-published",
    "transaction-handed-over/reveal",
    "transaction-ended/reveal",
    "transaction-handed-over/settle",
    "transaction-ended/settle",
    "job-closed",
  ],
  decliner: ["transaction-handed-over/decline", "chain-fact/SeatDeclined", "transaction-ended/decline"],
  spare: ["transaction-handed-over/promote", "chain-fact/SparePromoted", "transaction-ended/promote"],
  returning: ["job-checked"],
  forked: [
    "chain-rolled-back",
    "set-commitment-published",
    "set-fixed",
    "set-signature-published",
    "transaction-handed-over/reveal-set",
    "chain-fact/CommitmentSetPlaced",
    "transaction-ended/reveal-set",
  ],
};

const { STANDBY_DATABASE: url, STANDBY_MISHAP: mishap = "kill" } = process.env;

/** An agent process that is killed at each of some steps, once, and started again until it is disposed. */
class Victim implements AsyncDisposable {
  readonly steps: Set<string>;
  readonly seen: string[] = [];
  readonly #market: TestMarket;
  readonly #machines: Machines;
  #isOver = false;
  readonly #watching: Promise<void>;
  readonly #jobId: Hex;

  static async start(
    market: TestMarket,
    name: string,
    { provider, key }: { readonly provider: TestProvider; readonly key: Hex },
    jobId: Hex,
    steps: readonly string[],
    policy: Record<string, unknown> = {},
    rpcUrl: string = market.anvil.url,
  ): Promise<Victim> {
    const config = { ...market.agentConfig(provider.account.address, policy), rpcUrls: [rpcUrl] };
    const database = url === undefined ? undefined : { url, failoverSeconds: 3 };
    return new Victim(
      market,
      await Machines.start({ path: join(market.dir, name), key, config, database, canBeCut: mishap === "cut" }),
      jobId,
      steps,
    );
  }

  private constructor(market: TestMarket, machines: Machines, jobId: Hex, steps: readonly string[]) {
    this.#jobId = jobId;
    this.#market = market;
    this.#machines = machines;
    this.steps = new Set(steps);
    this.#watching = this.#watch();
  }

  get log(): string {
    return readFileSync(this.#machines.logFile, "utf8");
  }

  async #watch(): Promise<void> {
    let last = 0;
    const open = new Map<string, DatabaseSync>();
    const newSteps = (folder: string): Record<string, unknown>[] => {
      try {
        const db = open.get(folder) ?? new DatabaseSync(join(folder, "agent.db"), { readOnly: true });
        open.set(folder, db);
        return db
          .prepare("SELECT seq, step FROM journal WHERE seq > ? AND job_id = ? ORDER BY seq")
          .all(last, this.#jobId);
      } catch {
        // The agent has not made its tables yet.
        open.get(folder)?.close();
        open.delete(folder);
        return [];
      }
    };
    while (!this.#isOver) {
      await new Promise((resolve) => setTimeout(resolve, 5));
      if (this.#machines.hasCrashed) throw new Error(`an agent ended by itself:\n${this.log.slice(-3000)}`);
      for (const { seq, step } of this.#machines.folders.map(newSteps).find((rows) => rows.length > 0) ?? []) {
        last = seq as number;
        this.seen.push(step as string);
        if (!this.steps.delete(step as string)) continue;
        await this.#machines.strike(mishap as FailureMode, step as string);
      }
    }
    for (const db of open.values()) db.close();
  }

  /** Waits until the journal has a step. */
  async reached(step: string, timeoutMs = 120_000): Promise<void> {
    const failure = this.#watching.then(() => assert.fail("the victim is disposed"));
    const arrival = until(() => this.seen.includes(step), { timeoutMs, what: `step ${step}` }).catch((error) =>
      assert.fail(`${error.message}. The agent's log ends with:\n${this.log.slice(-2000)}`),
    );
    await Promise.race([failure, arrival]);
  }

  /** Waits until it was killed at each of its steps. */
  async killedEverywhere(): Promise<void> {
    for (const step of this.steps) await this.reached(step);
    await until(() => this.steps.size === 0, { what: "the last kill" });
  }

  /**
   * For a step that the journal may lack: an agent killed after sending a message finds it on the relays and records
   * nothing.
   */
  passedUnnoted(step: string): void {
    if (!this.seen.includes(step)) this.steps.delete(step);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#isOver = true;
    await this.#watching.finally(() => this.#machines[Symbol.asyncDispose]());
  }

  /** Every commitment that this provider ever signed for a job, wherever it shows. */
  async listCommitments(jobId: Hex, provider: string): Promise<string[]> {
    const own = provider.toLowerCase();
    const facts = await this.#market.facts(jobId);
    const place = facts?.terms.places.findIndex((candidate) => candidate.provider.toLowerCase() === own);
    const placed = facts?.commitments.filter((commitment) => commitment.place === place) ?? [];
    assert.equal(placed.length, 1, "one commitment of the provider is on chain");
    const elsewhere = await this.#market.listVotes(jobId, provider, this.#machines.folders);
    return [...new Set([...elsewhere, ...placed.map(({ commitment }) => commitment)])];
  }
}

describe("an agent killed at every step of its journal", { concurrency: true }, () => {
  let market: TestMarket;
  /** Agents in this process that leave the victim its turn for as long as it needs. */
  const peers: TestProvider[] = [];
  const stack = new AsyncDisposableStack();

  before(async () => {
    market = await TestMarket.start();
    stack.use(market);
    for (let count = 0; count < 3; count++) {
      const peer = await market.provider();
      peers.push(peer);
      stack.use(startLocalAgent(market, peer, { policy: { carrying: patiently } }));
    }
  });
  after(() => stack.disposeAsync());

  /** A provider whose agent will be the victim. */
  const newcomer = async (on: TestMarket = market): Promise<{ provider: TestProvider; key: Hex }> => {
    const key = generatePrivateKey();
    const account = privateKeyToAccount(key);
    await on.fund(account.address);
    await on.deposit(account, 100_000_000n);
    return { provider: { account, agent: account }, key };
  };
  const peer = (index: number): TestProvider => peers[index] as TestProvider;

  it("as a carrier finishes Accepted and Aligned, with one commitment, and delivers", async () => {
    const newbie = await newcomer();
    const { provider } = newbie;
    const places = [0, 1, 2];
    const turns = { commitments: { places, first: 0 }, openings: { places, first: 0 } };
    const job = await market.request(longWindows, turns);
    await using victim = await Victim.start(market, "carrier", newbie, job.jobId, KILL_AT.carrier, {
      carrying: { mode: "rotate", patienceSeconds: 2 },
      retentionSeconds: 900,
    });
    // An agent that was killed between sending and noting its offer sends it again only while the job isn't open.
    await victim.reached("offer-published");
    await market.open(job, [provider, peer(0), peer(1)]);
    const { settled } = await market.settled(job.jobId);
    assert.equal(settled.status, JobStatus.Accepted);
    assert.equal(settled.outcome, Outcome.Ok);
    assert.equal(settled.results[0]?.verdict, Verdict.Aligned);
    await victim.reached("result-delivered");
    await market.askAgain(job);
    assert.deepEqual(Buffer.from((await market.delivered(job, provider.account.address)) ?? []).toString(), "42\n");
    await victim.reached("result-redelivered");
    assert.equal((await victim.listCommitments(job.jobId, provider.account.address)).length, 1);
    await victim.killedEverywhere();
  });

  it("alone, without any carrier, commits, opens, settles and closes for itself", async () => {
    // This test moves the clock, so it needs its own chain.
    await using market = await TestMarket.start();
    const newbie = await newcomer(market);
    const { provider } = newbie;
    // Two seats without an agent: one agrees, the other never opens. So nobody else opens or settles anything for the
    // victim.
    const agreeing = await market.provider();
    const silent = await market.provider();
    const window = 600;
    const job = await market.request(
      { commitWindow: window, revealWindow: window },
      { settlement: { places: [0, 1, 2], first: 0 } },
    );
    /** It waits half a window for a carrier, before it sends anything itself. */
    const passHalfOfWindow = (): Promise<unknown> => market.anvil.rpc("evm_increaseTime", window / 2);
    await using victim = await Victim.start(market, "alone", newbie, job.jobId, KILL_AT.alone, { retentionSeconds: 5 });
    await market.offerByHand(job, agreeing);
    await market.offerByHand(job, silent);
    await market.open(job, [provider, agreeing, silent]);
    const opening = await market.commitByHand(job, agreeing, 1, "42\n");
    await market.commitByHand(job, silent, 2, "42\n");
    await victim.reached("commitment-published");
    await passHalfOfWindow();
    await market.revealByHand(job, agreeing, opening);
    await victim.reached("opening-published");
    await passHalfOfWindow();
    await victim.reached("transaction-ended/reveal");
    // The job waits for the one that never opens.
    await passHalfOfWindow();
    const { settled } = await market.settled(job.jobId);
    assert.equal(settled.status, JobStatus.Accepted);
    assert.deepEqual(
      settled.results.map(({ verdict }) => verdict),
      [Verdict.Aligned, Verdict.Aligned, Verdict.Late],
    );
    assert.equal((await victim.listCommitments(job.jobId, provider.account.address)).length, 1);
    await victim.killedEverywhere();
  });

  it("back after its job's logs were pruned, reveals with the commitments from the relay, and delivers", async (t) => {
    // On a local chain, an agent replays every block.
    await using market = await TestMarket.start(undefined, 777);
    const node = await startLimitedNode({}, (method, params) => market.anvil.rpc(method, ...params));
    t.after(() => node.close());
    const newbie = await newcomer(market);
    const { provider } = newbie;
    const others = [await market.provider(), await market.provider()] as const;
    const job = await market.request({ commitWindow: 3_000, revealWindow: 2_000 });
    const policy = { finality: { mode: "depth", depth: 2, seconds: 2, endpoints: 1 }, retentionSeconds: 90_000 };
    await using victim = await Victim.start(
      market,
      "returning",
      newbie,
      job.jobId,
      KILL_AT.returning,
      policy,
      node.url,
    );
    for (const other of others) await market.offerByHand(job, other);
    await market.open(job, [provider, ...others]);
    await victim.reached("commitment-published");

    // While it's cut off, all three commit, in another order than the panel's, and the others reveal.
    node.change({ missing: ["eth_getBlockByNumber"] });
    const { terms } = (await market.facts(job.jobId)) ?? assert.fail();
    const [own] = (await market.relays.list(job.jobId)).filter(({ kind }) => kind === "commitment");
    const last = await market.commitByHand(job, others[1], 2, "42\n");
    await market.send(market.requester, "commitBySig", [job.jobId, terms, [own?.body]]);
    const middle = await market.commitByHand(job, others[0], 1, "42\n");
    await market.revealByHand(job, others[0], middle);
    await market.revealByHand(job, others[1], last);

    for (const { place, commitment } of (await market.facts(job.jobId))?.commitments ?? []) {
      const { account } = others[place - 1] ?? {};
      if (account === undefined) continue;

      const createdAt = Math.floor(Date.now() / 1_000);
      const body = { provider: account.address, place, commitment };
      const draft = { kind: "set-commitment" as const, topic: job.jobId, body, createdAt, expiry: createdAt + 3_600 };
      await market.relays.publish(await signEnvelope(draft, account, market.domain));
    }

    // A gap is more than 1,024 final blocks. Up to 150 more aren't final, depending on how fast the setup was mined.
    await market.anvil.rpc("anvil_mine", 1_024 + 150 + 10, 1);
    node.change({ keepsLogs: 100, prunesSilently: true });
    await victim.reached("job-checked");

    const { settled } = await market.settled(job.jobId, 180_000);
    assert.deepEqual(
      settled.results.map(({ verdict }) => verdict),
      [Verdict.Aligned, Verdict.Aligned, Verdict.Aligned],
    );
    await victim.reached("result-delivered");
    assert.equal((await victim.listCommitments(job.jobId, provider.account.address)).length, 1);
    await victim.killedEverywhere();
  });

  it("declines a panel that violates its policy once, and gets its bond back", async () => {
    const newbie = await newcomer();
    const { provider } = newbie;
    const job = await market.request({ ...longWindows, spares: 1 });
    await using victim = await Victim.start(market, "decliner", newbie, job.jobId, KILL_AT.decliner, {
      panel: { unknown: "accept", deny: [peer(1).account.address] },
    });
    await market.open(job, [provider, peer(0), peer(1), peer(2)], { spares: 1 });
    const { settled } = await market.settled(job.jobId);
    assert.equal(settled.status, JobStatus.Accepted);
    assert.deepEqual(
      settled.results.map(({ verdict }) => verdict),
      [Verdict.Declined, Verdict.Aligned, Verdict.Aligned, Verdict.Aligned],
    );
    assert.deepEqual(await market.balance(provider.account.address), { free: 100_000_000n, locked: 0n });
    await victim.killedEverywhere();
  });

  it("as a spare promotes itself when a seat is vacant, and finishes Aligned", async () => {
    const newbie = await newcomer();
    const { provider } = newbie;
    const leaver = await market.provider();
    const places = [0, 1, 3];
    const turns = {
      promotion: { places, first: 3 },
      commitments: { places, first: 0 },
      openings: { places, first: 0 },
    };
    const job = await market.request({ ...longWindows, spares: 1 }, turns);
    await using victim = await Victim.start(market, "spare", newbie, job.jobId, KILL_AT.spare);
    await market.offerByHand(job, leaver);
    await market.open(job, [peer(0), peer(1), leaver, provider], { spares: 1 });
    const facts = await market.facts(job.jobId);
    assert(facts !== undefined);
    await market.send(leaver.account, "decline", [job.jobId, facts.terms, 2]);
    const { settled, promotions } = await market.settled(job.jobId);
    assert.equal(settled.status, JobStatus.Accepted);
    assert.deepEqual(
      promotions.map(({ spare, seat }) => [spare, seat]),
      [[3, 2]],
    );
    assert.equal(settled.results[3]?.verdict, Verdict.Aligned);
    assert.equal((await victim.listCommitments(job.jobId, provider.account.address)).length, 1);
    await victim.killedEverywhere();
  });

  it("keeps its one vote and set through a reorg that drops the job, and finishes once the job reopens", async () => {
    // Uses its own chain, so that the reorg doesn't affect other jobs.
    await using fork = await TestMarket.start();
    const newbie = await newcomer(fork);
    const { provider } = newbie;
    const others = [await fork.provider(), await fork.provider()];
    // Nothing may become final before the reorg.
    const deep = {
      finality: { mode: "depth", depth: 30, endpoints: 1 },
      carrying: { mode: "rotate", patienceSeconds: 2 },
    };
    await using agents = new AsyncDisposableStack();
    // They leave it to the victim to bring the set, however long it takes to come back.
    const patient = { ...deep, carrying: patiently };
    for (const other of others) agents.use(startLocalAgent(fork, other, { policy: patient }));
    const job = await fork.request(
      { ...longWindows, flags: Flag.SetVotes },
      { "reveal-set": { places: [0, 1, 2], first: 0 } },
    );
    await using victim = await Victim.start(fork, "forked", newbie, job.jobId, KILL_AT.forked, deep);
    await fork.open(job, [provider, ...others]);
    const [{ blockNumber: openedIn } = { blockNumber: 0n }] = await fork.anvil.public.getLogs({
      address: fork.domain.market,
      event: getAbiItem({ abi: jobMarketAbi, name: "JobOpened" }),
      fromBlock: 0n,
    });
    await victim.reached("vote-fixed");
    // No block may come in between: the reorg must drop the opening and nothing earlier.
    await fork.anvil.rpc("evm_setIntervalMining", 0);
    const depth = Number((await fork.anvil.public.getBlockNumber()) - openedIn) + 1;
    await fork.anvil.rpc("anvil_reorg", depth, []);
    await fork.anvil.rpc("evm_setIntervalMining", 1);
    assert.equal(await fork.facts(job.jobId), undefined, "the job is gone");
    await victim.reached("chain-rolled-back");
    await fork.open(job, [provider, ...others]);
    const { settled } = await fork.settled(job.jobId);
    assert.equal(settled.status, JobStatus.Accepted);
    assert.equal(settled.results[0]?.verdict, Verdict.Aligned);
    assert.equal((await victim.listCommitments(job.jobId, provider.account.address)).length, 1);
    assert.equal(victim.seen.filter((step) => step === "vote-fixed").length, 1);
    assert.equal(victim.seen.filter((step) => step === "set-fixed").length, 1);
    const sets = (await fork.relays.list(job.jobId)).flatMap((envelope) =>
      envelope.kind === "set-signature" ? [String(envelope.body.commitments)] : [],
    );
    assert.equal(new Set(sets).size, 1, "everybody signed one set, before and after");
    victim.passedUnnoted("set-signature-published");
    await victim.killedEverywhere();
  });
});

describe("the list of journal steps", () => {
  it("is fully covered by kills", () => {
    const killed = new Set(Object.values(KILL_AT).flat());
    assert.deepEqual(
      journalSteps.filter((step) => !killed.has(step)),
      [],
    );
  });
});
