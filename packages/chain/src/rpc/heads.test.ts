import assert from "node:assert/strict";
import { type TestContext, test } from "node:test";
import { setImmediate } from "node:timers/promises";
import { ServerHealth } from "@quorate/core/internal";
import type { Endpoint } from "./endpoint.ts";
import { awaitFirstCheck, checkHeads, isBehind } from "./heads.ts";

type Answer = number | "fails" | "hangs";

/** An endpoint that gives its answers in order, and repeats the last. */
class TestEndpoint implements Endpoint {
  readonly name = "test";
  readonly health = new ServerHealth();
  answers: Answer[];
  calls = 0;

  constructor(...answers: Answer[]) {
    this.answers = answers;
  }

  async send(): Promise<unknown> {
    this.calls += 1;
    const answer = this.answers.length > 1 ? this.answers.shift() : this.answers[0];
    if (answer === "fails") throw new Error("the endpoint is down");
    return answer === "hangs" ? new Promise(() => {}) : `0x${answer?.toString(16)}`;
  }
}

/** Returns a function that runs the checks that are due at a time. */
function createChecker(t: TestContext): (endpoints: readonly Endpoint[], atMs?: number) => Promise<void> {
  let nowMs = 0;
  t.mock.method(performance, "now", () => nowMs);

  return async (endpoints, atMs = 0) => {
    nowMs = atMs;
    checkHeads(endpoints, t.signal);
    await setImmediate();
  };
}

const buildEndpoints = (...answers: readonly Answer[]): TestEndpoint[] => answers.map((each) => new TestEndpoint(each));

function isAwaited(endpoint: Endpoint): Promise<boolean> {
  return Promise.race([awaitFirstCheck(endpoint).then(() => false), setImmediate(true)]);
}

test("an endpoint is behind only if two others have a later block", async (t) => {
  const check = createChecker(t);
  const listBehind = async (...heads: readonly Answer[]): Promise<boolean[]> => {
    const endpoints = buildEndpoints(...heads);
    await check(endpoints);
    return endpoints.map(isBehind);
  };

  assert.deepEqual(await listBehind(9, 10, 10), [true, false, false]);
  assert.deepEqual(await listBehind(9, 9, 1_000), [false, false, false]);
  assert.deepEqual(await listBehind(9, "fails", 10), [false, false, false]);
  assert.deepEqual(await listBehind(9, 9, 8, 10, 10), [true, true, true, false, false]);
});

test("an endpoint gets a second answer, which must reach the lower of the two later blocks", async (t) => {
  const check = createChecker(t);
  const staysBehind = async (second: Answer): Promise<boolean> => {
    const endpoint = new TestEndpoint(8, second);
    await check([endpoint, ...buildEndpoints(10, 1_000)]);
    return isBehind(endpoint);
  };

  assert.equal(await staysBehind(10), false);
  assert.equal(await staysBehind(9), true);
  assert.equal(await staysBehind("fails"), true);
});

test("an endpoint stays behind while it doesn't answer, and recovers once it has caught up", async (t) => {
  const check = createChecker(t);
  const lagging = new TestEndpoint(9);
  const endpoints = [lagging, ...buildEndpoints(10, 10)];
  await check(endpoints);

  lagging.answers = ["fails"];
  await check(endpoints, 5_000);
  assert.equal(isBehind(lagging), true);

  lagging.answers = [10];
  await check(endpoints, 10_000);
  assert.equal(isBehind(lagging), false);
});

test("a failing endpoint isn't waited for, and its last head still counts", async (t) => {
  const check = createChecker(t);
  const [lagging, failing] = [new TestEndpoint(9), new TestEndpoint(10, "hangs")];
  const endpoints = [lagging, failing, new TestEndpoint(10)];
  await check(endpoints);
  failing.health.recordFailure();

  await check(endpoints, 30_000);
  assert.deepEqual([await isAwaited(lagging), isBehind(lagging)], [false, true]);
});

test("a healthy endpoint is asked every 5 s, and a failing one every 30 s", async (t) => {
  const check = createChecker(t);
  const [healthy, failing] = [new TestEndpoint(10), new TestEndpoint(10)];
  const endpoints = [healthy, failing, new TestEndpoint(10)];
  failing.health.recordFailure();

  const calls: number[][] = [];
  for (const atMs of [0, 4_999, 5_000, 29_999, 30_000]) {
    await check(endpoints, atMs);
    calls.push([healthy.calls, failing.calls]);
  }
  assert.deepEqual(calls.map(String), ["1,1", "1,1", "2,1", "3,1", "3,2"]);
});

test("an only endpoint is never asked, even if it's failing", async (t) => {
  const endpoint = new TestEndpoint(10);
  endpoint.health.recordFailure();
  await createChecker(t)([endpoint]);

  assert.equal(endpoint.calls, 0);
});

test("of two endpoints, only a failing one is asked, and no result waits for that", async (t) => {
  const [healthy, failing] = [new TestEndpoint(10), new TestEndpoint("hangs")];
  failing.health.recordFailure();
  await createChecker(t)([healthy, failing]);

  assert.deepEqual([healthy.calls, failing.calls, await isAwaited(failing)], [0, 1, false]);
});

test("an endpoint that was found behind can recover beside a single other one", async (t) => {
  const check = createChecker(t);
  const [lagging, other] = [new TestEndpoint(9, 9, 10), new TestEndpoint(10)];
  await check([lagging, other, new TestEndpoint(10)]);
  assert.equal(isBehind(lagging), true);

  await check([lagging, other], 5_000);
  assert.equal(isBehind(lagging), false);
});

test("results wait for a check only if the last one is more than 15 s old", async (t) => {
  const check = createChecker(t);
  const waitsAfter = async (ms: number): Promise<boolean> => {
    const endpoint = new TestEndpoint(10, "hangs");
    const endpoints = [endpoint, ...buildEndpoints(10, 10)];
    await check(endpoints);
    await check(endpoints, ms);
    return isAwaited(endpoint);
  };

  assert.deepEqual([await waitsAfter(15_000), await waitsAfter(15_001)], [false, true]);
});

test("a check doesn't wait for an endpoint that can't change its outcome", async (t) => {
  const endpoints = buildEndpoints(10, 10, "hangs");
  await createChecker(t)(endpoints);

  assert.deepEqual(await Promise.all(endpoints.map(isAwaited)), [false, false, true]);
});

test("an endpoint's own earlier head is no witness against it", async (t) => {
  const check = createChecker(t);
  const endpoint = new TestEndpoint(10, 9);
  const endpoints = [endpoint, ...buildEndpoints(9, 10)];
  await check(endpoints);
  endpoint.health.recordFailure();

  await check(endpoints, 30_000);
  assert.equal(isBehind(endpoint), false);
});
