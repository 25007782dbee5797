import assert from "node:assert/strict";
import { test } from "node:test";
import {
  generateEncryptionKeyPair,
  hashRequirements,
  jobIdOf,
  type Request,
  requirementsOf,
} from "@quorate/core/internal";
import { deriveJobKeys, publicSecret } from "@quorate/sdk/internal/steps";
import { buildManifest, buildRequest, recordingLogger, testAddress, testDomain, until } from "@quorate/testkit";
import { draftCancellation, type Envelope } from "@quorate/wire/internal";
import { createTestAgent, subscribeTo } from "../../testing/agent.ts";
import { buildPolicy, FakeRelays, fakeSource, memoryDb } from "../../testing/ports.ts";
import { authenticateCancellation } from "./cancellations.ts";

const requirements = requirementsOf(buildManifest());
const keys = generateEncryptionKeyPair();

const createRequest = (nonce: bigint, encryptionKey = keys.publicKey): Request =>
  buildRequest({ requirementsHash: hashRequirements(requirements), nonce, encryptionKey });

const announce = (request: Request) => ({ kind: "request", body: { request, requirements } }) as Envelope;

function cancel(request: Request, privateKey = keys.privateKey, sender = testAddress(0xbad)): Envelope {
  return { ...draftCancellation(request, privateKey, testDomain, 1_000), sender, signature: "0x" };
}

const isBelieved = async (envelope: Envelope, domain = testDomain): Promise<boolean> =>
  (await authenticateCancellation(envelope, domain)) !== undefined;

test("only the request's key can cancel it, and only in its market", async () => {
  const request = createRequest(1n);
  assert.equal(await isBelieved(cancel(request)), true);
  assert.equal(await isBelieved(cancel(request, generateEncryptionKeyPair().privateKey)), false);
  assert.equal(await isBelieved(cancel(request), { ...testDomain, chainId: 1 }), false);
  assert.equal(await isBelieved({ ...cancel(request), kind: "handover", body: { sealed: "AAECAw==" } }), false);
});

test("only the requester can cancel a public job", async () => {
  const { encryption } = await deriveJobKeys(publicSecret, 1n, testDomain);
  const request = createRequest(1n, encryption.publicKey);
  assert.equal(await isBelieved(cancel(request, encryption.privateKey)), false);
  assert.equal(await isBelieved(cancel(request, encryption.privateKey, request.requester)), true);
});

test("a canceled request frees its place, and gets no new offer after a restart", async (t) => {
  const db = memoryDb();
  const start = (height: number, messages: Envelope[]) => {
    const stop = new AbortController();
    const logger = recordingLogger();
    const agent = createTestAgent({
      db,
      logger,
      policy: buildPolicy({ maxLiveOffers: 2 }),
      sources: [fakeSource(() => height), fakeSource(() => height)],
      relays: { ...new FakeRelays().client(), subscribe: subscribeTo(stop.signal, messages) },
    });
    const running = agent.run(stop.signal);
    const end = (): Promise<void> => {
      stop.abort(new Error("stopped"));
      return running;
    };
    t.after(end);

    const logged = (name: string) => logger.entries.filter(({ event }) => event === name).map(({ fields }) => fields);
    return { logged, end };
  };

  const [abandoned, next] = [createRequest(1n), createRequest(2n)];
  const messages = [announce(abandoned), announce(next)];
  const first = start(200, messages);
  await until(() => first.logged("request_refused").length === 1);
  messages.push(cancel(abandoned));
  await until(() => first.logged("offer_fixed").length === 2);
  await first.end();

  // Block 0 is at time 1000. Both offers are due for renewal, and the relays have lost the cancellation.
  const expiry = Number(first.logged("offer_fixed")[0]?.expiry);
  const second = start(expiry - 1_000 + 1, [announce(abandoned), announce(next)]);
  const renewed = await until(() => second.logged("offer_fixed")[0]);
  assert.equal(renewed.jobId, jobIdOf(next, testDomain));
});
