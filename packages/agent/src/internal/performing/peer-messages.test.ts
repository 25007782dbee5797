import assert from "node:assert/strict";
import { test } from "node:test";
import {
  type Address,
  commitmentSetTypes,
  Flag,
  type Hex,
  hashTerms,
  type JobFacts,
  signedCommitmentTypes,
  typedDomain,
} from "@quorate/core/internal";
import { testAddress, testDomain, testHash } from "@quorate/testkit";
import type { Envelope } from "@quorate/wire";
import { privateKeyToAccount } from "viem/accounts";
import { AGENT_KEY } from "../../testing/performer.ts";
import { fakeReader } from "../../testing/ports.ts";
import { World } from "../../testing/world.ts";
import { checkPeerMessage, type PeerPorts } from "./peer-messages.ts";

const world = new World({ flags: Flag.SetVotes, requester: testAddress(0xabcdef) });
world.mine([world.opened()]);
const opened = world.factsAt() as JobFacts;
const { jobId, openedAt, terms } = opened;

const NOW = openedAt + 50;
const CONFIRMED = 7;
const [place, commitment, commitments] = [1, world.commitmentOf(1), world.setOf()];
const provider = terms.places[place]?.provider as Address;
const strangerKey = privateKeyToAccount(testHash(66));
const MALFORMED: Hex = `0x${"00".repeat(65)}`;
const signing = { domain: typedDomain(testDomain), message: { jobId, termsHash: hashTerms(terms) } };

type Changes = Partial<PeerPorts> & {
  readonly sender?: string;
  readonly facts?: Partial<JobFacts>;
  /** When the agent's authorization ends, as of the newest block and as of the confirmed one. */
  readonly until?: { readonly head: number; readonly confirmed: number };
};

/** Checks a message on a chain where the only authorization is the agent key's, for this provider and token. */
function check(kind: Envelope["kind"], body: object, changes: Changes = {}): ReturnType<typeof checkPeerMessage> {
  const { sender = AGENT_KEY.address, facts, until = { head: NOW + 1, confirmed: NOW + 1 }, ...ports } = changes;
  const reader = fakeReader({
    authorization: async (owner, agent, token, block) => {
      const isAuthorized = agent.toLowerCase() === AGENT_KEY.address.toLowerCase();
      assert.deepEqual([owner, token], [provider, terms.token]);
      const validUntil = block === CONFIRMED ? until.confirmed : until.head;
      return { maxBond: 1n, minCommitWindow: 0, validUntil: isAuthorized ? validUntil : 0 };
    },
  });

  const envelope = { kind, body, sender, createdAt: 123 } as Envelope;
  const defaults = { reader, domain: testDomain, confirmedBlock: CONFIRMED };
  return checkPeerMessage(envelope, { ...opened, ...facts }, NOW, { ...defaults, ...ports });
}

async function signCommitment(key = AGENT_KEY): Promise<{ place: number; commitment: Hex; signature: Hex }> {
  const message = { ...signing.message, provider, commitment };
  const typed = { ...signing, types: signedCommitmentTypes, primaryType: "SignedCommitment", message } as const;
  return { place, commitment, signature: await key.signTypedData(typed) };
}

async function signSet(set = commitments, key = AGENT_KEY): Promise<{ commitments: Hex[]; signature: Hex }> {
  const message = { ...signing.message, commitments: set };
  const typed = { ...signing, types: commitmentSetTypes, primaryType: "CommitmentSet", message } as const;
  return { commitments: set, signature: await key.signTypedData(typed) };
}

test("a commitment counts if the provider's agent signed it, whoever sends it", async () => {
  const signed = await signCommitment();

  assert.deepEqual(await check("commitment", signed, { sender: strangerKey.address }), {
    type: "peer-commitment",
    jobId,
    commitment: signed,
  });
  assert.equal(await check("commitment", await signCommitment(strangerKey)), undefined);
  assert.equal(await check("commitment", { ...signed, commitment: testHash(9) }), undefined);
  assert.equal(await check("commitment", { ...signed, signature: MALFORMED }), undefined);
});

