import assert from "node:assert/strict";
import { test } from "node:test";
import {
  commitmentOf,
  hashTerms,
  type JobFacts,
  openingOf,
  signedCommitmentTypes,
  termsOf,
  typedDomain,
} from "@quorate/core/internal";
import { buildRequest, testDomain, testHash } from "@quorate/testkit";
import type { Envelope } from "@quorate/wire";
import type { Address, Hex } from "viem";
import { type LocalAccount, privateKeyToAccount } from "viem/accounts";
import {
  addMessage,
  buildMessageView,
  getSubmittableCommitments,
  getValidReveals,
  noMessages,
} from "./job-messages.ts";

const jobId = testHash(0x70b);
const accounts = [1, 2, 3].map((index) => privateKeyToAccount(testHash(index))) as [
  LocalAccount,
  LocalAccount,
  LocalAccount,
];
const agent = privateKeyToAccount(testHash(9));
const makeVote = (provider: Address, salt = testHash(4)) => ({
  jobId,
  provider,
  outcome: 1,
  resultHash: testHash(5),
  salt,
});

function makeFacts(changes: Partial<JobFacts> = {}): JobFacts {
  const request = buildRequest();
  return {
    jobId,
    request,
    terms: termsOf(
      request,
      0,
      accounts.map(({ address }) => ({ provider: address, price: 1n })),
    ),
    keyWraps: [],
    openedAt: 1,
    commitments: [],
    committed: [],
    declined: [],
    promotions: [],
    lastCommitAt: 0,
    lastDeclineAt: 0,
    openings: [],
    bySet: false,
    ...changes,
  };
}

const envelope = (kind: Envelope["kind"], body: object): Envelope =>
  ({
    kind,
    topic: jobId,
    sender: agent.address,
    body,
    createdAt: 1,
    expiry: 2,
    signature: "0x",
  }) as unknown as Envelope;

async function commitment(place: number, provider: Address, signer: LocalAccount, salt?: Hex): Promise<Envelope> {
  const digest = commitmentOf(makeVote(provider, salt), testDomain);
  const signature = await signer.signTypedData({
    domain: typedDomain(testDomain),
    types: signedCommitmentTypes,
    primaryType: "SignedCommitment",
    message: { jobId, termsHash: hashTerms(makeFacts().terms), provider, commitment: digest },
  });
  return envelope("commitment", { provider, place, commitment: digest, signature });
}

const collect = (envelopes: readonly Envelope[]) => envelopes.reduce(addMessage, noMessages);
const onlyAgentOfFirst = async (provider: Address, key: Address): Promise<boolean> =>
  provider === accounts[0].address && key === agent.address;

test("only submits commitments that the place's provider or its agent signed", async () => {
  const [a, b, c] = accounts;
  const messages = collect([
    await commitment(0, a.address, agent),
    await commitment(1, b.address, agent), // an agent, but not b's
    await commitment(1, b.address, b),
    await commitment(2, a.address, a), // a signs for c's place
    await commitment(2, c.address, a), // a signs in c's name
    await commitment(15, a.address, a),
  ]);
  const found = await getSubmittableCommitments(messages, makeFacts(), testDomain, onlyAgentOfFirst);
  assert.deepEqual(
    found.map(({ place, provider }) => [place, provider]),
    [
      [0, a.address],
      [1, b.address],
    ],
  );
  assert.deepEqual(
    await getSubmittableCommitments(
      messages,
      makeFacts({ committed: [0], declined: [1] }),
      testDomain,
      onlyAgentOfFirst,
    ),
    [],
  );
});

test("a set commitment marks its place as voted, and is never submitted", async () => {
  const [a, b, c] = accounts;
  const forSet = (place: number, provider: Address): Envelope =>
    envelope("set-commitment", { provider, place, commitment: testHash(1) });
  const messages = collect([forSet(0, a.address), forSet(1, a.address), forSet(2, c.address)]);
  assert.deepEqual(buildMessageView(messages, makeFacts(), testDomain).commitments, [0, 2]);
  assert.deepEqual(await getSubmittableCommitments(messages, makeFacts(), testDomain, async () => true), []);
  const more = [await commitment(1, b.address, b), await commitment(2, c.address, c)].reduce(addMessage, messages);
  assert.deepEqual(buildMessageView(more, makeFacts(), testDomain).commitments, [0, 1, 2]);
});

test("skips a malformed signature without throwing", async () => {
  const [a] = accounts;
  const broken = envelope("commitment", {
    provider: a.address,
    place: 0,
    commitment: testHash(1),
    signature: `0x${"ff".repeat(65)}`,
  });
  const found = await getSubmittableCommitments(collect([broken]), makeFacts(), testDomain, async () => true);
  assert.deepEqual(found, []);
});

test("only counts reveals that match the on-chain commitment", () => {
  const [a, b] = accounts;
  const facts = makeFacts({
    committed: [0, 1],
    commitments: [
      { place: 1, commitment: commitmentOf(makeVote(b.address), testDomain) },
      { place: 0, commitment: commitmentOf(makeVote(a.address), testDomain) },
    ],
  });
  const messages = collect([
    envelope("opening", { provider: a.address, opening: openingOf(0, makeVote(a.address, testHash(77))) }),
    envelope("opening", { provider: a.address, opening: openingOf(0, makeVote(a.address)) }),
    envelope("opening", { provider: b.address, opening: { ...openingOf(1, makeVote(b.address)), outcome: 2 } }),
  ]);
  assert.deepEqual(
    getValidReveals(messages, facts, testDomain).map(({ opening }) => opening.place),
    [0],
  );
  assert.deepEqual(buildMessageView(messages, facts, testDomain).openings, [0]);
});

test("limits a flood for one place, and ignores duplicates", async () => {
  const [a] = accounts;
  let messages = noMessages;
  for (let index = 0; index < 40; index++)
    messages = addMessage(messages, await commitment(0, a.address, agent, testHash(index)));
  assert.equal(messages.commitments.get(0)?.length, 8);
  const once = collect([await commitment(0, a.address, a)]);
  assert.equal(addMessage(once, await commitment(0, a.address, a)), once);
});

test("hides messages that name the wrong provider for a place", async () => {
  const [a, b] = accounts;
  const messages = collect([
    envelope("delivery", { provider: b.address, place: 0, cids: [], size: 1 }),
    envelope("delivery", { provider: a.address, place: 0, cids: [], size: 2 }),
    envelope("delivery", { provider: a.address, place: 1, cids: [], size: 2 }),
    envelope("offer", { sealed: "" }),
  ]);
  const view = buildMessageView(messages, makeFacts(), testDomain);
  assert.deepEqual(view, { offers: 1, commitments: [], openings: [], deliveries: [0] });
});
