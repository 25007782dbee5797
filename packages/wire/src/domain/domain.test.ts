import assert from "node:assert/strict";
import { createServer, type RequestListener, type Server } from "node:http";
import type { AddressInfo } from "node:net";
import { after, describe, it } from "node:test";
import {
  fromUtf8,
  generateEncryptionKeyPair,
  isQuorateError,
  openSealed,
  queryAad,
  RetryableError,
} from "@quorate/core/internal";
import { assertCode, testAddress, testDomain, testHash } from "@quorate/testkit";
import * as z from "zod";
import { createDomainClient } from "./client.ts";
import {
  type ConsentContent,
  type QuestionContent,
  questionMessageSchema,
  type SubjectReply,
  type SubjectRequest,
  signedQuestionKeySchema,
  signedQuoteSchema,
} from "./messages.ts";
import {
  consentHashOf,
  openConsent,
  openQuestion,
  openSubjectReply,
  openSubjectRequest,
  type QueryContext,
  sealConsent,
  sealQuestion,
  sealSubjectReply,
  sealSubjectRequest,
  subjectRequestHash,
} from "./seals.ts";

const keys = generateEncryptionKeyPair();
const context: QueryContext = {
  ...testDomain,
  provider: testAddress(1),
  dataset: testHash(2),
  asker: testAddress(3),
};
const big = (1n << 253n) + 12_345n;
const question: QuestionContent = {
  root: big,
  verifier: testAddress(4),
  statement: { kind: "attribute", relation: "at-least", value: "100000" },
  nonce: 1n << 127n,
  subjectKey: [big, big + 1n],
  subjectNonce: 5n,
  person: 6n,
  k: 7n,
  consent: "AAEC",
};
const consent: ConsentContent = {
  query: big,
  leaf: 2n,
  notAfter: 1_800_000_000,
  signature: { R8x: 1n, R8y: 2n, S: 3n },
};
const request: SubjectRequest = {
  action: "enrol",
  subjectKey: [1n, 2n],
  replyKey: keys.publicKey,
  at: 1_800_000_000,
  code: "ABCD-1234",
  nk: big,
  papers: { name: "Ada Lovelace", birthDate: "1815-12-10", documentNumber: "X1" },
  signature: { R8x: 1n, R8y: 2n, S: 3n },
};

