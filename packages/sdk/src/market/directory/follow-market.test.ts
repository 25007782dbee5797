import assert from "node:assert/strict";
import { type TestContext, test } from "node:test";
import { pause } from "@quorate/core/internal";
import { assertCode, testAddress, testHash } from "@quorate/testkit";
import { createPublicClient, custom, getContractAddress, type Hex, numberToHex } from "viem";
import { privateKeyToAccount } from "viem/accounts";
import { networkSchema } from "../../chain/clients/network.ts";
import { memoryRunStore } from "../../store/run-store.ts";
import { parseTrustPolicy } from "../trust/policy.ts";
import { describeNews, findAddedQueries, type Membership } from "./apply-news.ts";
import { signDeployment } from "./deployment.ts";
import { type Directory, signStatement } from "./directory.ts";
import { followMarket, type Market } from "./follow-market.ts";
import { testVerifierHashes } from "./generated/builds.ts";
import { formatLink } from "./link.ts";
import { resolveLink, restoreLink } from "./resolve-link.ts";

const [FIRST, SECOND] = ["https://first.example", "https://second.example"];
const createAccount = (key: number) => privateKeyToAccount(numberToHex(key, { size: 32 }));
const [launcher, operator] = [createAccount(1), createAccount(2)];
const createFounder = (index: number) => ({ provider: testAddress(index), name: `Lab ${index}` });
const [kept, removed, added] = [createFounder(1), createFounder(2), createFounder(3)];

const settings = {
  chainId: 8453,
  market: getContractAddress({ from: launcher.address, nonce: 0n }),
  token: testAddress(8),
  verifiers: { scorecard: [testHash(1)] },
};
const body = { name: "test", launcher: launcher.address, nonce: 0, network: { version: 1, ...settings } };
const deployment = await signDeployment(body, async () => launcher, undefined);
const joined: Directory = {
  version: 1,
  deployment,
  roster: await signStatement(deployment, launcher, { founders: [kept, removed], members: [] }, undefined),
  entries: [],
};

/** Changes the verifier, the token, a founder and the servers. */
async function signNews(signer: typeof launcher, verifier: Hex = testHash(2)): Promise<Directory> {
  const network = { ...body.network, token: testAddress(9), verifiers: { scorecard: [verifier] } };
  const roster = { founders: [kept, added], members: [operator.address] };
  return {
    version: 1,
    deployment: await signDeployment({ ...body, network }, async () => signer, deployment),
    roster: await signStatement(deployment, signer, roster, joined.roster),
    entries: [await signStatement(deployment, operator, { roles: [], server: SECOND }, undefined)],
  };
}
const news = await signNews(launcher);

/** Its chain has no directory contract. */
const client = { ...settings, public: createPublicClient({ transport: custom({ request: async () => "0x" }) }) };

function setUp(t: TestContext, served: Record<string, Directory>, choices: Partial<Membership> = {}) {
  const fetch = t.mock.method(globalThis, "fetch", async (url: string) =>
    Response.json(served[new URL(url).origin] ?? {}),
  );
  const member: Membership = {
    network: networkSchema.parse({ ...settings, rpc: [FIRST], relays: [FIRST], foundingProviders: [kept, removed] }),
    directory: joined,
    trustPolicy: parseTrustPolicy({ version: 1, allow: [kept, removed].map(({ provider }) => ({ provider })) }),
    founders: "follow",
    ...choices,
  };

  const warnings: string[] = [];
  const warn = (message: string): void => void warnings.push(message);
  return {
    fetch,
    warnings,
    options: { readMembership: () => member, client, store: memoryRunStore(), warn, signal: t.signal },
  };
}

async function start(options: Parameters<typeof followMarket>[0]): Promise<Required<Market>> {
  const market = await followMarket(options);
  await market.refresh();
  return market;
}

const listTrusted = ({ trustPolicy }: Market) => trustPolicy.allow.map(({ provider }) => provider);
const summarize = (market: Market) => [market.network.relays, market.network.verifiers?.scorecard, listTrusted(market)];
const BEFORE = [[FIRST], [testHash(1)], [kept.provider, removed.provider]];
const AFTER = [
  [FIRST, SECOND],
  [testHash(1), testHash(2)],
  [kept.provider, added.provider],
];

