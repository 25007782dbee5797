import { describe, it } from "node:test";
import { assertParser, testAddress, testHash } from "@quorate/testkit";
import * as z from "zod";
import {
  consentContentSchema,
  domainInfoSchema,
  keyRequestSchema,
  questionContentSchema,
  questionMessageSchema,
  sealedReplySchema,
  signedQuestionKeySchema,
  signedQuoteSchema,
  subjectMessageSchema,
  subjectReplySchema,
  subjectRequestSchema,
} from "./domain/messages.ts";
import { type Envelope, encodeEnvelope, parseEnvelope } from "./envelope.ts";
import { parseWire, relayErrorBodySchema } from "./errors.ts";
import { draftOf, kinds, nowS, requester } from "./fixtures/drafts.ts";
import {
  messagePageSchema,
  postedMessageSchema,
  profilePageSchema,
  relayInfoSchema,
  termsPageSchema,
} from "./pages.ts";
import { profileRecordSchema } from "./profile.ts";
import { proofDocumentSchema } from "./profile-url.ts";
import { termsStatementSchema } from "./provider-terms.ts";

const address = testAddress(0xa1);
const hash = testHash(0xb2);
const signature = `0x${"1b".repeat(65)}` as const;
const sealed = "AAEC";
const times = { createdAt: nowS, expiry: nowS + 60 };
const subjectKey = ["1", "2"];
const subjectSignature = { R8x: "1", R8y: "2", S: "3" };
const profile = {
  provider: address,
  body: {
    name: "Quorum Labs",
    url: "https://labs.example",
    agents: [address],
    engines: [{ name: "quickjs", version: "0.32.0" }],
    endpoints: ["https://relay.example/q"],
    prices: [{ token: address, from: "12345678901234567890" }],
  },
  ...times,
  signature,
};
const quote = {
  asker: address,
  provider: address,
  query: "5",
  dataset: hash,
  root: "6",
  verifier: address,
  verifierCodeHash: hash,
  token: address,
  price: "7",
  bond: "8",
  window: 60,
  expiry: nowS,
};
const offer = {
  circuit: "scorecard",
  verifier: address,
  verifierCodeHash: hash,
  token: address,
  price: "7",
  bond: "8",
  window: 60,
};
const record = {
  kind: "attribute",
  name: "income",
  topic: "1",
  values: ["5"],
  validFrom: 1,
  validUntil: 2,
  budget: 3,
  used: 1,
  leaf: "4",
  path: { index: [0, 1, 2, 3, 4, 5, 6], siblings: Array(7).fill(Array(7).fill("1")) },
};
const entry = { query: "1", leaf: "2", asker: address, consentHash: hash, outcome: "quoted", quotedAt: nowS };

/** Sample messages, by their schema. */
const messages: Readonly<Record<string, readonly [schema: z.ZodType, ...samples: readonly unknown[]]>> = {
  "a page of messages": [
    messagePageSchema,
    { messages: [{ seq: 1, message: { a: [1] } }], cursor: "ab-1", more: true },
  ],
  "a page of profiles": [profilePageSchema, { profiles: [profile], next: address }],
  "a profile with its sign of life": [
    profileRecordSchema,
    { profile, presence: { provider: address, sender: address, ...times, signature } },
  ],
  "a page of terms": [termsPageSchema, { terms: [{}], next: address }],
  "a provider's terms": [
    termsStatementSchema,
    { provider: address, sender: address, body: { limits: { fuel: 1 }, later: [null] }, ...times, signature },
  ],
  "a relay's word about itself": [
    relayInfoSchema,
    { name: "r", version: "1", markets: [{ chainId: 1, market: address }], limits: { a: 1 } },
  ],
  "the answer to a posted message": [postedMessageSchema, { seq: 1, digest: hash, duplicate: false }],
  "an error": [relayErrorBodySchema, { error: { code: "NOT_FOUND", message: "m", docs: "d" } }],
  "a site's word about its providers": [proofDocumentSchema, { version: 1, providers: [{ address, chainId: 1 }] }],
  "a data provider's word about itself": [
    domainInfoSchema,
    {
      name: "p",
      version: "1",
      chainId: 1,
      market: address,
      provider: address,
      agent: address,
      profile,
      datasets: [{ dataset: hash, definition: { version: 1 }, root: "5", offers: [offer] }],
    },
  ],
  "a request for a key": [keyRequestSchema, { dataset: hash, asker: address }],
  "a key": [
    signedQuestionKeySchema,
    { key: { provider: address, asker: address, dataset: hash, encryptionKey: hash, expiry: nowS }, signature },
  ],
  "a sealed question": [
    questionMessageSchema,
    { encryptionKey: hash, dataset: hash, asker: address, sealed, signature },
  ],
  "a quote": [signedQuoteSchema, { quote, signature }],
  "a subject's message": [subjectMessageSchema, { encryptionKey: hash, dataset: hash, sealed }],
  "a sealed reply": [sealedReplySchema, { sealed }],
  "a question": [
    questionContentSchema,
    {
      root: "1",
      verifier: address,
      statement: { kind: "attribute" },
      nonce: "1",
      subjectKey,
      subjectNonce: "3",
      person: "0",
      k: "5",
      consent: sealed,
    },
  ],
  "a consent": [consentContentSchema, { query: "1", leaf: "2", notAfter: nowS, signature: subjectSignature }],
  "a subject's request": [
    subjectRequestSchema,
    {
      action: "enrol",
      subjectKey,
      replyKey: hash,
      at: nowS,
      code: "ABCD-1234",
      nk: "5",
      papers: { name: "Ada Lovelace", birthDate: "1815-12-10", documentNumber: "X1" },
      signature: subjectSignature,
    },
  ],
  "a reply to a subject": [
    subjectReplySchema,
    { kind: "enrolled", person: "1", subjectId: "2" },
    { kind: "records", root: "1", records: [record] },
    { kind: "audit", entries: [entry, { ...entry, outcome: "refused", reason: "X", askedAt: 1, endedAt: 2 }] },
    { kind: "refused", code: "X", message: "no" },
  ],
};

describe("wire messages round-trip, or are rejected with a coded error", () => {
  it("an envelope of any kind", () => {
    const samples = kinds.map((kind) =>
      encodeEnvelope({ ...draftOf(kind), sender: requester.address, signature } as Envelope),
    );
    assertParser({ samples, parse: parseEnvelope, write: encodeEnvelope, codes: ["INVALID_MESSAGE"], seed: 1 });
  });

  for (const [what, [schema, ...samples]] of Object.entries(messages)) {
    it(what, () => {
      assertParser({
        samples,
        parse: (json) => parseWire(schema, json, "INVALID_MESSAGE", "The message"),
        write: (value) => z.encode(schema, value),
        codes: ["INVALID_MESSAGE"],
        seed: 2,
      });
    });
  }
});
