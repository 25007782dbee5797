// Flooding a topic, for example by a relay that fabricates senders, may cost work but never denies service.
import assert from "node:assert/strict";
import { describe, test } from "node:test";
import {
  type Address,
  type Hex,
  hashRequirements,
  jobIdOf,
  type Request,
  requirementsOf,
  silentLogger,
} from "@quorate/core/internal";
import { selectOffers } from "@quorate/sdk/steps";
import {
  buildManifest,
  buildRequest,
  buildSignedOffer,
  testAddress,
  testDomain,
  testHash,
  until,
} from "@quorate/testkit";
import { applyMessage } from "../../../packages/agent/src/internal/journal/reduce.ts";
import { type AgentState, emptyState } from "../../../packages/agent/src/internal/journal/state.ts";
import { judgeRequest, type RequestJudgement } from "../../../packages/agent/src/internal/offers/judge-request.ts";
import { collectRequestFacts } from "../../../packages/agent/src/internal/offers/request-facts.ts";
import { createRequestQueue } from "../../../packages/agent/src/internal/offers/request-queue.ts";
import { buildPolicy, FakeRelays, fakeReader } from "../../../packages/agent/src/testing/ports.ts";

const FLOOD = 2_100;
const FAR = 2 ** 39;
const requirements = requirementsOf(buildManifest());
const request = (nonce: number): Request =>
  buildRequest({ requirementsHash: hashRequirements(requirements), expiry: FAR, nonce: BigInt(nonce) });
const jobIdOfNonce = (nonce: number): Hex => jobIdOf(request(nonce), testDomain);
const refusal = (code: string): RequestJudgement => ({ takes: false, reasons: [{ code, message: "" }] });

/** A quote service that accepts the request with nonce zero, and counts its chain reads. */
function createQuoteService(onFlood: () => RequestJudgement, policyTakes: (nonce: bigint) => boolean) {
  const stop = new AbortController();
  const offered: Hex[] = [];
  let asked = 0;
  const desk = createRequestQueue({
    domain: testDomain,
    judgePolicy: ({ nonce }) => (policyTakes(nonce) ? undefined : [{ code: "TOKEN_NOT_ACCEPTED", message: "" }]),
    judge: async ({ nonce }) => {
      asked += 1;
      return nonce === 0n ? { takes: true, price: 1n, roles: 1, expiry: FAR, reasons: [] } : onFlood();
    },
    offer: (jobId) => void offered.push(jobId),
    isKnown: (jobId) => offered.includes(jobId),
    listExpiringOffers: () => [],
    now: () => 1_000,
    // The service rests between rechecks of refused requests, which is when its backlog is largest.
    tick: (signal) => new Promise((resolve) => signal.addEventListener("abort", () => resolve(), { once: true })),
    logger: silentLogger,
  });
  const running = desk.run(stop.signal);
  return {
    desk,
    offered,
    asked: () => asked,
    close: async () => {
      stop.abort();
      await running;
    },
  };
}

describe("a flood of requests", () => {
  test("that may be funded later does not keep a new request out", async () => {
    const { desk, offered, asked, close } = createQuoteService(
      () => refusal("REQUESTER_UNFUNDED"),
      () => true,
    );
    for (let nonce = 1; nonce <= FLOOD; nonce++) {
      desk.add(request(nonce), requirements);
      if (nonce % 500 === 0) await until(() => asked() >= Math.min(nonce, 2_000));
    }
    desk.add(request(0), requirements);
    await until(() => offered.length > 0);
    await close();
    assert.deepEqual(offered, [jobIdOfNonce(0)]);
  });

  test("whose facts cannot be read does not keep a new request out", async () => {
    const { desk, offered, asked, close } = createQuoteService(
      () => {
        throw new Error("the token of this request is no contract");
      },
      () => true,
    );
    for (let nonce = 1; nonce <= FLOOD; nonce++) {
      desk.add(request(nonce), requirements);
      if (nonce % 500 === 0) await until(() => asked() >= Math.min(nonce, 2_000));
    }
    desk.add(request(0), requirements);
    await until(() => offered.length > 0);
    await close();
    assert.deepEqual(offered, [jobIdOfNonce(0)]);
  });

  test("that the policy rejects outright causes no chain reads", async () => {
    const { desk, offered, asked, close } = createQuoteService(
      () => refusal("UNREACHABLE"),
      (nonce) => nonce === 0n,
    );
    for (let nonce = 1; nonce <= 100; nonce++) desk.add(request(nonce), requirements);
    desk.add(request(0), requirements);
    await until(() => offered.length > 0);
    await close();
    assert.equal(asked(), 1);
    assert.equal(desk.rejections().get(jobIdOfNonce(7))?.[0]?.code, "TOKEN_NOT_ACCEPTED");
  });
});

