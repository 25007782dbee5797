import assert from "node:assert/strict";
import { test } from "node:test";
import { testAddress } from "@quorate/testkit";
import type { Profile } from "@quorate/wire";
import type { MarketClient } from "../client/market-client.ts";
import { confirmAgents } from "./confirm-agents.ts";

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