describe("sealed query messages", () => {
  it("round-trip a question, a consent and a subject's message", async () => {
    const sealed = await sealQuestion(question, keys.publicKey, context);
    assert.deepEqual(await openQuestion(sealed, keys.privateKey, context), question);
    const agreed = await sealConsent(consent, keys.publicKey, context);
    assert.deepEqual(await openConsent(agreed, keys.privateKey, context), consent);
    const asked = await sealSubjectRequest(request, keys.publicKey, context);
    assert.deepEqual(await openSubjectRequest(asked, keys.privateKey, context), request);
  });

  it("don't decrypt for another key, purpose or context", async () => {
    const sealed = await sealQuestion(question, keys.publicKey, context);
    const stranger = generateEncryptionKeyPair();
    await assertCode(openQuestion(sealed, stranger.privateKey, context), "SEAL_DOES_NOT_OPEN");
    await assertCode(openConsent(sealed, keys.privateKey, context), "SEAL_DOES_NOT_OPEN");
    const others: Partial<QueryContext>[] = [
      { chainId: context.chainId + 1 },
      { market: testAddress(9) },
      { provider: testAddress(9) },
      { dataset: testHash(9) },
      { asker: testAddress(9) },
    ];
    for (const change of others)
      await assertCode(openQuestion(sealed, keys.privateKey, { ...context, ...change }), "SEAL_DOES_NOT_OPEN");
  });

  it("are validated, and a malformed reply is rejected without showing its content", async () => {
    const reply: SubjectReply = { kind: "refused", code: "CODE_UNKNOWN", message: "Ask for a new code." };
    const sealed = await sealSubjectReply(reply, keys.publicKey, context);
    assert.deepEqual(await openSubjectReply(sealed, keys.privateKey, context), reply);
    const error = await openSubjectRequest(sealed, keys.privateKey, context).then(
      () => assert.fail("it was accepted"),
      (cause: unknown) => cause,
    );
    assert.ok(isQuorateError(error, "SEALED_CONTENT_MALFORMED"));
    assert.doesNotMatch(error.message, /CODE_UNKNOWN|new code/);
  });

  it("a true and a false question have equal lengths whatever the digits are", async () => {
    const small = await sealQuestion({ ...question, k: 1n, person: 0n }, keys.publicKey, context);
    const large = await sealQuestion({ ...question, k: big, person: big }, keys.publicKey, context);
    assert.equal(small.length, large.length);
  });

  it("questions about two attributes have equal lengths whatever their descriptions say, and read as JSON anywhere", async () => {
    const about = (description: string, value: string) =>
      sealQuestion(
        {
          ...question,
          statement: {
            kind: "attribute",
            attribute: { name: "a", unit: "EUR", scale: 2, signed: false, description },
            relation: "at-least",
            value,
            asOf: 1_800_000_000,
          },
        },
        keys.publicKey,
        context,
      );
    const sealed = [await about("Income", "1"), await about("x".repeat(1_000), "1000000.55")];
    assert.deepEqual(
      sealed.map(({ length }) => length),
      [sealed[0]?.length, sealed[0]?.length],
    );
    // The format: strict padding, then JSON.
    const bytes = Uint8Array.from(atob(sealed[1] as string), (char) => char.charCodeAt(0));
    const parts = { privateKey: keys.privateKey, purpose: "question", aad: queryAad(context), sealed: bytes } as const;
    const json = JSON.parse(fromUtf8(await openSealed(parts))) as { readonly k: string };
    assert.equal(json.k, question.k.toString());
  });

  it("a subject's signed hash covers the whole message, market, provider and one-time key", () => {
    const { signature: _, ...draft } = request;
    const base = subjectRequestHash(draft, keys.publicKey, context);
    assert.ok(base < 1n << 248n);
    const variants = [
      subjectRequestHash({ ...draft, action: "audit" }, keys.publicKey, context),
      subjectRequestHash({ ...draft, subjectKey: [1n, 3n] }, keys.publicKey, context),
      subjectRequestHash({ ...draft, replyKey: testHash(5) }, keys.publicKey, context),
      subjectRequestHash({ ...draft, at: draft.at + 1 }, keys.publicKey, context),
      subjectRequestHash({ ...draft, code: undefined }, keys.publicKey, context),
      subjectRequestHash({ ...draft, nk: 1n }, keys.publicKey, context),
      subjectRequestHash(draft, testHash(6), context),
      subjectRequestHash(draft, keys.publicKey, { ...context, chainId: 1 }),
      subjectRequestHash(draft, keys.publicKey, { ...context, market: testAddress(9) }),
      subjectRequestHash(draft, keys.publicKey, { ...context, provider: testAddress(9) }),
    ];
    assert.equal(new Set([base, ...variants]).size, variants.length + 1);
    assert.notEqual(consentHashOf(consent), consentHashOf({ ...consent, notAfter: consent.notAfter + 1 }));
  });
});

