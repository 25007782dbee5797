import assert from "node:assert/strict";
import { test } from "node:test";
import { withRpcTimeout } from "./rpc-timeout.ts";

test("a report waits for a chain that takes half a minute", async (t) => {
  t.mock.timers.enable({ apis: ["setTimeout"] });
  const { promise, resolve } = Promise.withResolvers<string>();
  const reading = withRpcTimeout(promise);

  t.mock.timers.tick(30_000);
  await new Promise(setImmediate);
  resolve("bonds");

  assert.equal(await reading, "bonds");
});

test("a report goes on without a chain that never answers", async (t) => {
  t.mock.timers.enable({ apis: ["setTimeout"] });
  const reading = withRpcTimeout(new Promise(() => {}));

  t.mock.timers.tick(60_000);

  assert.equal(await reading, undefined);
});
