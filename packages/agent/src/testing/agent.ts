import { silentLogger, systemClock, untilAborted } from "@quorate/core/internal";
import type { Outbox } from "@quorate/service/internal";
import { testAddress, testDomain, testHash } from "@quorate/testkit";
import { type Envelope, REQUESTS_TOPIC, type RelayClient, type Subscription } from "@quorate/wire/internal";
import { generatePrivateKey, privateKeyToAccount } from "viem/accounts";
import { type Agent, createAgent } from "../internal/agent.ts";
import type { JournalEntry } from "../internal/journal/journal-entry.ts";
import type { AgentPorts } from "../internal/runtime/agent-ports.ts";
import { buildPolicy, FakeRelays, fakeReader, memoryDb } from "./ports.ts";
import type { World } from "./world.ts";

/** Yields whatever is pushed to the list, until aborted. A message without a topic counts as a request. */
export function subscribeTo(signal: AbortSignal, messages: Envelope[] = []): RelayClient["subscribe"] {
  return (topic) => {
    const read = async function* () {
      while (!signal.aborted) {
        const index = messages.findIndex((message) => (message.topic ?? REQUESTS_TOPIC) === topic);
        const [next] = index < 0 ? [] : messages.splice(index, 1);
        if (next === undefined) await new Promise((resolve) => setTimeout(resolve, 10));
        else yield next;
      }
    };
    return Object.assign(read(), { cursors: () => ({}) }) as unknown as Subscription;
  };
}

/** Creates an agent whose dependencies are inert unless a test overrides them. */
export function createTestAgent(changes: Partial<AgentPorts>): Agent {
  const signer = privateKeyToAccount(generatePrivateKey());
  return createAgent({
    provider: signer.address,
    domain: testDomain,
    policy: buildPolicy(),
    signer,
    secret: new Uint8Array(32),
    db: memoryDb(),
    votesDb: memoryDb(),
    sources: [],
    fromBlock: 0,
    reader: fakeReader(),
    relays: new FakeRelays().client(),
    outbox: { run: untilAborted, status: () => undefined } as unknown as Outbox,
    sandbox: {
      supports: () => true,
      run: async () => {
        throw new Error("no job is opened here");
      },
    },
    clock: systemClock,
    logger: silentLogger,
    pollIntervalMs: 1,
    ...changes,
  });
}

/**
 * The journal of a job that paid this provider and was settled at time 1150.
 *
 * @param world Its chain must be empty.
 */
export function settledJob(world: World): readonly JournalEntry[] {
  const { jobId, own } = world;
  const args = {
    status: 4,
    outcome: 1,
    resultHash: testHash(0xa),
    carrier: testAddress(3),
    refunded: 0n,
    burnt: 0n,
    results: world.places.map(({ price }) => ({ verdict: 1, paid: price })),
  };
  const vote = { outcome: 1, resultHash: testHash(0xa), commitment: world.commitmentOf(own) } as const;
  const seats = [0, 1, 2];
  return [
    world.offerFixed(),
    ...world.mine([world.opened()], 1_100),
    { kind: "panel-judged", jobId, at: 1_105, stays: true, reasons: [] },
    { kind: "vote-fixed", jobId, at: 1_110, ...vote },
    ...world.mine(
      seats.map((place) => world.committed(place)),
      1_120,
    ),
    ...world.mine(
      seats.map((place) => world.revealed(place)),
      1_130,
    ),
    ...world.mine([{ eventName: "JobSettled", args }], 1_150),
    { kind: "result-delivered", jobId, at: 1_150, bytes: 5 },
    { kind: "keys-deleted", jobId, at: 1_150 },
  ];
}
