import assert from "node:assert/strict";
import { describe, it } from "node:test";
import { readAuditEntries } from "../../testing/audit-entries.ts";
import { openVisit } from "../../testing/consent-visit.ts";
import { asker, World } from "../../testing/world.ts";
import { collectAuditEntries, readAuditPage } from "../audit.ts";
import { showLink } from "../consent/steps.ts";

const all = { since: 0, limit: 9, withUnused: true };
const readViews = ({ state }: World) =>
  collectAuditEntries({ ...all, withViews: true }, (page) => readAuditPage(state, page));

describe("the audit log's views", () => {
  it("has one entry for each account that saw a link's review, without the value or the answer", async (t) => {
    const { site, visit, link, signIn } = await openVisit(t);
    const { world } = site;
    const show = () => showLink(visit, link, new URLSearchParams());
    await show();
    assert.deepEqual(await readViews(world), []);

    const viewedAt = visit.now();
    signIn();
    await show();
    world.clock.advance(60_000);
    await show();
    assert.deepEqual(await readViews(world), [
      {
        reference: "E1",
        outcome: "viewed",
        viewedAt,
        lastViewedAt: visit.now(),
        signIn: { method: "login", reference: "E1", issuer: "https://login.example", account: "E1" },
        asker: asker.address,
        statement: link.request.statement,
      },
    ]);

    signIn({ login: { reference: "E1", issuer: "https://login.example", account: "other" } });
    await show();
    await site.signIn(await site.invite());
    assert.equal((await readViews(world)).length, 3);
    assert.deepEqual(await readAuditEntries(world.state, all), [], "views aren't listed by default");
  });

  it("has one entry a day for a person who fetches their records with their own key", async () => {
    using world = await World.start();
    await world.records();
    await world.records();
    assert.partialDeepStrictEqual(await readViews(world), [{ reference: "E1", signIn: { method: "own key" } }]);
    assert.equal((await readViews(world)).length, 1);

    world.clock.advance(86_400_000);
    await world.records();
    assert.equal((await readViews(world)).length, 2);
    assert.deepEqual(await world.speak("audit"), { kind: "audit", entries: [] });
  });
});
