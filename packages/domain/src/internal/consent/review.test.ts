import assert from "node:assert/strict";
import { test } from "node:test";
import { NOBODY } from "@quorate/proofs/internal";
import { createJob } from "../../testing/careers.ts";
import { openVisit } from "../../testing/consent-visit.ts";
import type { Career } from "../sources/career.ts";
import type { StoredSubject } from "../storage/subjects.ts";
import type { ConsentContext } from "./context.ts";
import { agree, sendAgreements } from "./decide.ts";
import { type Review, reviewLink } from "./review.ts";

test("each obstacle stops a review that would otherwise be shown", async (t) => {
  const { visit, link, subject } = await openVisit(t);
  const review = async (signedIn: StoredSubject | undefined, changes: Partial<ConsentContext> = {}, asked = link) => {
    const result = await reviewLink({ ...visit, ...changes }, asked, signedIn);
    return typeof result === "string" ? result : "shown";
  };
  const about = (change: object) => ({
    ...link,
    request: { ...link.request, statement: { ...link.request.statement, ...change } },
  });
  const twice = { subjects: { ...visit.subjects, withIdentity: () => [subject, subject] } };
  const withCareer = (career: Career) => ({
    careers: { ...visit.careers, of: () => career },
    records: { ...visit.records, of: () => [] },
  });
  const doubt = { source: "a", number: "1", kind: "invalid", isTheirs: true } as const;
  const twoJobs = [createJob("a/1"), createJob("b/1", { since: 1 })];

  assert.equal(await review(subject), "shown");
  assert.equal(await review(undefined), "unknownLogin");
  assert.equal(await review({ ...subject, person: NOBODY }), "noIdentity");
  assert.equal(await review({ ...subject, id: subject.id + 1, reference: "E2" }), "noRecord");
  assert.equal(await review(subject, {}, about({ asOf: 1 })), "noRecord");
  assert.equal(await review(subject, { config: { ...visit.config, maxRecordAgeS: -Infinity } }), "noRecord");
  assert.equal(await review(subject, twice), "severalRecords");
  assert.equal(await review(subject, withCareer({ jobs: [], doubts: [doubt] })), "recordHeldBack");
  assert.equal(await review(subject, withCareer({ jobs: twoJobs, doubts: [] })), "jobsOpen");

  await agree(visit, link, (await reviewLink(visit, link, subject)) as Review, { method: "code", reference: "E1" });
  const oneThreshold = { config: { ...visit.config, thresholdsPerAsker: 1 } };
  assert.equal(await review(subject, oneThreshold), "shown");
  assert.equal(await review(subject, oneThreshold, about({ value: "51000" })), "thresholdLimit");

  const { topic, validFrom } = visit.records.of(subject.id, link.dataset.id)[0]?.body ?? assert.fail();
  for (const [i, outcome] of ["shown", "shown", "budgetSpent"].entries()) {
    visit.uses.spend(visit.uses.getLane(subject.id, topic, validFrom), i);
    assert.equal(await review(subject), outcome);
  }
});

test("another reference opens a record only if it's that of one of its jobs", async (t) => {
  const { visit, link, subject } = await openVisit(t);
  const other = { ...subject, id: 7, reference: "E7" };
  const review = (opened: StoredSubject) => {
    const byLogin = (login: string) => (login === other.reference ? opened : undefined);
    return reviewLink({ ...visit, subjects: { ...visit.subjects, byLogin } }, link, other);
  };

  assert.partialDeepStrictEqual(await review(subject), { signedInId: 7, subject: { id: subject.id } });
  assert.equal(await review(other), "noRecord");
});

test("a record that an import ends during the comparison isn't shown", async (t) => {
  const { visit, link, subject } = await openVisit(t);
  const reviewing = reviewLink(visit, link, subject);
  t.mock.method(visit.records, "of", () => []);
  assert.equal(await reviewing, "noRecord");
});

test("a consent asks for a root while none can be queried", async (t) => {
  const { site, visit, link, subject } = await openVisit(t);
  await agree(visit, link, (await reviewLink(visit, link, subject)) as Review, { method: "code", reference: "E1" });
  site.world.publish();
  t.mock.method(visit.publications, "findQueryable", () => undefined);

  const requestRoot = t.mock.fn();
  await sendAgreements({ ...visit, requestRoot });
  assert.deepEqual([requestRoot.mock.callCount(), visit.replies.find(link.secret)?.isSent], [1, false]);
});
