import assert from "node:assert/strict";
import { type TestContext, test } from "node:test";
import { setImmediate } from "node:timers/promises";
import { pause } from "@quorate/core/internal";
import { recordingLogger } from "@quorate/testkit";
import { buildEndpoint, buildHttpError, buildRpcError } from "../testing/rpc-failures.ts";
import type { Endpoint } from "./endpoint.ts";
import { type FailoverOptions, sendWithFailover } from "./failover.ts";

const BROADCAST = "eth_sendRawTransaction";

type Behavior = { readonly error?: Error; readonly delayMs?: number; readonly head?: number } & Partial<
  Endpoint["health"]
>;

/** Scripted endpoints named a, b and c, in simulated time. A result is the endpoint's name. */
function setUp(t: TestContext) {
  t.mock.timers.enable({ apis: ["setTimeout", "Date"], now: 0 });
  t.mock.method(performance, "now", () => Date.now());

  return (behaviors: readonly Behavior[], options: Partial<FailoverOptions> = {}) => {
    const asked: string[] = [];
    const logger = recordingLogger();
    const endpoints = behaviors.map(({ error, delayMs = 0, head = 9, ...health }, index) => {
      const name = "abc".charAt(index);
      const send: Endpoint["send"] = async ({ method }, signal, mayWait) => {
        if (method === "eth_blockNumber") return head;
        asked.push(name);
        // A rate limit lasts for `delayMs`, and only fails a call that doesn't wait.
        const isLimit = Object(error).details === "rate";
        if (isLimit && mayWait?.(delayMs) !== true) throw error;

        if (delayMs > 0) await pause(delayMs, signal);
        if (error !== undefined && !isLimit) throw error;
        return name;
      };
      return buildEndpoint(name, send, health);
    });

    /** Returns the result or the error's words, and the endpoints that were asked. */
    const call = async (method = "eth_call"): Promise<string> => {
      let outcome: unknown;
      void sendWithFailover(
        endpoints,
        { method },
        { retries: 0, signal: t.signal, logger, mayWait: () => true, ...options },
      )
        .catch((error: unknown) => Object(error).details)
        .then((value) => (outcome = value));
      for (await setImmediate(); outcome === undefined; await setImmediate()) t.mock.timers.tick(500);
      return `${outcome} after ${asked.splice(0).join("")}`;
    };
    return { call, logger };
  };
}

const down = { error: buildHttpError() };
const refuses = { error: buildRpcError(-32_000) };
const limits = (delayMs: number): Behavior => ({ error: buildRpcError(-32_005, "rate"), delayMs });

test("asks a second endpoint beside a slow one, unless that one is behind or would sign a transaction again", async (t) => {
  const connect = setUp(t);
  const slow = { delayMs: 5_000 };
  assert.equal(await connect([slow, {}]).call(), "b after ab");
  assert.equal(await connect([slow, {}]).call("eth_sendTransaction"), "a after a");

  const { call } = connect([{ head: 1 }, slow, down]);
  await call();
  assert.equal(await call(), "b after bc");
});

test("passes over an endpoint that turns out to be behind while the call waits for another", async (t) => {
  const connect = setUp(t);
  for (const first of [{ ...down, delayMs: 500 }, { ...down, delayMs: 9_000 }, { delayMs: 9_000 }])
    assert.equal(await connect([first, { head: 1 }, {}]).call(), "c after ac");
});

test("takes the chain ID from an endpoint that is behind, but not its revert", async (t) => {
  const connect = setUp(t);
  const reverts = { error: buildRpcError(3, "execution reverted") };

  assert.equal(await connect([{ head: 1 }, {}, {}]).call("eth_chainId"), "a after a");
  assert.equal(await connect([{ head: 1, ...reverts }, {}, {}]).call(), "b after ab");
  assert.equal(
    await connect([{ head: 1, ...down }, refuses, refuses]).call(),
    "no after abc",
    "a failure isn't repeated",
  );
});

test("skips only a hung endpoint's second opinion, and only after a refusal", async (t) => {
  const connect = setUp(t);
  const hung = { isSilent: true, isLate: true };

  assert.equal(await connect([refuses, hung]).call(), "no after a");
  for (const behaviors of [
    [down, hung],
    [refuses, { isLate: true }],
    [refuses, { isSilent: true }],
  ])
    assert.equal(await connect(behaviors).call(), "b after ab");
});

test("logs each move to another endpoint", async (t) => {
  const { call, logger } = setUp(t)([{ ...refuses, delayMs: 5_000 }, refuses]);
  await call("eth_sendTransaction");

  assert.deepEqual(
    logger.entries.map(({ event, fields }) => [event, fields.endpoint]),
    [["rpc.failover", "a"]],
  );
});

test("waits 15 seconds for a rate-limited second opinion, and as long as allowed for the only endpoint", async (t) => {
  const connect = setUp(t);

  assert.equal(await connect([refuses, limits(15_000)]).call(), "b after abb");
  assert.equal(await connect([refuses, limits(15_001)]).call(), "no after abb");
  assert.equal(await connect([limits(15_001)]).call(BROADCAST), "a after aa");
  assert.equal(await connect([limits(1_000)], { mayWait: () => false }).call(BROADCAST), "rate after aa");
});

test("starts no retry after 20 seconds", async (t) => {
  const connect = setUp(t);
  const failAfter = (delayMs: number) => connect([{ ...down, delayMs }], { retries: 1 }).call();

  assert.deepEqual([await failAfter(20_000), await failAfter(20_500)], ["failed after aa", "failed after a"]);
});
