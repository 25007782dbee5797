import assert from "node:assert/strict";
import { type TestContext, test } from "node:test";
import { assertCode } from "@quorate/testkit";
import {
  buildDirectory,
  buildListing,
  ListedMarket,
  OTHER_SERVER,
  SERVER,
  serveDirectories,
} from "../../testing/listed-market.ts";
import { skipWaits } from "../../testing/skip-waits.ts";
import { type Listing, pickLater } from "./listing.ts";
import { judgeReading, type UpdateOptions, updateListing } from "./update-listing.ts";

const known = buildListing();
const newer = buildListing({ version: 3, rosterId: "0x03" });
const server = { url: "https://own.example", voted: undefined };

/** A member with a lone endpoint, and one witness that has this listing. */
function withWitness(t: TestContext, listing: Listing | undefined) {
  serveDirectories(t, { [SERVER]: buildDirectory({ listing }) });
  return (value: Listing | undefined, options: Partial<UpdateOptions> = {}) =>
    judgeReading({ value, sure: false }, { known, witnesses: [SERVER], warn: assert.fail, ...options });
}

test("a witness with the same roster on another deployment confirms nothing", async (t) => {
  assert.equal(await withWitness(t, { ...newer, fingerprint: "other" })(newer), "disputed");
});

test("an older listing that the witness contradicts is ignored", async (t) => {
  assert.equal(await withWitness(t, newer)(known, { known: newer }), newer);
});

test("an endpoint may lag by exactly an hour", async (t) => {
  t.mock.timers.enable({ apis: ["Date"], now: newer.readAt + 3_600_000 });
  assert.equal(await withWitness(t, known)(known, { known: newer }), newer);
});

test("a newcomer finds no listing if the witness has none, or doesn't answer", async (t) => {
  const judge = withWitness(t, undefined);
  const joining = { known: undefined, isJoining: true, takesUnconfirmed: true };
  assert.equal(await judge(undefined, joining), undefined);
  assert.equal(await judge(undefined, { ...joining, witnesses: [], warn() {} }), undefined);
});

test("a server takes what another confirms, and keeps the rest pending", async (t) => {
  const judge = withWitness(t, newer);
  assert.deepEqual(await judge(newer, { server }), newer);

  const partly = (await judge({ ...newer, servers: [OTHER_SERVER] }, { server })) as Listing;
  assert.deepEqual([partly.rosterId, partly.version, partly.pending?.servers], ["0x03", 2, [OTHER_SERVER]]);
});

test("a server warns once of a roster that no other confirms, and can't start from it", async (t) => {
  const judge = withWitness(t, known);
  const warn = t.mock.fn();
  const first = (await judge(newer, { server, warn })) as Listing;
  await judge(newer, { server, known: first });

  assert.equal(warn.mock.callCount(), 1);
  assert.equal(await judge(newer, { server, known: undefined }), "disputed");
});

test("a dispute fails at once, or after the servers have had two polls to catch up", async (t) => {
  skipWaits(t);
  const client = { ...new ListedMarket().client, agreement: 2 };
  const options = { known, witnesses: [], warn: assert.fail };

  await assertCode(updateListing(client, options), "NODES_DISAGREE");
  assert.equal(performance.now(), 0);
  await assertCode(updateListing(client, { ...options, waits: true }), "NODES_DISAGREE");
  assert.equal(performance.now(), 30_000);
});

test("of two saved listings, the one that was read last counts, whatever its version", () => {
  const later = { ...known, readAt: 2 };
  assert.deepEqual([pickLater(newer, later), pickLater(later, newer), pickLater(known, newer)], [later, later, known]);
});