/** Time to evaluate one request: a round trip to a distant RPC endpoint. */
const JUDGING_MS = 200;

/** A provider with balance for ten bonds and the policy's own limits, on a chain whose time moves with its work. */
function makeProvider(index: number) {
  const stop = new AbortController();
  const provider = testAddress(0xb0b0 + index);
  const policy = buildPolicy();
  const offers = new Map<Hex, number>();
  let state: AgentState = emptyState;
  let nowMs = 1_000_000;
  const now = (): number => Math.floor(nowMs / 1_000);
  const desk = createRequestQueue({
    domain: testDomain,
    judgePolicy: () => undefined,
    judge: async (asked, requirements, signal) => {
      nowMs += JUDGING_MS;
      const head = { number: 1, timestamp: now() };
      state = applyMessage(state, { type: "chain", horizons: { head, confirmed: head, final: head } });
      const facts = await collectRequestFacts({
        request: asked,
        requirements,
        state,
        now: now(),
        provider,
        account: provider,
        domain: testDomain,
        reader: fakeReader({ free: async () => 10n * request(0).bond }),
        relays: new FakeRelays().client(),
        sandbox: { supports: () => true },
        known: policy.requesters.allow,
        signal,
      });
      return judgeRequest(policy, asked, requirements, facts);
    },
    offer: (jobId, asked, requirements, { price, roles, expiry }) => {
      const offer = { price, roles, expiry, encryptionKey: testHash(1) };
      const entry = { kind: "offer-fixed", jobId, at: now(), request: asked, requirements, offer } as const;
      state = applyMessage(state, { type: "journaled", entry });
      offers.set(jobId, nowMs);
    },
    isKnown: (jobId) => offers.has(jobId),
    listExpiringOffers: () => [],
    now,
    tick: (signal) => new Promise((resolve) => signal.addEventListener("abort", () => resolve(), { once: true })),
    logger: silentLogger,
  });
  const running = desk.run(stop.signal);
  return {
    desk,
    provider,
    offers,
    nowMs: () => nowMs,
    close: async () => {
      stop.abort();
      await running;
    },
  };
}

test("a thousand unopened requests from a hundred accounts still leave others a full panel within 30 s", async () => {
  const idle = Array.from({ length: 1_000 }, (_, index) => ({
    ...request(index + 10),
    requester: testAddress(0x1d1e00 + (index % 100)),
  }));
  const providers = [makeProvider(0), makeProvider(1), makeProvider(2)];
  const ask = async (requester: Address): Promise<void> => {
    const asked = { ...request(0), requester };
    const jobId = jobIdOf(asked, testDomain);
    const askedAt = providers.map(({ nowMs }) => nowMs());
    for (const { desk } of providers) desk.add(asked, requirements);
    await until(() => providers.every(({ offers }) => offers.has(jobId)), { timeoutMs: 60_000 });
    const waits = providers.map(({ offers }, index) => (offers.get(jobId) as number) - (askedAt[index] as number));
    assert(Math.max(...waits) <= 30_000, `waited ${waits.join(", ")} ms`);
    const offers = providers.map(({ provider }) => ({
      offer: buildSignedOffer({ provider }),
      judgement: { accepted: true, reasons: [], roles: 7, organization: provider, onAllowList: true },
    }));
    const policy = { onePlacePerOrganization: true };
    assert.deepEqual(selectOffers({ jobId, request: asked, policy, offers }).missing, []);
  };
  for (const { desk } of providers) for (const asked of idle) desk.add(asked, requirements);
  await ask(testAddress(0x5e710));
  const isAnswered = ({ desk, offers }: (typeof providers)[number]): boolean =>
    offers.size + desk.rejections().size > idle.length;
  await until(() => providers.every(isAnswered), { timeoutMs: 60_000 });
  await ask(testAddress(0x5e711));
  for (const { close } of providers) await close();
});
