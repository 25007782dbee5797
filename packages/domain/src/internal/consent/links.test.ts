import assert from "node:assert/strict";
import { test } from "node:test";
import { NOBODY, sealIdentity } from "@quorate/proofs/internal";
import { assertCode, fakeClock, testAddress, testHash } from "@quorate/testkit";
import { handoverSecret } from "@quorate/wire/internal";
import { toBytes, zeroAddress } from "viem";
import { openVisit } from "../../testing/consent-visit.ts";
import { papers } from "../../testing/world.ts";
import type { ConsentContext } from "./context.ts";
import { createLinks, type Link, matchPerson } from "./links.ts";

const createSecret = (number: number): string => handoverSecret(toBytes(number, { size: 16 }));

function withMailbox(context: ConsentContext, fetch: ConsentContext["mailbox"]["fetch"], writesPerMinute = 9_999) {
  const config = { ...context.config, limits: { ...context.config.limits, writesPerMinute } };
  const find = createLinks({ ...context, config, mailbox: { ...context.mailbox, fetch } });
  return (number = 0) => find(createSecret(number), "test");
}

test("a link must name this chain, market, provider and dataset, a current date and a real asker", async (t) => {
  const { visit, link } = await openVisit(t);
  const open = (change: object) =>
    withMailbox(visit, async () => ({ ...link, request: { ...link.request, ...change } }))();
  assert.equal(typeof (await open({})), "object");
  assert.equal(await open({ asker: zeroAddress }), "refused");

  const statement = { ...link.request.statement, asOf: visit.now() + 400 * 86_400 };
  for (const change of [
    { chainId: 1 },
    { market: testAddress(9) },
    { provider: testAddress(9) },
    { dataset: testHash(9) },
    { statement },
  ])
    assert.equal(await open(change), undefined, `${Object.keys(change)}`);
});

test("a link ends at its deadline or with its key's lifetime, also once it's cached", async (t) => {
  const { visit, link } = await openVisit(t);
  const lastDeadline = visit.now() + visit.config.keyLifeS;
  for (const deadline of [link.deadline, lastDeadline + 1]) {
    const clock = fakeClock(Math.min(deadline, lastDeadline) * 1_000 - 1);
    const open = withMailbox({ ...visit, clock }, async () => ({ ...link, deadline }));
    assert.equal(typeof (await open()), "object");

    clock.advance(1);
    assert.equal(await open(), undefined);
  }
});

test("only a new, well-formed link uses the quota and the relays, and a refusal isn't cached", async (t) => {
  const { visit, link } = await openVisit(t);
  const open = withMailbox(visit, async () => link, 1);
  assert.equal(await open(), await open());
  await assertCode(open(1), "RATE_LIMITED");

  const askers = [zeroAddress, link.request.asker];
  const retry = withMailbox(visit, async () => ({
    ...link,
    request: { ...link.request, asker: askers.shift() ?? assert.fail() },
  }));
  assert.deepEqual([await retry(), typeof (await retry())], ["refused", "object"]);

  t.mock.method(visit.mailbox, "fetch", () => assert.fail("fetched"));
  assert.equal(await createLinks(visit)("favicon.ico", "test"), undefined);
  await assert.rejects(createLinks(visit)(link.secret, "test"), /fetched/);
});

test("the last thousand links are cached", async (t) => {
  const { visit, link } = await openVisit(t);
  const open = withMailbox(visit, async () => link);
  const first = await open(0);
  for (let number = 1; number < 1_000; number++) await open(number);
  assert.equal(await open(0), first);

  await open(1_000);
  assert.notEqual(await open(0), first);
});

test("a link matches by hash or by ID details, but never a record without them, or once its key is gone", async (t) => {
  const { site, visit, link, subject } = await openVisit(t);
  const match = (changes: Partial<Link>, own: object = {}) =>
    matchPerson(visit, { ...link, ...changes, matches: new Map() }, { ...subject, ...own });
  const byHash = (person: bigint) => ({ identity: undefined, request: { ...link.request, person } });

  assert.equal(await match(byHash(subject.person)), "exact");
  assert.equal(await match({}, { papers: undefined }), "exact");
  assert.equal(await match({}, { papers: undefined, person: 5n }), "other");
  assert.equal(await match(byHash(5n), { papers: undefined }), "other");
  assert.equal(await match(byHash(NOBODY), { person: NOBODY }), "other");

  const inviteAs = async (name: string) => (await site.invite({ named: { ...papers, name } })).invitation;
  const titled = await inviteAs("Ms Ada Lovelace");
  const fuller = { papers: { ...papers, name: "Ada King Lovelace" } };
  assert.equal(await match(titled, fuller), "respelled");

  const withoutIdentity = { identity: undefined, papers: await sealIdentity({ ...papers, name: "Ada K. Lovelace" }) };
  assert.equal(await match(withoutIdentity, fuller), "respelled");

  t.mock.method(visit.questions, "findKey", () => undefined);
  assert.equal(await match(byHash(subject.person)), "other");
});
