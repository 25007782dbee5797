import assert from "node:assert/strict";
import { test } from "node:test";
import { until } from "@quorate/testkit";
import type { PublicClient } from "viem";
import { createDemoClock } from "./demo-clock.ts";

/** A chain whose time stands still unless it's skipped. */
function createChain(open: number) {
  const chain = { now: 0, open, polls: 0 };
  const client = {
    async getBlock() {
      chain.polls++;
      return { timestamp: BigInt(chain.now) };
    },
    async getLogs({ events }: { events: { name: string }[] }) {
      return Array.from({ length: events.some(({ name }) => name === "JobOpened") ? 5 + chain.open : 5 });
    },
    async request({ method, params }: { method: string; params: [number] }) {
      if (method === "evm_increaseTime") chain.now += params[0];
    },
  };
  const pollTwice = () => {
    chain.polls = 0;
    return until(() => chain.polls >= 2);
  };
  return { chain, pollTwice, clock: createDemoClock(client as unknown as PublicClient) };
}

test("skips time only while every sequence waits, and only to the earliest deadline", async (t) => {
  const { chain, clock, pollTwice } = createChain(1);
  const [jobs, queries] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()];
  void clock.track(jobs.promise);
  void clock.track(queries.promise);

  const jobDeadline = clock.passDeadline(60, t.signal);
  await pollTwice();
  assert.equal(chain.now, 0);

  chain.open = 2;
  await clock.passDeadline(45, t.signal);
  chain.open = 1;
  await pollTwice();
  assert.equal(chain.now, 46);

  queries.resolve();
  await jobDeadline;
  assert.equal(chain.now, 61);
});

test("skips time while the other sequence is between scenarios, and only once", async (t) => {
  const { chain, clock } = createChain(1);
  void clock.track(new Promise(() => {}));
  const passed = clock.track(clock.passDeadline(60, t.signal));

  await clock.allowSkip();
  await clock.allowSkip();
  await passed;
  assert.equal(chain.now, 61);
});

test("waits in real time while a user's job or query is open", async (t) => {
  const { chain, clock, pollTwice } = createChain(2);

  const passed = clock.track(clock.passDeadline(60, t.signal));
  await pollTwice();
  assert.equal(chain.now, 0);

  chain.now = 61;
  await passed;
});

test("a wait ends when it's aborted", async () => {
  const { clock } = createChain(2);
  await assert.rejects(clock.passDeadline(60, AbortSignal.abort()));
});
