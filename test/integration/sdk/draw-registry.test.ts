// An account gets one seed for each name, and a checker refuses every draw whose organizer had a choice.
import assert from "node:assert/strict";
import { once } from "node:events";
import { createServer, type RequestListener } from "node:http";
import type { AddressInfo } from "node:net";
import { type TestContext, test } from "node:test";
import { drawRegistryAbi } from "@quorate/abi";
import { drawRegistryArtifact } from "@quorate/abi/artifacts";
import {
  type FixedDraw,
  findProgram,
  formatSeedSource,
  type Program,
  parseSeedSource,
} from "@quorate/programs/internal";
import { hashRules } from "@quorate/sdk/certificates";
import {
  type CertificateAccepts,
  checkCertificate,
  type MarketClient,
  memorySendingStore,
} from "@quorate/sdk/internal";
import { CREATE2_PROXY } from "@quorate/sdk/internal/directory";
import {
  DRAW_REGISTRY,
  type DrawSeedParameters,
  type DrawSeedReturnType,
  deployDrawRegistry,
  drawSeed,
  fixDraw,
  quicknet,
  readDraw,
  toFixedDraw,
  type VerifiedDraw,
  type VerifyDrawParameters,
  verifyDraw,
} from "@quorate/sdk/internal/draws";
import { mockJobMarket } from "@quorate/sdk/testing";
import { assertCode } from "@quorate/testkit";
import { type Address, createPublicClient, createWalletClient, custom, type PublicClient, sha256 } from "viem";
import { serveTestBeacon, signTestRound } from "../../../packages/devnet/src/beacon.ts";
import { getNameKey } from "../../../packages/sdk/src/chain/draws/draw-name.ts";
import { getDrawDigest } from "../../../packages/sdk/src/chain/draws/registry.ts";
import { startChain } from "./fixture.ts";
import { realDraw } from "./unfair-jobs.ts";

const program = findProgram("draw") as Program;
const draw: FixedDraw = { list: "ab".repeat(32), program: program.sha256, settings: ["seats=1"] };
const notFound: RequestListener = (_, response) => void response.writeHead(404).end();
const answering =
  (body: unknown): RequestListener =>
  (_, response) =>
    void response.end(JSON.stringify(body));

async function serve(t: TestContext, listener: RequestListener): Promise<string> {
  const server = createServer(listener).listen(0, "127.0.0.1");
  await once(server, "listening");
  t.after(() => void server.close().closeAllConnections());
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
}

/** A chain without a registry, a test beacon, and an organizer. */
async function setUp(t: TestContext) {
  const chain = await startChain();
  t.after(() => chain.stop());
  const getTime = async (): Promise<number> => Number((await chain.public.getBlock()).timestamp);
  const beacon = await serve(t, serveTestBeacon(getTime, notFound));
  const client: MarketClient = { ...chain.client(1), sending: memorySendingStore() };
  const { address } = chain.account(1);
  const wallet = createWalletClient({ account: address, transport: custom(chain.public) });
  return {
    chain,
    client,
    address,
    beacon,
    getTime,
    countSent: () => chain.public.getTransactionCount({ address }),
    /** Draws, and moves the chain's clock while it waits. */
    run: (more: Partial<DrawSeedParameters> = {}, by: MarketClient = client) =>
      drawSeed(by, {
        draw,
        beaconRelays: [beacon],
        onProgress: ({ step }) =>
          void (
            (step === "waiting" || step === "noted") &&
            chain.test.mine({ blocks: 5, interval: 1 }).catch(() => {})
          ),
        ...more,
      }),
    verify: ({ seed, source }: DrawSeedReturnType, more: Partial<VerifyDrawParameters> = {}): Promise<VerifiedDraw> =>
      verifyDraw({
        program,
        args: ["seats=1", `seed=${seed}`, `from=${source}`],
        listHash: draw.list,
        requester: address,
        chainId: chain.domain.chainId,
        client: chain.public,
        ...more,
      }),
    /** Commits as an organizer with a client of their own would. */
    async commit(
      name: string,
      source: Parameters<typeof getDrawDigest>[1],
      delay: number,
      to: Address = DRAW_REGISTRY,
    ) {
      const args = [getNameKey({ name }), name, getDrawDigest(draw, source), delay] as const;
      const hash = await wallet.writeContract({
        address: to,
        abi: drawRegistryAbi,
        functionName: "commit",
        args,
        chain: null,
      });
      const { blockNumber } = await chain.public.waitForTransactionReceipt({ hash });
      return Number((await chain.public.getBlock({ blockNumber })).timestamp) + delay;
    },
  };
}

