import assert from "node:assert/strict";
import { randomBytes } from "node:crypto";
import { test } from "node:test";
import { cidOfRawHash, FatalError, MAX_BLOCK_BYTES } from "@quorate/core/internal";
import { assertCode, testAddress, testDomain, testHash } from "@quorate/testkit";
import { parseLinkBlock } from "@quorate/wire/internal";
import { createPublicClient, custom, fallback, getCreate2Address, type Hex, type PublicClient } from "viem";
import { REGISTRY_INIT_CODE } from "../chain/draws/deploy-draw-registry.ts";
import { DRAW_REGISTRY, getDrawDigest } from "../chain/draws/registry.ts";
import {
  deployResultRegistry,
  getRecordKey,
  RESULT_REGISTRY,
  RESULT_REGISTRY_SALT,
  sendRecord,
} from "../chain/result-registry.ts";
import { CREATE2_PROXY } from "../chain/sending/deploy-singleton.ts";
import { commitDraw } from "../jobs/draws/commit-draw.ts";
import { listStates, OWN_ELECTION, setUpLink } from "../testing/announced-link.ts";
import { failWith } from "../testing/fake-chain.ts";
import { DRAW, LOCKED } from "../testing/locked-draw.ts";
import { MAX_INFLATED_BYTES } from "../verify/parse/seal.ts";
import { openLink } from "../verify/read/read-link.ts";
import { announce, requireServed } from "./announce.ts";

const RAFFLE = { ...OWN_ELECTION, name: "May raffle", program: DRAW, settings: {} };

test("the result registry is a second deployment of the draw registry", () => {
  const salt = RESULT_REGISTRY_SALT;
  assert.equal(getCreate2Address({ from: CREATE2_PROXY, salt, bytecode: REGISTRY_INIT_CODE }), RESULT_REGISTRY);
});

test("a link is free, is for the organizer's own market, and has no private value", async () => {
  const where = { Email: { keep: ["ada@club.example"], public: false } };
  const mapping = { version: 1, columns: { 1: "1" }, where, ignore: [] } as const;
  const { chain, context, link, announcement } = await setUpLink({ ...OWN_ELECTION, chainId: 5, mapping });
  const opened = await openLink(context, link);

  assert.deepEqual([opened.announcement, listStates(opened), chain.sent], [announcement, [], []]);
  assert.deepEqual([announcement.chainId, announcement.mapping?.where], [testDomain.chainId, undefined]);
});

test("a name with a result can't be announced again in any spelling, except by another account", async () => {
  const { context } = await setUpLink();
  await sendRecord(context.client, getRecordKey(OWN_ELECTION.name, 0), testHash(1), {});

  await assertCode(announce(context, { ...OWN_ELECTION, name: "BOARD-election" }), "LINK_NAME_USED");
  await announce(context, { ...OWN_ELECTION, requester: testAddress(5) });
});

test("a locked draw shows on its link, and its name can't be announced for another draw", async () => {
  const { chain, context, link } = await setUpLink(RAFFLE);
  await commitDraw(context.client, LOCKED, { name: RAFFLE.name }, { beaconRelays: [] });

  const { lockedAt, lockDigest } = await openLink(context, link);
  assert.deepEqual([lockedAt, lockDigest], [chain.timestamp, getDrawDigest(LOCKED, "block")]);
  await assertCode(announce(context, RAFFLE), "LINK_NAME_USED");

  const count = await announce(context, { ...OWN_ELECTION, name: RAFFLE.name });
  assert.equal((await openLink(context, count.link)).lockedAt, undefined);
});

test("rules that no table could meet, or that don't fit a link, aren't announced", async () => {
  const { context } = await setUpLink();
  const withIgnored = (name: string) => ({
    ...RAFFLE,
    mapping: { version: 1, columns: { name: "name" }, ignore: [name] } as const,
  });

  await assert.rejects(announce(context, withIgnored("name")), { code: "USAGE_PROGRAM", message: /uses and ignores/ });
  for (const name of [randomBytes(MAX_BLOCK_BYTES).toString("base64"), " ".repeat(MAX_INFLATED_BYTES)])
    await assert.rejects(announce(context, withIgnored(name)), { code: "USAGE_PROGRAM", message: /too long/ });
});

test("nothing is announced on a chain that could never record the result", async () => {
  const { chain, context } = await setUpLink();
  const real = { ...context, client: { ...context.client, chainId: 10 } };

  for (const address of [RESULT_REGISTRY, CREATE2_PROXY]) {
    chain.undeployed.add(address);
    await announce(real, OWN_ELECTION);
    chain.undeployed.delete(address);
  }

  chain.undeployed.add(RESULT_REGISTRY).add(CREATE2_PROXY);
  await announce(context, OWN_ELECTION);
  await assertCode(announce(real, OWN_ELECTION), "DRAW_REGISTRY_MISSING");
  await assertCode(deployResultRegistry(real.client), "DRAW_REGISTRY_MISSING");
});

test("the result registry is deployed once", async () => {
  const { chain, context } = await setUpLink();
  chain.undeployed.add(RESULT_REGISTRY);
  assert.deepEqual(
    [await deployResultRegistry(context.client), await deployResultRegistry(context.client)],
    [true, false],
  );
});

test("a job isn't paid for if every server has removed its link, but is if one is only down", async (t) => {
  const { context, ...opened } = await setUpLink();
  const putBlock = t.mock.method(context.relays, "putBlock");
  await requireServed(context.relays, opened);
  assert.equal(putBlock.mock.calls[0]?.arguments[0], cidOfRawHash(opened.link.hash));

  const renew = (error: unknown) => requireServed({ ...context.relays, putBlock: failWith(error) }, opened);
  const refuse = (codes: string) => new FatalError("RELAY_PUBLISH_FAILED", "", { details: { codes } });

  await renew(refuse("LINK_REMOVED,RELAY_UNREACHABLE"));
  await assertCode(renew(refuse("LINK_REMOVED,LINK_REMOVED")), "RELAY_PUBLISH_FAILED");
  await assert.rejects(renew(new RangeError()), RangeError);
});

test("an announcement may fill a block", async (t) => {
  const { context, block } = await setUpLink();
  const header = block.length - (parseLinkBlock(block)?.sealed.length ?? 0);
  const nonce = 12;
  t.mock.method(crypto.subtle, "encrypt", async () => new ArrayBuffer(MAX_BLOCK_BYTES - header - nonce));

  assert.equal((await announce(context, OWN_ELECTION)).block.length, MAX_BLOCK_BYTES);
});

test("one endpoint alone can't hide a result or a lock", async () => {
  const { context, link } = await setUpLink(RAFFLE);

  for (const registry of [RESULT_REGISTRY, DRAW_REGISTRY]) {
    const connect = (code: Hex) =>
      custom({ request: async ({ params: [address] }) => (address === registry ? code : "0x") }, { retryCount: 0 });
    const endpoints = createPublicClient({ transport: fallback([connect("0x"), connect("0xfe")], { retryCount: 0 }) });
    const split = { ...context, client: { ...context.client, agreement: 2, public: endpoints as PublicClient } };

    await assertCode(openLink(split, link), "NODES_DISAGREE");
    await assertCode(announce(split, RAFFLE), "NODES_DISAGREE");
    if (registry === DRAW_REGISTRY)
      await assertCode(commitDraw(split.client, LOCKED, { name: RAFFLE.name }, { beaconRelays: [] }), "NODES_DISAGREE");
  }
});
