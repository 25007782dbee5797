import assert from "node:assert/strict";
import { randomBytes } from "node:crypto";
import { test } from "node:test";
import { MAX_BLOCK_BYTES } from "@quorate/core/internal";
import { assertCode, testAddress, testDomain, testHash } from "@quorate/testkit";
import type { Hex } from "viem";
import { getRecordKey, MAX_RESULTS, RESULT_REGISTRY } from "../chain/result-registry.ts";
import { certifyJob, FIRST_COUNT, listStates, OWN_ELECTION, RECOUNT, setUpLink } from "../testing/announced-link.ts";
import { examplePackage } from "../testing/example-package.ts";
import { failWith, rpcError } from "../testing/fake-chain.ts";
import { BY_BEACON, DRAW, getDrawArguments } from "../testing/locked-draw.ts";
import { memoryRelays } from "../testing/memory-relays.ts";
import { COUNT } from "../testing/opened-link.ts";
import { skipWaits } from "../testing/skip-waits.ts";
import { getShows } from "../verify/parse/certificate.ts";
import { listBlocks } from "../verify/parse/link-blocks.ts";
import { MAX_INFLATED_BYTES } from "../verify/parse/seal.ts";
import { type OpenedLink, openLink } from "../verify/read/read-link.ts";
import { announce } from "./announce.ts";
import { keepLink, publishResult } from "./publish-result.ts";

const listJobs = ({ results }: OpenedLink) => results.map((result) => result.state === "found" && result.jobId);
const listShown = ({ results }: OpenedLink) =>
  results.map((result) => result.state === "found" && getShows(result.certificate) === "everything");

test("a job is recorded once, however often it's published, and a recount follows it", async (t) => {
  const { chain, context, link } = await setUpLink();
  const certify = t.mock.method(context.requester, "certify");
  const again = { ...FIRST_COUNT, jobId: FIRST_COUNT.jobId.toUpperCase() as Hex };

  for (const job of [FIRST_COUNT, RECOUNT, again]) await publishResult(context, link, { ...job, signal: t.signal });
  assert.deepEqual(listJobs(await openLink(context, link)), [FIRST_COUNT.jobId, RECOUNT.jobId]);
  assert.equal(chain.sent.length, 2);
  assert.deepEqual(
    certify.mock.calls.map((call) => call.arguments[1]?.signal),
    [t.signal, t.signal],
  );
});

test("a chain's first result deploys the registry", async () => {
  const { chain, context, link } = await setUpLink();
  chain.undeployed.add(RESULT_REGISTRY);
  assert.deepEqual(listStates(await publishResult(context, link, FIRST_COUNT)), ["found"]);
});

test("publishing a recorded job again puts its link back on the servers", async () => {
  const { context, link } = await setUpLink();
  const blocks = listBlocks(await publishResult(context, link, FIRST_COUNT));

  const fresh = { ...context, relays: memoryRelays(testDomain) };
  await publishResult(fresh, { ...link, blocks }, FIRST_COUNT);
  assert.deepEqual(listStates(await openLink(fresh, link)), ["found"]);
});

test("two calls that take turns record a job once", async () => {
  const { chain, context, link } = await setUpLink();
  const sending = <T>(send: () => Promise<T>): Promise<T> => publishResult(context, link, FIRST_COUNT).then(send);

  assert.deepEqual(listStates(await publishResult({ ...context, sending }, link, FIRST_COUNT)), ["found"]);
  assert.equal(chain.sent.length, 1);
});

test("a result is published even if the wallet's reply is lost", async (t) => {
  const { chain, context, link } = await setUpLink();
  skipWaits(t);
  chain.loseWalletReplies();

  assert.deepEqual(listStates(await publishResult({ ...context, client: chain.walletClient }, link, FIRST_COUNT)), [
    "found",
  ]);
});

test("a record that a closed tab left pending isn't sent again", async (t) => {
  const { chain, context, link } = await setUpLink();
  const tab = new AbortController();
  skipWaits(t);
  chain.mineOnlyIfAwaited();

  const { eth_sendTransaction: send } = chain.wallet;
  chain.wallet.eth_sendTransaction = (parameters) => {
    tab.abort();
    return send?.(parameters);
  };
  const closed = publishResult({ ...context, client: chain.walletClient }, link, {
    ...FIRST_COUNT,
    signal: tab.signal,
  });
  await assert.rejects(closed, { name: "AbortError" });

  assert.deepEqual(listStates(await publishResult(context, link, FIRST_COUNT)), ["found"]);
  assert.equal(chain.sent.length, 1);
});

test("the registry decides whether a result was recorded", async () => {
  const { chain, context, link } = await setUpLink();
  chain.onMined = () => {};
  await assertCode(publishResult(context, link, FIRST_COUNT), "NODE_REFUSED");

  chain.wallet.eth_sendTransaction = failWith(rpcError("User rejected the request.", 4_001));
  await assertCode(publishResult({ ...context, client: chain.walletClient }, link, FIRST_COUNT), "WALLET_REFUSED");
});

test("nothing is recorded that no server has taken", async () => {
  const { chain, context, link, block } = await setUpLink();
  context.relays.faults.down = true;

  await assertCode(publishResult(context, { ...link, blocks: [block] }, FIRST_COUNT), "RELAYS_UNREACHABLE");
  assert.deepEqual(chain.sent, []);
});

