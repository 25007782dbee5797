import assert from "node:assert/strict";
import { test } from "node:test";
import { assertCode, testAddress, testHash } from "@quorate/testkit";
import { networkSchema } from "../../chain/clients/network.ts";
import { memoryRunStore } from "../../store/run-store.ts";
import {
  buildDirectory,
  buildListing,
  deployment,
  ListedMarket,
  launcher,
  marketId,
  OTHER_SERVER,
  SERVER,
  serveDirectories,
} from "../../testing/listed-market.ts";
import { parseTrustPolicy } from "../trust/policy.ts";
import { describeNews, findAddedQueries, followKeys, type Membership, NEW_KEYS, updateNetwork } from "./apply-news.ts";
import {
  type Directory,
  getNetworkFile,
  isMemberName,
  listAdmitted,
  listUrls,
  selectNews,
  signStatement,
  updateSchema,
} from "./directory.ts";
import { followMarket } from "./follow-market.ts";
import { getFingerprint } from "./link.ts";
import { loadDirectory, saveDirectory } from "./saved-directory.ts";
import { isOrigin, replaceServers } from "./urls.ts";

const founder = { provider: testAddress(1), name: "Lab" };
const member: Membership = {
  network: networkSchema.parse({ ...marketId, rpc: [SERVER], relays: [SERVER], foundingProviders: [founder] }),
  directory: buildDirectory(),
  trustPolicy: parseTrustPolicy({ version: 1 }),
  founders: "narrow",
};

const roster = await signStatement(deployment, launcher, { founders: [], members: [] }, undefined);
const entry = await signStatement(deployment, launcher, { roles: [], dataProviderUrl: OTHER_SERVER }, undefined);

function listWithKey(version: number, isUnconfirmed = false): Directory {
  const network = { ...deployment.network, verifiers: { scorecard: [testHash(version)] } };
  return buildDirectory({ listing: buildListing({ version, network, isUnconfirmed }) });
}

test("the launcher's roster is news once, and never after the market is listed", async () => {
  const select = async (known: Partial<Directory>) =>
    (await selectNews(buildDirectory(known), { roster, entries: [] })).roster;
  assert.equal(await select({}), roster);
  assert.equal(await select({ roster }), undefined);
  assert.equal(await select({ listing: buildListing() }), undefined);
});

test("an entry needs a whole signature, a plain name and a bare origin", () => {
  const isValid = (changes: object): boolean => updateSchema.safeParse({ entries: [{ ...entry, ...changes }] }).success;
  assert.ok(isValid({ name: "n".repeat(100), server: SERVER }));

  for (const signature of [entry.signature.slice(0, -1), [entry.signature]]) assert.ok(!isValid({ signature }));
  assert.deepEqual([" Lab", "La\u202eb", "n".repeat(101)].filter(isMemberName), []);
  assert.deepEqual(["wss://a.example", "https://a.example:x", "https://a.example:443"].filter(isOrigin), []);
});

test("a listing admits its members and their data providers, but only once it's confirmed", () => {
  const listing = buildListing({ members: [founder.provider, launcher.address], servers: [SERVER] });
  const directory = buildDirectory({ listing, entries: [entry] });
  assert.deepEqual(listAdmitted(directory), listing.members);
  assert.deepEqual(listUrls(directory, "dataProviderUrl", [SERVER]), [OTHER_SERVER]);
  assert.deepEqual(listAdmitted({ ...directory, listing: { ...listing, isUnconfirmed: true } }), [launcher.address]);
});

test("a relay that the member dropped stays out, and the last one stays in", () => {
  const both = [SERVER, OTHER_SERVER];
  assert.deepEqual(replaceServers([SERVER], both, both), [SERVER]);
  assert.deepEqual(replaceServers([SERVER], both, []), [SERVER]);
});

