import assert from "node:assert/strict";
import { test } from "node:test";
import { jobIdOf, Outcome, utf8 } from "@quorate/core/internal";
import { assertCode, buildRequest, testAddress, testDomain, testHash } from "@quorate/testkit";
import { encodeLinkBlock, parseLinkBlock } from "@quorate/wire/internal";
import { sha256 } from "viem";
import { getRecordKey, isPaidResult, MAX_RESULTS, RESULT_REGISTRY, sendRecord } from "../../chain/result-registry.ts";
import { uploadLink } from "../../links/announce.ts";
import { publishResult } from "../../links/publish-result.ts";
import { FIRST_COUNT, listStates, OWN_ELECTION, setUpLink } from "../../testing/announced-link.ts";
import { failWith } from "../../testing/fake-chain.ts";
import { memoryRelays } from "../../testing/memory-relays.ts";
import { Phase } from "../../testing/unpaid-jobs.ts";
import { listBlocks } from "../parse/link-blocks.ts";
import { encodeLinkFile, parseLinkFile } from "../parse/link-file.ts";
import { encodeRewardAnnouncement } from "../parse/reward-announcement.ts";
import { seal } from "../parse/seal.ts";
import { getKeptUntil, openLink, requireKnownResults } from "./read-link.ts";

test("a link opens only on its own chain and market, and with its own key", async () => {
  const { context, link } = await setUpLink();

  for (const other of [{ chainId: 10 }, { market: testAddress(1) }])
    await assert.rejects(openLink({ ...context, client: { ...context.client, ...other } }, link), {
      code: "LINK_INVALID",
      message: /you're on another one/,
    });
  await assert.rejects(openLink(context, { ...link, key: `0x${"0".repeat(32)}` }), {
    code: "LINK_INVALID",
    message: /damaged/,
  });
});

test("neither a result's block nor a rewards link passes for an announcement", async () => {
  const { context, link, block } = await setUpLink();
  const open = (other: Uint8Array) => openLink(context, { ...link, hash: sha256(other), blocks: [other] });

  const header = { kind: "result", announcement: link.hash, request: buildRequest(), recordKey: testHash(1) } as const;
  await assertCode(open(encodeLinkBlock(header, parseLinkBlock(block)?.sealed ?? assert.fail())), "LINK_INVALID");

  const rewards = encodeRewardAnnouncement({ ...testDomain, distributor: testAddress(1), publisher: testAddress(2) });
  const sealed = (await seal(rewards, link.key)) ?? assert.fail();
  await assert.rejects(open(encodeLinkBlock({ kind: "announcement" }, sealed)), { message: /for claiming rewards/ });
});

test("a result that the servers lack is listed as missing, until its file puts it back", async () => {
  const { context, link, block } = await setUpLink();
  const published = await publishResult(context, link, FIRST_COUNT);

  const fresh = { ...context, relays: memoryRelays(testDomain) };
  await assertCode(openLink(fresh, link), "LINK_NOT_FOUND");
  const lost = await openLink(fresh, { ...link, blocks: [block] });
  assert.partialDeepStrictEqual(lost.results, [{ state: "missing", isCertain: true }]);
  assert.deepEqual(listBlocks(lost), [block]);

  await uploadLink(fresh.relays, await openLink(fresh, parseLinkFile(encodeLinkFile(published))));
  assert.deepEqual(listStates(await openLink(fresh, link)), ["found"]);
});

test("any result that a silent server may have makes a link's results unknown", async () => {
  const { context, link } = await setUpLink();
  const published = await publishResult(context, link, FIRST_COUNT);
  await sendRecord(context.client, getRecordKey(OWN_ELECTION.name, 1), testHash(1), {});
  const source = { ...link, blocks: listBlocks(published) };

  context.relays.faults.down = true;
  const opened = await openLink(context, source);
  assert.throws(() => requireKnownResults(opened), { code: "LINK_NOT_FOUND" });

  const relays = { ...context.relays, getBlock: failWith(new RangeError()) };
  await assert.rejects(openLink({ ...context, relays }, source), RangeError);
});

test("a recorded block is foreign unless it has a certificate for this very link", async () => {
  const { context, link } = await setUpLink();
  const [, own = assert.fail()] = listBlocks(await publishResult(context, link, FIRST_COUNT));
  const { sealed, ...header } = parseLinkBlock(own) ?? assert.fail();

  const blocks = [
    encodeLinkBlock({ ...header, announcement: testHash(1) } as typeof header, sealed),
    encodeLinkBlock({ kind: "announcement" }, sealed),
    encodeLinkBlock(header, sealed.subarray(1)),
    utf8("other"),
  ];
  for (const [at, block] of blocks.entries())
    await sendRecord(context.client, getRecordKey(OWN_ELECTION.name, at + 1), sha256(block), {});

  assert.deepEqual(listStates(await openLink(context, { ...link, blocks })), ["found", ...blocks.map(() => "foreign")]);
});

test("readers stop at the limit of results, and find none without a registry", async () => {
  const { chain, context, link } = await setUpLink();
  for (let at = 0; at <= MAX_RESULTS; at++)
    chain.record(RESULT_REGISTRY, getRecordKey(OWN_ELECTION.name, at), testHash(at));
  assert.equal((await openLink(context, link)).results.length, MAX_RESULTS);

  chain.undeployed.add(RESULT_REGISTRY);
  assert.deepEqual((await openLink(context, link)).results, []);
});

test("a link is kept until its first part expires", async () => {
  const opened = { block: utf8("a"), results: [{ state: "found", hash: testHash(1), block: utf8("b") }] } as const;
  const read = (...expiries: (number | undefined)[]) =>
    getKeptUntil({ ...memoryRelays(testDomain), getBlockExpiry: async () => expiries.shift() }, opened);

  assert.deepEqual([await read(9, 5), await read(9, undefined)], [5, undefined]);
});

test("a block is a paid result only if its job was accepted, and its requester recorded it", async () => {
  const { chain, context, block: announcement } = await setUpLink();
  const [request, recordKey] = [buildRequest(), testHash(1)];
  const toBlock = (text: string) =>
    encodeLinkBlock({ kind: "result", announcement: testHash(2), request, recordKey }, utf8(text));
  chain.record(RESULT_REGISTRY, recordKey, sha256(toBlock("recorded")));

  const isPaid = (block: Uint8Array, phase: number = Phase.Accepted, outcome: number = Outcome.Ok) => {
    chain.views.jobState = ([jobId]) => (jobId === jobIdOf(request, testDomain) ? { phase, outcome } : {});
    return isPaidResult(context.client.public, [{ ...testDomain, market: testAddress(1) }, testDomain], block);
  };

  const block = toBlock("recorded");
  assert.equal(await isPaid(block), true);
  assert.deepEqual([await isPaid(toBlock("other")), await isPaid(announcement)], [false, false]);
  assert.deepEqual(
    [await isPaid(block, Phase.Open), await isPaid(block, Phase.Accepted, Outcome.Ok + 1)],
    [false, false],
  );

  chain.undeployed.add(RESULT_REGISTRY);
  assert.equal(await isPaid(block), false);
});
