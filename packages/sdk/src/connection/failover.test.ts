import assert from "node:assert/strict";
import { test } from "node:test";
import { custom, TimeoutError } from "viem";
import { failover } from "./failover.ts";

const timeout = new TimeoutError({ body: {}, url: "http://127.0.0.1" });

/** Returns a function that sends one call while some endpoints fail, and lists the endpoints that were asked. */
function connect(): (errors: Readonly<Record<string, Error>>, method?: string) => Promise<string> {
  let failing: Readonly<Record<string, Error>> = {};
  const asked: string[] = [];
  const endpoints = ["a", "b"].map((name) =>
    custom({
      async request() {
        asked.push(name);
        if (name in failing) throw failing[name];
      },
    }),
  );
  const { request } = failover(endpoints)({});

  return async (errors, method = "eth_chainId") => {
    failing = errors;
    await request({ method });
    return asked.splice(0).join();
  };
}

test("asks an endpoint that timed out last, for five minutes", async (t) => {
  const call = connect();
  assert.equal(await call({ a: timeout }), "a,b");
  assert.equal(await call({ a: timeout }), "b");
  assert.equal(await call({ b: new Error("down") }), "b,a");

  const later = performance.now() + 300_000;
  t.mock.method(performance, "now", () => later);
  assert.equal(await call({}), "a");
});

test("keeps the order after a quick failure or a long search", async () => {
  const call = connect();
  await call({ a: new Error("down") });
  await call({ a: timeout }, "eth_getLogs");
  assert.equal(await call({}), "a");
});