test("follows servers, verifiers and founders without a call, and keeps the token and the old verifier", async (t) => {
  const { options, warnings } = setUp(t, { [FIRST]: news });
  const market = await followMarket({ ...options, intervalMs: 1 });
  assert.deepEqual(summarize(market), BEFORE);

  while (warnings.length === 0) await pause(5, t.signal);
  assert.deepEqual([summarize(market), market.network.token], [AFTER, settings.token]);

  await market.refresh();
  assert.deepEqual(
    warnings.map((text) => /has (\w+)/.exec(text)?.[1]),
    ["removed", "added", "replaced"],
  );
});

test("no server rolls it back, nor another process on the same store", async (t) => {
  const served = { [FIRST]: joined };
  const { options } = setUp(t, served);
  const replica = await start(options);

  served[FIRST] = news;
  const market = await start(options);
  served[FIRST] = joined;
  await Promise.all([replica.refresh(), market.refresh()]);
  assert.deepEqual([replica, market, await followMarket(options)].map(summarize), [AFTER, AFTER, AFTER]);
});

test("a new server shows the deployment that the first withholds", async (t) => {
  const { options } = setUp(t, { [FIRST]: { ...news, deployment }, [SECOND]: news });
  assert.deepEqual(summarize(await start(options)), AFTER);
});

test("ignores what the launcher didn't sign", async (t) => {
  assert.deepEqual(summarize(await start(setUp(t, { [FIRST]: await signNews(operator) }).options)), BEFORE);
});

test("takes no test keys where money is real, from news or from a link", async (t) => {
  const unsafe = await signNews(launcher, testVerifierHashes[0] as Hex);
  const { network } = await start(setUp(t, { [FIRST]: unsafe }).options);
  assert.deepEqual(network.verifiers, settings.verifiers);
  await assert.rejects(
    resolveLink(formatLink(FIRST, unsafe.deployment), { connect: async () => client, warn: assert.fail }),
    /accepts test keys/,
  );
});

for (const [claim, choices, trusted] of [
  ["a member's list loses a removed founder, and gains none", { founders: "narrow" }, [kept]],
  ["a declined list changes nothing", { founders: "narrow", declined: news.roster?.sequence }, [kept, removed]],
  ["explicit trust stays as it is", { founders: "ignore" }, [kept, removed]],
] as const) {
  test(claim, async (t) => {
    const market = await start(setUp(t, { [FIRST]: news }, choices).options);
    assert.deepEqual(
      listTrusted(market),
      trusted.map(({ provider }) => provider),
    );
  });
}

test("concurrent calls share one request", async (t) => {
  const { options, fetch } = setUp(t, { [FIRST]: joined });
  const { refresh } = await followMarket(options);
  await Promise.all([refresh(), refresh(), refresh()]);
  assert.equal(fetch.mock.callCount(), 1);
});

test("refuses a damaged record instead of starting over", async (t) => {
  const { options } = setUp(t, { [FIRST]: news });
  await start(options);
  for (const key of await options.store.keys("")) await options.store.put(key, "{");
  await assertCode(followMarket(options), "CONFIG_INVALID");
});

function createListed(changes: object = {}): Directory {
  const roster = { rosterId: testHash(1), founders: [kept, removed], members: [], voters: [] };
  const network = { ...body.network, ...changes };
  return { ...joined, listing: { ...roster, version: 1, readAt: 1, fingerprint: "", servers: [SECOND], network } };
}

test("a later start uses a link's unlisted server only while it serves the market", async (t) => {
  const served: Record<string, Directory> = { [FIRST]: joined };
  setUp(t, served);
  const restore = async () => (await restoreLink(formatLink(FIRST, deployment), createListed())).relays;
  assert.deepEqual(await restore(), [FIRST, SECOND]);

  delete served[FIRST];
  assert.deepEqual(await restore(), [SECOND]);
});

test("a member learns of a query market that is added, but keeps its token and any query market that it has", (t) => {
  const member = setUp(t, {}).options.readMembership();
  const queryMarket = testAddress(5);
  const latest = createListed({ queryMarket, token: testAddress(9) });

  assert.deepEqual(findAddedQueries(member.network, latest), { queryMarket, deployments: undefined });
  assert.match(describeNews(member, latest).join(), /added queries/);
  assert.equal(findAddedQueries({ ...member.network, queryMarket: testAddress(6) }, latest), undefined);
  assert.equal(findAddedQueries(member.network, createListed()), undefined);
});
