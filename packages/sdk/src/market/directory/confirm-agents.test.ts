import assert from "node:assert/strict";
import { test } from "node:test";
import { setImmediate } from "node:timers/promises";
import { testAddress } from "@quorate/testkit";
import type { Profile } from "@quorate/wire/internal";
import type { MarketClient } from "../../chain/clients/market-client.ts";
import { FakeChain } from "../../testing/fake-chain.ts";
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

/** An agent's claim to work for a provider, in two tokens. */
function buildClaim(provider: number, agent = 2): Profile {
  const prices = [7, 8].map((token) => ({ token: testAddress(token) }));
  return { provider: testAddress(provider), body: { agents: [testAddress(agent)], prices } } as unknown as Profile;
}

/** Every provider authorizes agent 2 for token 8, for so many more seconds. */
function createChain(secondsLeft: number): FakeChain {
  const chain = new FakeChain();
  chain.views.authorizationOf = ([, agent, token]) => {
    const isAuthorized = agent === testAddress(2) && token === testAddress(8);
    return [1n, 0, isAuthorized ? chain.timestamp + secondsLeft : 0];
  };
  return chain;
}

test("an agent counts only for a contract account that authorizes it now", async () => {
  const [own, other] = [buildClaim(1), buildClaim(3, 4)];
  assert.deepEqual(await confirmAgents(createChain(1).keyClient, [own, other]), [own]);
  assert.deepEqual(await confirmAgents(createChain(0).keyClient, [own]), []);

  const withKey = createChain(1);
  withKey.node.getCode = async () => undefined;
  assert.deepEqual(await confirmAgents(withKey.keyClient, [own]), []);
});

test("strangers' claims can't crowd out a founder's", async () => {
  const claims = Array.from({ length: 20 }, (_, index) => buildClaim(100 + index));
  const founder = claims.at(-1) as Profile;
  assert.deepEqual(await confirmAgents(createChain(1).keyClient, claims, [founder]), [founder, ...claims.slice(0, 16)]);
});