test("neither another account nor a job with other rules adds a result", async () => {
  const { chain, context, link } = await setUpLink();
  const code = "LINK_RULES_DIFFER";

  const client = { ...context.client, wallet: { account: { address: testAddress(5) } } as never };
  await assert.rejects(publishResult({ ...context, client }, link, FIRST_COUNT), { code, message: /account/i });

  const other = await announce(context, { ...OWN_ELECTION, settings: { ...OWN_ELECTION.settings, seats: "1" } });
  await assert.rejects(publishResult(context, other.link, FIRST_COUNT), { code, message: /winners/ });

  const mapped = await announce(context, {
    ...OWN_ELECTION,
    mapping: { version: 1, columns: { 1: "1" }, ignore: ["Email"] },
  });
  await assert.rejects(publishResult(context, mapped.link, FIRST_COUNT), { code, message: /columns/ });
  assert.deepEqual(chain.sent, []);
});

test("the organizer can't publish another account's job", async (t) => {
  const { context, link } = await setUpLink();
  const own = await context.requester.certify(FIRST_COUNT.jobId, { shows: "everything" });
  t.mock.method(context.requester, "certify", async () => ({
    ...own,
    request: { ...own.request, requester: testAddress(5) },
  }));

  await assertCode(publishResult(context, link, FIRST_COUNT), "LINK_RULES_DIFFER");
});

test("a draw is only published under the name that it was locked with", async () => {
  const { manifest, files } = await examplePackage(DRAW);
  const job = certifyJob({ manifest: { ...manifest, args: getDrawArguments(BY_BEACON) }, files });
  const publish = async (name: string) => {
    const { context, link } = await setUpLink({ ...OWN_ELECTION, name, program: DRAW, settings: {} });
    return await publishResult(context, link, job);
  };

  assert.deepEqual(listShown(await publish(BY_BEACON.id.name)), [true]);
  await assertCode(publish("June raffle"), "LINK_RULES_DIFFER");
});

test("ballots are shown only on request, and never in an order that could trace them", async () => {
  const { context, link } = await setUpLink();
  const unsorted = certifyJob(await examplePackage(COUNT, { text: "1\nBela\nAda\n" }));

  for (const job of [FIRST_COUNT, { ...RECOUNT, showsData: false }, unsorted]) await publishResult(context, link, job);
  assert.deepEqual(listShown(await openLink(context, link)), [true, false, false]);
});

test("data that is too large for a link is left out, and such a result isn't recorded", async (t) => {
  const { chain, context, link } = await setUpLink();
  const { certify } = context.requester;
  const inflate = (result: Uint8Array, inflated: readonly unknown[]) =>
    t.mock.method(context.requester, "certify", async (...[jobId, options]: Parameters<typeof certify>) => ({
      ...(await certify(jobId, options)),
      ...(inflated.includes(options?.shows) && { result }),
    }));

  // Binary data takes a third more as base64.
  inflate(new Uint8Array(0.75 * MAX_INFLATED_BYTES), ["everything"]);
  assert.deepEqual(listShown(await publishResult(context, link, FIRST_COUNT)), [false]);

  inflate(randomBytes(MAX_BLOCK_BYTES), ["program"]);
  await assertCode(publishResult(context, link, { ...RECOUNT, showsData: false }), "LINK_FULL");
  assert.equal(chain.sent.length, 1);
});

test("two links with one name can't show their readers different results", async () => {
  const { context, link } = await setUpLink();
  const twin = await announce(context, OWN_ELECTION);

  await publishResult(context, twin.link, RECOUNT);
  assert.deepEqual(listStates(await publishResult(context, link, FIRST_COUNT)), ["foreign", "found"]);
  assert.deepEqual(listStates(await openLink(context, twin.link)), ["found", "foreign"]);
});

test("the organizer's own job restores its lost result, and is never recorded twice", async () => {
  const { chain, context, link, block } = await setUpLink();
  for (const job of [FIRST_COUNT, RECOUNT]) await publishResult(context, link, job);

  const fresh = { ...context, relays: memoryRelays(testDomain) };
  await publishResult(fresh, { ...link, blocks: [block] }, RECOUNT);
  assert.deepEqual([listStates(await openLink(fresh, link)), chain.sent.length], [["missing", "found"], 2]);
});

test("nothing is recorded while a silent server may have this result, or on a full link", async () => {
  const { chain, context, link, block } = await setUpLink();
  const fill = (at: number) => chain.record(RESULT_REGISTRY, getRecordKey(OWN_ELECTION.name, at), testHash(at));

  fill(0);
  const relays = { ...context.relays, getBlock: memoryRelays(testDomain, { down: true }).getBlock };
  await assertCode(publishResult({ ...context, relays }, { ...link, blocks: [block] }, FIRST_COUNT), "LINK_NOT_FOUND");

  for (let at = 1; at < MAX_RESULTS; at++) fill(at);
  await assertCode(publishResult(context, link, FIRST_COUNT), "LINK_FULL");
  assert.deepEqual(chain.sent, []);
});

test("a link is uploaded again, a few times, while servers keep it as briefly as an unpaid one", async (t) => {
  const { context, block } = await setUpLink();
  skipWaits(t);
  const countUploads = async (...expiries: (number | undefined)[]) => {
    const putBlock = t.mock.fn(context.relays.putBlock);
    const getBlockExpiry = async () => (expiries.length > 1 ? expiries.shift() : expiries[0]);
    const results = [{ state: "missing", hash: testHash(1), recordedAt: 0 }] as const;
    await keepLink(
      { ...context, relays: { ...context.relays, putBlock, getBlockExpiry } },
      { block, results },
      t.signal,
    );
    return putBlock.mock.callCount();
  };

  const [brief, long] = [90 * 86_400, 100 * 86_400];
  assert.deepEqual(
    [await countUploads(undefined), await countUploads(brief, long), await countUploads(brief)],
    [1, 2, 4],
  );
});