describe("data provider client", () => {
  const servers: Server[] = [];
  after(() => {
    for (const server of servers) server.close();
  });

  const answering = (status: number, body: string): Promise<string> =>
    serve((_, response) => response.writeHead(status).end(body));

  async function serve(listener: RequestListener): Promise<string> {
    const server = createServer(listener);
    servers.push(server);
    await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", () => resolve()));
    return `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  }
  const key = {
    provider: testAddress(1),
    asker: testAddress(3),
    dataset: testHash(2),
    encryptionKey: keys.publicKey,
    expiry: 5,
  };
  const signature = `0x${"11".repeat(65)}` as const;

  it("fetches a key, and rejects one for someone else", async () => {
    const url = await answering(200, JSON.stringify(z.encode(signedQuestionKeySchema, { key, signature })));
    const client = createDomainClient({ url });
    const answer = await client.questionKey({ dataset: key.dataset, asker: key.asker });
    assert.deepEqual(answer, { key, signature });
    await assertCode(client.questionKey({ dataset: key.dataset, asker: testAddress(8) }), "DOMAIN_BAD_RESPONSE");
  });

  it("resends a request once if the server closes the connection, but never a subject's message", async () => {
    const closes: RequestListener[] = [
      ({ socket }) => socket.resetAndDestroy(),
      ({ socket }) => socket.end(),
      (_, response) => response.writeHead(408, { connection: "close" }).end(),
    ];
    const answer = JSON.stringify(z.encode(signedQuestionKeySchema, { key, signature }));
    const request = { dataset: key.dataset, asker: key.asker };
    const message = { encryptionKey: keys.publicKey, dataset: key.dataset, sealed: "AAEC" };

    for (const close of closes) {
      let failures = 1;
      const url = await serve((incoming, response) => {
        if (failures-- > 0) close(incoming, response);
        else response.end(answer);
      });
      const client = createDomainClient({ url });
      assert.deepEqual(await client.questionKey(request), { key, signature });

      failures = 2;
      await assert.rejects(client.questionKey(request), RetryableError);
      failures = 1;
      await assert.rejects(client.subject("records", message), RetryableError);
    }
  });

  it("accepts a lowercase asker address", async () => {
    const asker = "0xfB6916095ca1df60bB79Ce92cE3Ea74c37c5d359";
    const answer = { key: { ...key, asker }, signature } as const;
    const client = createDomainClient({
      url: await answering(200, JSON.stringify(z.encode(signedQuestionKeySchema, answer))),
    });
    const lower = asker.toLowerCase() as typeof asker;
    assert.deepEqual(await client.questionKey({ dataset: key.dataset, asker: lower }), answer);
  });

  it("passes on the data provider's error code, and names it in the message", async () => {
    const body = { error: { code: "CANNOT_ANSWER", message: "cannot answer", docs: "guides/domain.md" } };
    const client = createDomainClient({ url: await answering(403, JSON.stringify(body)) });
    const message = {
      encryptionKey: keys.publicKey,
      dataset: key.dataset,
      asker: key.asker,
      sealed: "AAEC",
      signature,
    };
    assert.deepEqual(questionMessageSchema.parse(z.encode(questionMessageSchema, message)), message);
    const error = await client.question(message).then(
      () => assert.fail("it answered"),
      (cause: unknown) => cause,
    );
    assert.ok(isQuorateError(error, "CANNOT_ANSWER"));
    assert.match(error.message, /^The data provider 127\.0\.0\.1:\d+ refused: cannot answer$/);
  });

  it("limits a hostile data provider's responses", async () => {
    for (const [status, body, code] of [
      [200, "x".repeat(3_000_000), "DOMAIN_RESPONSE_TOO_LARGE"],
      [200, "{", "DOMAIN_BAD_RESPONSE"],
      [200, "{}", "DOMAIN_BAD_RESPONSE"],
      [500, "<html>", "DOMAIN_BAD_RESPONSE"],
    ] as const)
      await assertCode(createDomainClient({ url: await answering(status, body) }).info(), code);
    await assertCode(createDomainClient({ url: "http://127.0.0.1:9" }).info(), "DOMAIN_UNREACHABLE");
    assert.throws(
      () => createDomainClient({ url: "ftp://x" }),
      (error: unknown) => isQuorateError(error, "INVALID_DOMAIN_URL"),
    );
  });

  it("a quote keeps its numbers to the last digit", () => {
    const quote = {
      asker: testAddress(3),
      provider: testAddress(1),
      query: big,
      dataset: key.dataset,
      root: big + 1n,
      verifier: testAddress(4),
      verifierCodeHash: testHash(7),
      token: testAddress(5),
      price: (1n << 96n) - 1n,
      bond: 0n,
      window: 600,
      expiry: 1_800_000_000,
    };
    const json = JSON.parse(JSON.stringify(z.encode(signedQuoteSchema, { quote, signature })));
    assert.deepEqual(signedQuoteSchema.parse(json), { quote, signature });
  });
});
