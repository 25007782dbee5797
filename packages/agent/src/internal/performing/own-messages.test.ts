import assert from "node:assert/strict";
import { test } from "node:test";
import { commitmentSetDigest, deriveSalt, Flag, hashTerms, silentLogger } from "@quorate/core";
import { testDomain, testHash } from "@quorate/testkit";
import { privateKeyToAccount } from "viem/accounts";
import { fakeReader, memoryDb } from "../../testing/ports.ts";
import { seated } from "../../testing/test-agent.ts";
import { World } from "../../testing/world.ts";
import type { Message } from "../journal/reduce.ts";
import { createPerformer } from "./perform.ts";
import type { PerformPorts, Unstamped } from "./perform-ports.ts";
import { createVoteGuard } from "./vote-guard.ts";

const WINDOW = 4_000;

/** An agent whose journal lacks its vote, and which is about to take a step. Returns what it records. */
async function restore(step: "decline" | "report", elapsed: number, list: (world: World) => Promise<unknown>) {
  const world = new World({ flags: Flag.SetVotes, commitWindow: WINDOW });
  const { jobId, settings } = world;
  const agent = seated(world);
  agent.record({ kind: "panel-judged", jobId, at: world.now, stays: step === "report", reasons: [] });
  agent.mine([], world.now + elapsed);

  const findEffect = () => (step === "report" ? agent.find("report") : agent.transaction("decline"));
  const stop = new AbortController();
  const recorded: string[] = [];
  const ports = {
    ...settings,
    guard: createVoteGuard(memoryDb(), { ...settings, saltOf: (id) => deriveSalt(new Uint8Array(32), id) }),
    reader: fakeReader(),
    relays: { list: () => list(world) },
    logger: silentLogger,
    state: () => agent.state,
    record: ({ kind }: Unstamped) => recorded.push(kind),
    dispatch(message: Message) {
      agent.send(message);
      if (findEffect() === undefined) stop.abort(new Error("no longer wanted"));
    },
  };
  await createPerformer(ports as unknown as PerformPorts)(findEffect() ?? assert.fail(), stop.signal);
  return recorded;
}

async function listSignedSet(world: World): Promise<unknown> {
  const commitments = world.setOf();
  const hash = commitmentSetDigest({ jobId: world.jobId, termsHash: hashTerms(world.terms), commitments }, testDomain);
  const signature = await privateKeyToAccount(testHash(1)).sign({ hash });
  return [{ kind: "set-signature", body: { place: 0, commitments, signature } }];
}

test("a restored agent neither declines nor reports if a relay has its vote", async () => {
  await assert.rejects(restore("decline", 1, listSignedSet), /no longer wanted/);
  await assert.rejects(restore("report", 0.75 * WINDOW, listSignedSet), { code: /^VOTE_/ });

  assert.deepEqual(await restore("decline", 1, async () => []), ["transaction-handed-over"]);
  assert.deepEqual(await restore("report", 0.75 * WINDOW, async () => []), ["vote-fixed"]);
});

test("it waits for unreachable relays only while that can't make it late", async () => {
  const away = () => Promise.reject(new Error("away"));
  await assert.rejects(restore("decline", 1, away), /away/);
  await assert.rejects(restore("report", 0.75 * WINDOW, away), /away/);

  assert.deepEqual(await restore("decline", WINDOW / 8, away), ["transaction-handed-over"]);
  assert.deepEqual(await restore("report", 0.875 * WINDOW, away), ["vote-fixed"]);
});