/** What the test beacon, whose round is the time, gives for a name. */
function fromTestBeacon(name: string, round: number): DrawSeedReturnType {
  const signature = signTestRound(round);
  const source = formatSeedSource({ id: { name }, beacon: "the test beacon", round, signature });
  return { seed: sha256(`0x${signature}`), source };
}

test("a name gets one seed, from any machine and in any spelling, and later draws are counted", async (t) => {
  const { chain, address, run, verify, countSent } = await setUp(t);
  const first = await run({ name: "May raffle" });
  const found = await verify(first, { notBefore: "2020-01-01" });
  assert.deepEqual(
    { ...found, words: undefined },
    {
      state: "passed",
      seed: "beacon",
      account: address,
      name: "May raffle",
      otherDraws: 0,
      committedAt: found.committedAt,
      caveat: "the seed is from a test beacon, which anybody can predict",
      words: undefined,
    },
  );
  assert.equal(await countSent(), 2, "the registry and the commitment");
  const elsewhere = { ...chain.client(1), sending: memorySendingStore() };
  assert.deepEqual(await run({ name: "May raffle", label: "other", seedFrom: "block" }, elsewhere), first);
  assert.equal((await run({ name: " MAY\u200b  raffIe" }, elsewhere)).seed, first.seed);
  for (const change of [{ list: "cd".repeat(32) }, { program: "cd".repeat(32) }, { settings: ["seats=2"] }])
    await assertCode(() => run({ name: "may raffle", draw: { ...draw, ...change } }, elsewhere), "DRAW_FIXED");
  assert.equal(await countSent(), 2);

  const unnamed = await run({ label: "a" });
  assert.deepEqual(await run({ label: "a" }, elsewhere), unnamed);
  await run({ label: "b" });
  assert.match(
    (await verify(unnamed)).caveat ?? "",
    /other tries can't be ruled out \(the account locked 2 other draws\)/,
  );
  const later = await verify(first);
  assert.equal(later.otherDraws, 2);
  assert.match(later.caveat ?? "", /the account locked 2 other draws$/);
});

