// A founder whose account is a Safe: its votes, its server, and the profile that its agent signs.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { type TestContext, test } from "node:test";
import type { SafeBatch } from "@quorate/sdk/actions";
import { confirmAgents } from "@quorate/sdk/internal";
import { encodeAuthorizeAgent } from "@quorate/sdk/internal/actions";
import { directoryCalls, readListing, readRoster, sendCall } from "@quorate/sdk/internal/directory";
import { freePorts, testAddress } from "@quorate/testkit";
import { createRelayClient, signAgentProfile, signProfile } from "@quorate/wire/internal";
import { type Address, slice } from "viem";
import { generatePrivateKey, privateKeyToAccount } from "viem/accounts";
import { writeSafeFile } from "../../../packages/cli/src/account/safe-file.ts";
import { syncListing } from "../../../packages/cli/src/directory/sync.ts";
import { announceServer } from "../../../packages/cli/src/directory/transact.ts";
import { createContext } from "../../../packages/cli/src/framework/context.ts";
import { setUpServer } from "../../../packages/cli/src/launch/serve.ts";
import { createOutput } from "../../../packages/cli/src/output/output.ts";
import { startCommand } from "../../e2e/cli/quorate.ts";
import { createSafe, encodeCall } from "../../support/safe.ts";
import { startRelayMarket } from "../sdk/relay-market.ts";
import { launch, runCommand } from "./launched-market.ts";

type Vote = { proposal: string; changes: string[] };

/** A listed market whose four founders are accounts 2 to 4 and a Safe. */
async function setUp(t: TestContext) {
  const market = await startRelayMarket();
  t.after(() => market.stop());
  const launched = await launch(t, market);
  const safe = await createSafe(market.chain.rpcUrl);
  const run = async <Result = Vote>(account: number, words: string) =>
    runCommand<Result>(await launched.join(account), [...words.split(" "), "--yes"]);
  await run(0, "network adopt");
  for (const account of [2, 3]) await run(account, `network admit Fennel=${safe.address}`);

  const home = await launched.join();
  const file = join(home, "batch.json");
  await runCommand(home, ["account", "connect", "treasury", "--safe", safe.address]);
  const asSafe = ["--account", "treasury", "--safe-file", file];
  const write = (words: string) => runCommand<Vote>(home, [...words.split(" "), ...asSafe]);
  const getListing = async () => (await readListing(market.chain.client(0))).value ?? assert.fail("not listed");
  return { market, safe, run, home, file, write, getListing };
}

