import assert from "node:assert/strict";
import { test } from "node:test";
import { setImmediate } from "node:timers/promises";
import { testAddress } from "@quorate/testkit";
import type { Profile } from "@quorate/wire";
import type { MarketClient } from "../client/market-client.ts";
import { confirmAgents } from "./confirm-agents.ts";

test("a founder is waited for longer than a stranger", async (t) => {
  t.mock.timers.enable({ apis: ["setTimeout"] });
  const client = { public: { getCode: () => new Promise(() => {}) } } as unknown as MarketClient;
  const claim = { provider: testAddress(1), body: { agents: [testAddress(2)] } } as unknown as Profile;

  const confirmed = confirmAgents(client, [claim], [claim]);
  const peek = () => Promise.race([confirmed, setImmediate("waiting")]);
  t.mock.timers.tick(14_999);
  assert.equal(await peek(), "waiting");
  t.mock.timers.tick(1);
  assert.deepEqual(await peek(), []);
});

test("an endpoint that hangs or fails confirms no agent, and is asked once per provider", async (t) => {
  t.mock.timers.enable({ apis: ["setTimeout"] });
  const [hanging, failing] = [testAddress(1), testAddress(2)];
  const getCode = t.mock.fn(({ address }: { address: string }) =>
    address === hanging ? new Promise(() => {}) : Promise.reject(new Error("The endpoint is down.")),
  );
  const claims = [hanging, failing, failing].map(
    (provider, index) => ({ provider, body: { agents: [testAddress(10 + index)] } }) as unknown as Profile,
  );

  const confirmed = confirmAgents({ public: { getCode } } as unknown as MarketClient, claims);
  t.mock.timers.tick(3_000);
  assert.deepEqual([await confirmed, getCode.mock.callCount()], [[], 2]);
});