test("a reader who requires a draw accepts only that name, and only a beacon's seed", async (t) => {
  const { chain, run } = await setUp(t);
  const market = mockJobMarket();
  const { requester } = market;
  // The mock market's requester has no key.
  await chain.test.impersonateAccount({ address: requester });
  await chain.test.setBalance({ address: requester, value: 10n ** 18n });
  const wallet = createWalletClient({ account: requester, chain: chain.public.chain, transport: custom(chain.public) });
  const organizer = { ...chain.client(1), wallet, sending: memorySendingStore() } as MarketClient;
  const request = (call: { readonly method: string }): Promise<unknown> => {
    const isOfMarket = JSON.stringify(call).toLowerCase().includes(`"${market.accepts.market}"`);
    return (isOfMarket ? market.client : chain.public).request(call as never);
  };
  const client = createPublicClient({ transport: custom({ request }) }) as PublicClient;
  const check = ({ seed, source }: DrawSeedReturnType, accepts: Partial<CertificateAccepts>) => {
    const certificate = market.certificate("Gus", { prepared: realDraw({ args: [`seed=${seed}`, `from=${source}`] }) });
    return checkCertificate(certificate, { client, accepts: { ...market.accepts, requester, ...accepts } });
  };
  const locked = toFixedDraw(realDraw({ args: [] }).package, []);

  const may = await run({ draw: locked, name: "May" }, organizer);
  const undated = await check(may, { draw: "May" });
  assert.match(undated.sentence, /could have been locked before the draw was announced/);
  const notBefore = undated.draw?.committedAt ?? assert.fail();
  assert.match((await check(may, { notBefore: notBefore + 1 })).sentence, /^Not accepted\. The list was locked before/);

  const draw = { chainId: market.accepts.chainId, requester, name: "May" };
  const requireRules = (changes: object) => {
    const { hash } = hashRules(realDraw({ args: [] }).package, { draw: { ...draw, ...changes } });
    return check(may, { rules: hash, requester: undefined, providers: market.providers, notBefore });
  };
  assert.match(
    (await requireRules({})).sentence,
    /1\.0, but the seed is from a test beacon, which anybody can predict\. Account /,
  );
  for (const other of [{ name: "June" }, { chainId: 1 }, { requester: market.providers[0] }])
    assert.equal((await requireRules(other)).verdict, "refused");

  const required = await check(may, { draw: "May", notBefore });
  assert.equal(required.verdict, "accepted", required.sentence);
  assert.doesNotMatch(required.sentence, /announced/);
  assert.match((await check(may, {})).sentence, /chain, account and name were announced/);
  const byBlock = await run({ draw: locked, name: "June", seedFrom: "block" }, organizer);
  for (const unfair of [may, byBlock, { seed: may.seed, source: "June" }])
    assert.match((await check(unfair, { draw: "June" })).sentence, /^Not accepted\. It doesn't prove a draw/);
});

test("a checker refuses every draw whose organizer had a choice", async (t) => {
  const { chain, client, verify, commit } = await setUp(t);
  assert.equal((await verify(fromTestBeacon("May", 5))).state, "refused", "no registry");
  await deployDrawRegistry(client);
  const round = await commit("May", "the test beacon", 2);
  const honest = fromTestBeacon("May", round);
  assert.equal((await verify(honest)).state, "passed");
  const copy: Address = `0x${"c0".repeat(20)}`;
  await chain.test.setCode({ address: copy, bytecode: drawRegistryArtifact.deployedBytecode });
  const later = [`seed=${honest.seed}`, `from=${honest.source}`];
  const cases: readonly (readonly [RegExp, DrawSeedReturnType, Partial<VerifyDrawParameters>?])[] = [
    [/isn't round/, { ...honest, seed: `0x${"7".repeat(64)}` }],
    [/isn't from the round or block/, fromTestBeacon("May", round + 1)],
    [/isn't from the round or block/, fromTestBeacon("May", round - 1)],
    [/didn't lock/, fromTestBeacon("June", round)],
    [/didn't lock/, honest, { requester: chain.account(2).address }],
    [/didn't lock/, fromTestBeacon("Copy", await commit("Copy", "the test beacon", 2, copy))],
    [/so soon/, fromTestBeacon("Soon", await commit("Soon", "the test beacon", 1))],
    [/aren't the ones/, fromTestBeacon("Block", await commit("Block", "block", 2))],
    [/aren't the ones/, honest, { listHash: "cd".repeat(32) }],
    [/aren't the ones/, honest, { program: { ...program, sha256: "cd".repeat(32) } }],
    [/aren't the ones/, honest, { args: ["seats=2", ...later] }],
    [/aren't the ones/, honest, { args: later }],
    [/twice/, honest, { args: ["seats=1", `seed=${"7".repeat(64)}`, ...later] }],
    [/twice/, honest, { args: ["seats=1", "block=1", ...later] }],
    [/hidden or unusual/, fromTestBeacon("May\u200b", round)],
    [/only on a local chain/, honest, { chainId: 8_453 }],
    [/isn't round/, { ...honest, source: honest.source.replace("the test beacon", "drand quicknet") }],
    [/isn't round/, { ...honest, seed: `0x${"7".repeat(64)}` }, { client: undefined }],
  ];
  for (const [index, [why, drawn, more]] of cases.entries()) {
    const { state, words } = await verify(drawn, more);
    assert.equal(state, "refused", `case ${index}`);
    assert.match(words, why, `case ${index}`);
  }

  const offline = await verify(honest, { client: undefined });
  assert.deepEqual([offline.state, offline.caveat], ["skipped", "the seed wasn't checked against the chain"]);
  const down = createPublicClient({
    transport: custom({ request: () => Promise.reject(new Error("down")) }, { retryCount: 0 }),
  });
  assert.equal((await verify(honest, { client: down as PublicClient })).state, "unknown");
  const typed = await verify({ seed: honest.seed, source: "drand quicknet, round 657413" });
  assert.deepEqual([typed.state, typed.seed], ["skipped", "typed"]);
  assert.doesNotMatch(typed.words, /drand/);
});

test("a published round of drand decides on a real chain, but not within its margin", async (t) => {
  const { chain, client, verify, commit, run } = await setUp(t);
  // Published by the League of Entropy (https://drand.love).
  const round = 657_413;
  const signature = "b713718a38ae728dfd477991af2822e08d2f305e47718cef9f7848ce4050e7be41076862b98fad56e91a6b85b89cd97b";
  const time = quicknet.genesis + (round - 1) * quicknet.period;
  await deployDrawRegistry(client);
  const goBackTo = async (timestamp: number): Promise<void> => {
    await chain.public.request({ method: "evm_setTime", params: [timestamp - 1_000] } as never);
    await chain.test.mine({ blocks: 1 });
    await chain.test.setNextBlockTimestamp({ timestamp: BigInt(timestamp) });
  };
  await goBackTo(time - 600);
  const relay = await serve(t, answering({ round, signature }));
  const drawn = await run({ name: "May", beaconRelays: [relay] });
  assert.equal(drawn.seed, "0xfc1873a13f3545aeade8401532ef5519920652eee6b0d2b19ca12643b87b3587");
  const found = await verify(drawn, { chainId: 8_453, notBefore: "2023-09-15T12:49+02:00" });
  assert.deepEqual([found.state, found.seed, found.caveat], ["passed", "beacon", undefined]);
  assert.match(found.words, /as "May" on 15 September 2023 at 10:50 UTC\. The seed is round 657413 of drand quicknet/);

  // An organizer could have drawn from several accounts, and announced this one afterward.
  assert.deepEqual(
    [found.committedAt, (await verify(drawn, { notBefore: "2023-09-14" })).caveat],
    [time - 600, undefined],
  );
  for (const notBefore of [undefined, "2023-09-15"])
    assert.match((await verify(drawn, { notBefore })).caveat ?? "", /locked before the draw was announced/);
  for (const notBefore of ["2023-09-15T10:51Z", "2023-09-16"])
    assert.equal((await verify(drawn, { notBefore })).state, "refused");

  await goBackTo(time - 599);
  assert.equal(await commit("Late", "drand quicknet", 599), time);
  const late = await verify({ ...drawn, source: drawn.source.replace("May", "Late") }, { chainId: 8_453 });
  assert.match(late.words, /so soon/);
});

test("relays that lie or are down choose nothing, and give no second seed", async (t) => {
  const { chain, beacon, run, verify, countSent, getTime } = await setUp(t);
  const signature = signTestRound(7);
  const liars = [
    await serve(t, notFound),
    await serve(t, answering({ round: 8, signature })),
    await serve(t, answering({ round: 7, signature, padding: "x".repeat(10_000) })),
    await serve(t, (request, response) => void response.writeHead(302, { location: `${beacon}${request.url}` }).end()),
  ];
  await assertCode(() => run({ name: "May", seedFrom: "beacon", beaconRelays: liars }), "BEACON_UNREACHABLE");
  assert.equal(await countSent(), 0);

  // It has a valid round, but never the one that is asked for.
  const stale = await serve(t, answering({ round: 7, signature }));
  const { message } = await assertCode(
    () => run({ name: "May", beaconRelays: [stale], timeoutMs: 500 }),
    "BEACON_UNREACHABLE",
  );
  await chain.advance(100);
  const silent = await serve(t, () => {});
  const drawn = await run({ name: "May", beaconRelays: [...liars, stale, silent, beacon] });
  const source = parseSeedSource(drawn.source);
  assert.ok(source !== undefined && "round" in source && source.round < (await getTime()) - 90);
  assert.match(message, new RegExp(`round ${source.round} .*the same round decides`));
  assert.deepEqual([(await verify(drawn)).state, await countSent()], ["passed", 2]);
});

test("a block decides on request or without a beacon, and the checker says who could have chosen it", async (t) => {
  const { chain, run, verify } = await setUp(t);
  const drawn = await run({ name: "May", seedFrom: "block" });
  await chain.test.mine({ blocks: 37, interval: 1 });
  assert.deepEqual(await run({ name: "May" }), drawn);
  const found = await verify(drawn, { chainId: 8_453 });
  assert.deepEqual([found.state, found.seed], ["passed", "block"]);
  assert.match(found.words, /The sequencer of Base could have chosen/);
  assert.match((await verify(drawn, { chainId: 1 })).words, /anybody can bid to be the builder/);
  const { block } = parseSeedSource(drawn.source) as { readonly block: bigint };
  for (const blockNumber of [block - 1n, block + 1n]) {
    const { hash } = await chain.public.getBlock({ blockNumber });
    const other = { seed: hash, source: formatSeedSource({ id: { name: "May" }, block: blockNumber }) };
    assert.equal((await verify(other)).state, "refused");
    assert.equal((await verify({ ...drawn, seed: hash })).state, "refused");
  }
  assert.equal((await verify(await run({ beaconRelays: [] }))).seed, "block");
});

test("a list that fixDraw locked keeps its seed, even under a new name", async (t) => {
  const { chain, client, run, verify, countSent } = await setUp(t);
  const { note } = await fixDraw(client, { draw, name: "old" });
  await chain.test.mine({ blocks: 3 });
  const { number: seed, source } = await readDraw(client, { note });
  assert.deepEqual(await run({ label: "old", name: "May" }), { seed, source });
  await assertCode(() => run({ label: "old", draw: { ...draw, settings: ["seats=2"] } }), "DRAW_FIXED");
  assert.equal(await countSent(), 1);
  const found = await verify({ seed, source });
  assert.deepEqual([found.state, found.seed], ["passed", "block"]);
  assert.match(found.caveat ?? "", /other tries can't be ruled out/);
});

test("works with a wallet that refuses data to its own account, and with one whose reply is lost", async (t) => {
  const { chain, client, address, run, verify } = await setUp(t);
  const withWallet = (send: (to: string, forward: () => Promise<unknown>) => Promise<unknown>): MarketClient => {
    const request = (call: { method: string; params: readonly { to: string }[] }): Promise<unknown> => {
      const forward = (): Promise<unknown> => chain.public.request(call as never);
      return call.method === "eth_sendTransaction" ? send(call.params[0]?.to ?? "", forward) : forward();
    };
    return {
      ...client,
      wallet: createWalletClient({ account: address, transport: custom({ request }, { retryCount: 0 }) }),
    };
  };
  const invalid = Object.assign(new Error("External transactions to internal accounts cannot include data"), {
    code: -32_602,
  });
  const strict = withWallet((to, forward) =>
    to.toLowerCase() === address.toLowerCase() ? Promise.reject(invalid) : forward(),
  );
  assert.equal((await verify(await run({ name: "May" }, strict))).state, "passed");
  assert.equal((await fixDraw(strict, { draw, name: "old" })).isNew, true);
  await assertCode(
    () =>
      run(
        { name: "June" },
        withWallet(() => Promise.reject(invalid)),
      ),
    "TRANSACTION_REJECTED",
  );
  const lossy = withWallet((_, forward) =>
    forward()
      .then(() => chain.test.mine({ blocks: 1 }))
      .then(() => Promise.reject(new Error("closed"))),
  );
  assert.equal((await verify(await run({ name: "June" }, lossy))).otherDraws, 1);
});

test("without the deployment proxy, a named draw says what is missing, and an unnamed one still draws", async (t) => {
  const { chain, client, run, verify } = await setUp(t);
  await chain.test.setCode({ address: CREATE2_PROXY, bytecode: "0x" });
  const request = (call: { method: string }): Promise<unknown> =>
    call.method === "hardhat_setCode"
      ? Promise.reject(new Error("no such method"))
      : chain.public.request(call as never);
  const node = createPublicClient({
    transport: custom({ request }, { retryCount: 0 }),
    pollingInterval: 50,
    cacheTime: 0,
  });
  const plain = { ...client, public: node as PublicClient };
  await assertCode(() => run({ name: "May" }, plain), "DRAW_REGISTRY_MISSING");
  assert.match((await verify(await run({}, plain))).caveat ?? "", /other tries can't be ruled out/);
  assert.deepEqual([await deployDrawRegistry(client), await deployDrawRegistry(client)], [true, false]);
  assert.equal(await chain.public.getCode({ address: DRAW_REGISTRY }), drawRegistryArtifact.deployedBytecode);
});