test("a commitment doesn't count once its agent's authorization has ended, or its place has committed", async () => {
  const signed = await signCommitment();

  assert.equal(await check("commitment", signed, { until: { head: NOW, confirmed: NOW + 1 } }), undefined);
  assert.equal(await check("commitment", signed, { facts: { committed: [place] } }), undefined);
});

test("a message for a place that the panel doesn't have is dropped", async () => {
  const body = { ...(await signCommitment()), ...(await signSet()), place: 3, opening: world.openingOf(3) };

  for (const kind of ["commitment", "set-commitment", "set-signature", "opening"] as const)
    assert.equal(await check(kind, body), undefined, kind);
});

test("a set commitment counts if the provider or its agent sent it, while a set is possible", async () => {
  const body = { place, commitment };
  const message = { type: "peer-set-commitment", jobId, commitment: body };

  assert.deepEqual(await check("set-commitment", body), message);
  assert.deepEqual(await check("set-commitment", body, { sender: provider }), message);
  assert.equal(await check("set-commitment", body, { sender: strangerKey.address }), undefined);
  assert.equal(await check("set-commitment", body, { until: { head: NOW, confirmed: NOW + 1 } }), undefined);
  assert.equal(await check("set-commitment", body, { facts: { bySet: true } }), undefined);
});

test("a set signature counts if its agent was authorized when the job opened, even if it isn't now", async () => {
  const signed = { place, ...(await signSet()) };
  const until = { head: openedAt + 1, confirmed: openedAt + 1 };

  assert.deepEqual(await check("set-signature", signed, { until }), { type: "peer-set", jobId, signed });
  assert.equal(await check("set-signature", signed, { until: { ...until, head: openedAt } }), undefined);
});

test("a set signature waits until its agent's authorization is confirmed", async () => {
  const signed = { place, ...(await signSet()) };

  assert.equal(await check("set-signature", signed, { until: { head: NOW, confirmed: openedAt } }), "later");
  assert.equal(await check("set-signature", signed, { confirmedBlock: undefined }), "later");
});

test("a set signature that the market would refuse is dropped", async () => {
  const signed = { place, ...(await signSet()) };

  assert.equal(await check("set-signature", { place, ...(await signSet(commitments, strangerKey)) }), undefined);
  assert.equal(await check("set-signature", { place, ...(await signSet(world.setOf([0, 1]))) }), undefined);
  assert.equal(await check("set-signature", { ...signed, signature: MALFORMED }), undefined);
  assert.equal(await check("set-signature", signed, { facts: { bySet: true } }), undefined);
});

test("an opening waits until it matches its commitment, on chain or in the signed set", async () => {
  const opening = world.openingOf(place);
  const message = { type: "peer-opening", jobId, opening };
  const facts = { committed: [place], commitments: [{ place, commitment }] };

  assert.deepEqual(await check("opening", { opening }, { facts }), message);
  assert.deepEqual(await check("opening", { opening }, { set: commitments }), message);
  assert.equal(await check("opening", { opening }), "later");

  const altered = { ...opening, resultHash: testHash(0xb) };
  assert.equal(await check("opening", { opening: altered }, { facts, set: commitments }), "later");
});

test("only the requester can ask for a redelivery", async () => {
  const message = { type: "redelivery-asked", jobId, askedAt: 123 };

  assert.deepEqual(await check("redelivery", {}, { sender: terms.requester.toLowerCase() }), message);
  assert.equal(await check("redelivery", {}, { sender: provider }), undefined);
});

test("messages that aren't for a job's providers are dropped, even the requester's", async () => {
  for (const kind of ["handover", "program", "request", "requirements", "offer", "delivery"] as const)
    assert.equal(await check(kind, {}, { sender: terms.requester }), undefined, kind);
});
