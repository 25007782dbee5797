import assert from "node:assert/strict";
import { test } from "node:test";
import { mockQueryMarket } from "@quorate/receipt-check/testing";
import { assertCode, testAddress } from "@quorate/testkit";
import { zeroAddress } from "viem";
import { deployment, ListedMarket, launcher, SERVER } from "../../testing/listed-market.ts";
import { getDocumentId, toDocument } from "./contract.ts";
import { getFingerprint } from "./link.ts";
import type { Listing } from "./listing.ts";
import { readIsHandedOver, readVotes } from "./proposals.ts";
import { readListing } from "./read-listing.ts";
import { createDirectoryReader } from "./reader.ts";

test("reads a listing again unless its version, roster and servers are the known ones", async () => {
  const { client, roster } = new ListedMarket();
  const first = (await readListing(client)).value as Listing;
  assert.deepEqual([first.founders, first.servers], [roster.founders, [SERVER]]);

  const known = { ...first, readAt: 2 ** 50 };
  assert.equal((await readListing(client, known)).value, known);
  for (const change of [{ version: 2 }, { rosterId: "0x00" }, { unconfirmedServers: [] }] as const)
    assert.deepEqual((await readListing(client, { ...known, ...change })).value, { ...known, readAt: 2 ** 50 + 1 });
});

test("one endpoint's reading is sure only if the member trusts it, or the chain is local", async () => {
  const { client } = Object.assign(new ListedMarket(), { version: 0 });
  assert.deepEqual(await readListing(client), { value: undefined, sure: true });
  assert.equal((await readListing({ ...client, agreement: 2 })).sure, false);
  assert.equal((await readListing({ ...client, agreement: 2, chainId: 31_337 })).sure, true);

  assert.equal(createDirectoryReader({ rpc: [SERVER], agreement: 3 }).agreement, 3);
  assert.deepEqual(Object.keys(createDirectoryReader({ rpc: [SERVER] })), ["public"]);
});

test("refuses the listing of another chain or market", async () => {
  const { client } = new ListedMarket();
  await assertCode(readListing({ ...client, chainId: 10 }), "WRONG_CHAIN");
  await assertCode(readListing({ ...client, market: testAddress(9) }), "WRONG_CHAIN");
});

test("refuses a well-formed document that doesn't have its ID", async () => {
  const { client, documents } = new ListedMarket();
  documents.set(`0x${getFingerprint(deployment)}`, toDocument({ ...deployment, name: "best" }));
  await assertCode(readListing(client), "NODES_DISAGREE");
});

test("counts each vote for its own roster, and no abstention", async () => {
  const market = new ListedMarket();
  const [one, other] = [testAddress(8), testAddress(9)];
  market.votes = { [testAddress(1)]: one, [testAddress(2)]: zeroAddress, [testAddress(3)]: other };

  const votes = Object.fromEntries(await readVotes(market.client));
  assert.deepEqual(votes, { [one]: [testAddress(1)], [other]: [testAddress(3)] });
});

test("a market is handed over once its listing has no launcher", async () => {
  const market = new ListedMarket();
  assert.equal(await readIsHandedOver(market.client), true);

  market.launcher = launcher.address;
  assert.equal(await readIsHandedOver(market.client), false);
});

test("a listing has the keys of its amendments", async () => {
  const market = new ListedMarket();
  const { verifiers, verificationKeys } = mockQueryMarket().accepts;
  const amendment = toDocument({ ...deployment.network, verifiers, verificationKeys });
  market.documents.set(getDocumentId(amendment), amendment);
  market.roster = { ...market.roster, amendments: [getDocumentId(amendment)] };
  assert.deepEqual((await readListing(market.client)).value?.network.verificationKeys, verificationKeys);
});