test("a Safe's vote says what it changes, and anyone gets the same words from its bytes", async (t) => {
  const { market, safe, run, file, write, getListing } = await setUp(t);
  const newcomer = testAddress(800);
  const { proposal, changes } = await write(`network admit Gorse=${newcomer} --yes`);
  assert.equal(changes[0], `adds the founder ${newcomer}  Gorse`);
  const { meta, transactions } = JSON.parse(readFileSync(file, "utf8")) as SafeBatch;
  for (const change of changes) assert.ok(meta.description.includes(`\nIt ${change}\n`), change);

  const explain = (data: string) => run(1, `network vote --explain ${data}`);
  const data = encodeCall(transactions[0] ?? assert.fail());
  assert.partialDeepStrictEqual(await explain(data), { proposal, changes });

  const { rosterId } = await getListing();
  const roster = await readRoster(market.chain.client(0), rosterId);
  const hidden = { ...roster, founders: [...roster.founders, { provider: newcomer, name: "Go\nrse" }] };
  const refusals = [
    [`${data}00`, /isn't exactly one vote/],
    [slice(data, 0, 100), /isn't exactly one vote/],
    [directoryCalls.withdrawVote(market.network.market).data, /isn't exactly one vote/],
    [directoryCalls.vote(newcomer, rosterId, roster).data, /another market/],
    [directoryCalls.vote(market.network.market, rosterId, hidden).data, /can't be shown/],
  ] as const;
  for (const [bytes, message] of refusals) await assert.rejects(explain(bytes), message);

  assert.deepEqual(await safe.execute(file), ["vote"]);
  for (const account of [2, 3]) await run(account, `network vote ${proposal}`);
  assert.equal((await getListing()).rosterId, proposal);
  await assert.rejects(explain(data), /current list/);
});

test("a Safe lists its server, whose relay takes a profile only from an authorized agent", async (t) => {
  const { market, safe, home, file, getListing } = await setUp(t);
  const { chain } = market;
  const url = `http://127.0.0.1:${await freePorts(1)}`;
  const server = startCommand(["relay", "start", "--port", new URL(url).port], { home });
  t.after(() => server.child.kill("SIGKILL"));
  await server.says(/Relay at/);

  // The steps of `serve`, which itself needs the built web app.
  const silent = { write: () => true };
  const output = createOutput({ json: true, stdout: silent, stderr: silent });
  const context = createContext({ home, json: true, account: "treasury", safeFile: file }, output, t.signal);
  await syncListing(context);
  await setUpServer(context, { url });
  assert.equal(await announceServer(context, url), file);
  assert.deepEqual(await safe.execute(file), ["setServer"]);
  assert.ok((await getListing()).servers.includes(url));
  assert.equal(await announceServer(context, url), undefined);

  const createAgent = () => privateKeyToAccount(generatePrivateKey());
  const sign = (agent: ReturnType<typeof createAgent>, provider: Address = safe.address) => {
    const body = { name: "Fennel", engines: [], endpoints: [], prices: [{ token: chain.token, from: 1n }] };
    return signAgentProfile({ provider, body, createdAt: Math.floor(Date.now() / 1_000) }, agent, chain.domain);
  };
  const encode = (agent: Address, validUntil: number) => {
    const limits = { maxBondPerSeat: 1n, minCommitWindow: 0, validUntil };
    return encodeAuthorizeAgent({ market: market.network.market, token: chain.token, agent, ...limits });
  };
  const authorize = async (agent: Address, validUntil: number): Promise<void> => {
    await writeSafeFile(context, safe.address, "test", [{ description: "", calls: [encode(agent, validUntil)] }]);
    await safe.execute(file);
  };
  const tomorrow = Number((await chain.public.getBlock()).timestamp) + 86_400;
  // Each has its own client, so that no answer is remembered.
  const confirm = (...given: [Parameters<typeof confirmAgents>[1], Parameters<typeof confirmAgents>[2]?]) =>
    confirmAgents({ ...chain.client(0) }, ...given);
  const relay = createRelayClient({ urls: [url], domain: chain.domain, confirmAgents: (claims) => confirm(claims) });

  const [agent, successor] = [createAgent(), createAgent()];
  await authorize(agent.address, tomorrow);
  await assert.rejects(relay.putProfile(await sign(createAgent())), /not signed by/);
  const profile = await sign(agent);
  await relay.putProfile(profile);
  assert.deepEqual(await relay.listProfiles(), [{ profile }]);

  const { body, createdAt, expiry } = profile;
  const own = await signProfile({ body, createdAt, expiry }, createAgent(), chain.domain);
  await relay.putProfile(own);

  const strangers = await Promise.all(Array.from({ length: 16 }, (_, index) => sign(agent, testAddress(index + 1))));
  assert.deepEqual(await confirm([...strangers, profile]), []);
  assert.deepEqual(await confirm([...strangers, profile], [{ provider: safe.address }]), [profile]);

  // An account with a key signs its own profile.
  await sendCall(chain.client(1), encode(agent.address, tomorrow));
  assert.deepEqual(await confirm([await sign(agent, chain.account(1).address)]), []);

  // A time in the past revokes.
  await authorize(agent.address, 1);
  assert.deepEqual(await relay.listProfiles(), [{ profile: own }]);

  await authorize(successor.address, tomorrow);
  const next = await sign(successor);
  assert.deepEqual(await confirm([next]), [next]);
  await chain.test.increaseTime({ seconds: 2 * 86_400 });
  await chain.test.mine({ blocks: 1 });
  assert.deepEqual(await confirm([next]), []);
});