test("a listing's keys stay trusted, unless it was rolled back or never confirmed", () => {
  const follow = (before: Directory, after: Directory) =>
    followKeys(getNetworkFile(before), before, after).verifiers?.scorecard;
  assert.deepEqual(follow(listWithKey(1), listWithKey(2)), [testHash(1), testHash(2)]);
  assert.deepEqual(follow(listWithKey(2), listWithKey(1)), [testHash(1)]);
  assert.deepEqual(follow(listWithKey(1, true), listWithKey(2)), [testHash(2)]);
});

test("only the founders can add a query market", () => {
  const network = { ...deployment.network, queryMarket: testAddress(5) };
  assert.equal(findAddedQueries(member.network, buildDirectory({ deployment: { ...deployment, network } })), undefined);
});

test("an added query market comes with the blocks of its deployment, if it has any", () => {
  for (const blocks of [{}, { deploymentBlocks: [90_000] }]) {
    const added = { queryMarket: testAddress(5), deployments: { market: testHash(1) }, ...blocks };
    const latest = buildDirectory({ listing: buildListing({ network: { ...deployment.network, ...added } }) });
    assert.deepEqual(findAddedQueries(member.network, latest), added);
  }
});

test("a member hears of new keys, and of a new founder unless it has declined that roster", () => {
  assert.deepEqual(describeNews(member, buildDirectory()), []);
  assert.deepEqual(describeNews(member, listWithKey(1)), [NEW_KEYS]);

  const founders = [founder, { provider: testAddress(2), name: "New" }];
  const latest = buildDirectory({ listing: buildListing({ founders }) });
  assert.deepEqual(describeNews(member, latest).join().match(/0x\w+/g), [testAddress(2)]);
  assert.deepEqual(describeNews({ ...member, declined: 1 }, latest), []);
  assert.deepEqual(updateNetwork(member, latest).foundingProviders, founders);
});

test("a saved directory isn't written without its lock, or read for another link", async () => {
  const store = memoryRunStore();
  const save = (into: typeof store) => saveDirectory(into, buildDirectory(), async (saved) => saved);
  await save({ ...store, lock: async () => undefined });
  assert.deepEqual(await store.keys(""), []);

  await save(store);
  await store.put("directory-other", `${await store.get(`directory-${getFingerprint(deployment)}`)}`);
  await assertCode(loadDirectory(store, "other"), "CONFIG_INVALID");
});

test("a listed market's follower asks no server, saves only news, and reports a chain that it can't read", async (t) => {
  const asked = serveDirectories(t, {});
  const [market, store] = [new ListedMarket(), memoryRunStore()];
  const [put, warn, onRefresh] = [t.mock.method(store, "put"), t.mock.fn(), t.mock.fn(async () => {})];
  const options = { readMembership: () => member, client: market.client, store, warn, onRefresh, signal: t.signal };
  const { refresh } = await followMarket(options);
  await refresh();
  await refresh();
  assert.deepEqual([asked, put.mock.callCount(), onRefresh.mock.callCount()], [[], 1, 2]);

  t.mock.method(market.client.public, "call", () => Promise.reject(new Error("down")));
  await refresh();
  assert.match(`${warn.mock.calls[0]?.arguments}`, /may be missing changes/);
});

test("a follower stops with its signal, or once nothing refers to it", async (t) => {
  const schedule = t.mock.method(globalThis, "setTimeout", () => ({ unref() {} }));
  const readMembership = t.mock.fn(() => member);
  const { client } = new ListedMarket();
  for (const signal of [AbortSignal.abort(), undefined])
    await followMarket({ readMembership, client, store: memoryRunStore(), warn() {}, signal });
  const [syncAborted, syncDropped] = schedule.mock.calls.map(({ arguments: [sync] }) => sync);
  readMembership.mock.resetCalls();

  await syncAborted?.();
  t.mock.method(WeakRef.prototype, "deref", () => undefined);
  await syncDropped?.();
  assert.deepEqual([readMembership.mock.callCount(), schedule.mock.callCount()], [0, 2]);
});
