import assert from "node:assert/strict";
import { jobMarketAbi } from "@quorate/abi";
import { deriveSalt, type Hex, hex, Outcome, sealAad, sealTo, utf8 } from "@quorate/core/internal";
import type { Intent, Outbox } from "@quorate/service/internal";
import { recordingLogger, testDomain, testHash } from "@quorate/testkit";
import type { EnvelopeSigner } from "@quorate/wire";
import { decodeFunctionData } from "viem";
import { privateKeyToAccount } from "viem/accounts";
import type { JournalEntry } from "../internal/journal/journal-entry.ts";
import { type AgentStore, createAgentStore } from "../internal/journal/store.ts";
import { getOfferKeyPair } from "../internal/offers/offer-key.ts";
import type { ComputedAnswer } from "../internal/performing/answer.ts";
import { createPerformer } from "../internal/performing/perform.ts";
import type { PerformPorts } from "../internal/performing/perform-ports.ts";
import { createVoteGuard, type VoteGuard } from "../internal/performing/vote-guard.ts";
import type { Effect, MarketCall } from "../internal/planning/effect.ts";
import { buildPolicy, FakeRelays, fakeReader, memoryDb } from "./ports.ts";
import { CONFIRMATIONS, TestAgent } from "./test-agent.ts";
import type { World } from "./world.ts";

const SECRET = new Uint8Array(32).fill(1);
const SEED = new Uint8Array(32).fill(2);

/** What the performer's workers compute by default. */
export const OK_ANSWER: ComputedAnswer = { outcome: Outcome.Ok, resultHash: testHash(0xa), result: utf8("42") };

/** The agent's key. */
export const AGENT_KEY: EnvelopeSigner = privateKeyToAccount(testHash(1));

type Without<T, Key extends string> = T extends unknown ? Omit<T, Key> : never;

/** Runs effects against a real journal, store and vote guard, with simulated relays, workers and outbox. */
export class TestPerformer {
  readonly agent: TestAgent;
  readonly guard: VoteGuard;
  readonly store: AgentStore = createAgentStore(memoryDb());
  readonly relays: FakeRelays = new FakeRelays();
  readonly logger: ReturnType<typeof recordingLogger> = recordingLogger();
  readonly queued: Intent[] = [];
  readonly offerKey: Hex;
  readonly stop: AbortController = new AbortController();
  /** What the workers do with the job. */
  compute: () => Promise<ComputedAnswer> = async () => OK_ANSWER;
  readonly #perform: ReturnType<typeof createPerformer>;

  constructor(world: World, changes: Partial<PerformPorts> = {}) {
    this.agent = new TestAgent(world);
    this.guard = changes.guard ?? createTestGuard(world);
    this.offerKey = getOfferKeyPair(SECRET, SEED, world.jobId).publicKey;
    this.store.saveSeed(world.jobId, SEED);

    this.#perform = createPerformer({
      ...world.settings,
      policy: buildPolicy(),
      signer: AGENT_KEY,
      secret: SECRET,
      store: this.store,
      guard: this.guard,
      reader: fakeReader(),
      relays: this.relays.client(),
      outbox: { enqueue: (intent: Intent) => this.queued.push(intent) } as unknown as Outbox,
      sandbox: { supports: () => true, run: () => assert.fail("the workers run the job") },
      workers: { slots: () => 1, answer: () => this.compute() },
      places: { enter: async () => () => {} },
      clock: { now: () => 1_000 * world.now },
      logger: this.logger,
      state: () => this.agent.state,
      dispatch: (message) => this.agent.send(message),
      record: (entry, also) => {
        also?.();
        this.agent.record({ ...entry, at: world.now } as JournalEntry);
      },
      ...changes,
    } as PerformPorts);
  }

  /** Offers for the world's job, and opens it with the package key wrapped for `recipient`. */
  async open(recipient: Hex = this.offerKey): Promise<this> {
    const { world } = this.agent;
    const aad = sealAad({ jobId: world.jobId, provider: world.settings.provider, ...testDomain });
    const wrap = hex(await sealTo({ recipient, purpose: "key-wrap", aad, plaintext: new Uint8Array(32) }));
    const { eventName, args } = world.opened();
    const keyWraps = world.places.map((_, place) => (place === world.own ? wrap : "0x00"));

    this.agent.record(world.offerFixed());
    this.agent.mine([{ eventName, args: { ...args, keyWraps } }]);
    this.agent.bury(CONFIRMATIONS);
    return this;
  }

  /** Runs an effect of the world's job. */
  perform(effect: Without<Effect, "jobId" | "key">): Promise<void> {
    return this.#perform({ ...effect, jobId: this.agent.world.jobId, key: "effect" }, this.stop.signal);
  }

  /** Queues a call, and returns its function's name, followed by the arguments after the job ID and the terms. */
  async send(call: Without<MarketCall, "terms">): Promise<readonly unknown[]> {
    const { terms, jobId } = this.agent.world;
    await this.perform({ type: "transact", duty: "commit", attempt: 1, validUntil: 9, call: { ...call, terms } });

    const { functionName, args } = decodeFunctionData({ abi: jobMarketAbi, data: this.queued.at(-1)?.data as Hex });
    assert.equal(args[0], jobId);
    return [functionName, ...args.slice(2)];
  }

  /** The journal's entries of one kind, without kind, job ID and time. */
  list(wanted: JournalEntry["kind"]): readonly object[] {
    return this.agent.journal.flatMap(({ kind, jobId: _jobId, at: _at, ...rest }) => (kind === wanted ? [rest] : []));
  }
}

/** An empty vote guard with the agent's secret, as on another machine or after a lost disk. */
export function createTestGuard({ settings }: World): VoteGuard {
  return createVoteGuard(memoryDb(), { ...settings, saltOf: (jobId) => deriveSalt(SECRET, jobId) });
}
