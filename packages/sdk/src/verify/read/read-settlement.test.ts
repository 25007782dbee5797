import assert from "node:assert/strict";
import { test } from "node:test";
import { jobMarketAbi } from "@quorate/abi";
import { JobStatus, Outcome, Verdict } from "@quorate/core/internal";
import { buildPlaces, testAddress, testHash } from "@quorate/testkit";
import {
  createPublicClient,
  custom,
  encodeAbiParameters,
  fallback,
  getAbiItem,
  type Hex,
  type PublicClient,
  toEventSelector,
} from "viem";
import { mockJobMarket } from "../../client/mock/index.ts";
import { hangUp } from "../../testing/fake-chain.ts";
import { skipWaits } from "../../testing/skip-waits.ts";
import { type CheckedCertificate, checkCertificate } from "../check-certificate.ts";
import type { CertificateAccepts } from "../parse/accepts.ts";
import { parseCertificate } from "../parse/certificate.ts";
import { certificateWording } from "../wording/wording.ts";

const { failures: reasons, chain } = certificateWording;
const market = mockJobMarket();
const certificate = parseCertificate(market.certificate("42\n"));

function check(changes: object, accepts: Partial<CertificateAccepts> = {}): Promise<CheckedCertificate> {
  const client = { ...market.client, ...changes } as PublicClient;
  return checkCertificate(certificate, { client, accepts: { ...market.accepts, ...accepts } });
}

/** Changes the job's state in the latest block, and in the finalized one. */
function withState(latest: object, finalized: () => object = () => latest): object {
  const readContract = async (call: { blockTag?: string }): Promise<object> => ({
    ...((await market.client.readContract(call as never)) as object),
    ...(call.blockTag === "finalized" ? await finalized() : latest),
  });
  return { readContract };
}

type Call = { readonly method: string; readonly params: readonly { topics: readonly Hex[] }[] };

/** Changes the job's events, by their names. `null` removes one. */
function withEvents(changes: Partial<Record<"JobOpened" | "JobSettled", readonly unknown[] | null>>): object {
  const request = async (call: Call): Promise<unknown> => {
    const response: readonly object[] = await market.client.request(call as never);
    for (const [name, values] of Object.entries(changes)) {
      const event = getAbiItem({ abi: jobMarketAbi, name: name as "JobOpened" });
      if (call.method !== "eth_getLogs" || call.params[0]?.topics[0] !== toEventSelector(event)) continue;

      const inputs = event.inputs.filter(({ indexed }) => !indexed);
      return values === null ? [] : [{ ...response[0], data: encodeAbiParameters(inputs, values as never) }];
    }
    return response;
  };
  return { request };
}

for (const [what, state, reason] of [
  ["the market doesn't have", { phase: 0 }, reasons.noJob],
  ["is still open", { phase: 1 }, reasons.noResult],
  ["had no quorum", { phase: 3 }, reasons.noResult],
  ["failed", { outcome: Outcome.Failed }, reasons.noResult],
  ["the providers couldn't run", { outcome: Outcome.Report }, reasons.noResult],
  ["has another result", { resultHash: testHash(1).slice(0, 56) }, reasons.otherResult],
] as const) {
  test(`refuses the certificate of a job that ${what}`, async () => {
    const { verdict, steps } = await check(withState(state));
    assert.deepEqual([verdict, steps.at(-1)?.words], ["refused", reason]);
  });
}

test("refuses a settled job of another market or chain than the reader trusts", async () => {
  for (const accepts of [{ market: testAddress(9) }, { chainId: 1 }])
    assert.match((await check({}, accepts)).sentence, /^Not accepted.*the one you trust/);
});

test("an endpoint of another chain, or a silent one, gives no verdict", async () => {
  for (const getChainId of [async () => 1, hangUp]) assert.equal((await check({ getChainId })).verdict, "unknown");
});

test("a settlement is final once the finalized block has it", async () => {
  for (const [finalized, isFinal] of [
    [() => ({}), true],
    [() => ({ phase: 1 }), false],
    [hangUp, undefined],
  ] as const) {
    const { settlement, steps } = await check(withState({}, finalized));
    assert.deepEqual([settlement?.isFinal, steps[1]?.words.includes(chain.notFinal)], [isFinal, isFinal === false]);
  }
});

test("a settlement is confirmed only if a second endpoint shows both its state and its panel", async () => {
  for (const [unanswered, confirmed] of [
    ["", true],
    ["eth_chainId", false],
    ["eth_getBlockByNumber", false],
  ] as const) {
    const request = (call: Call) => (call.method === unanswered ? hangUp() : market.client.request(call as never));
    const endpoints = [market.client, { request }].map((endpoint) => custom(endpoint, { retryCount: 0 }));

    const { settlement, steps } = await check(createPublicClient({ transport: fallback(endpoints) }));
    assert.deepEqual([settlement?.confirmed, steps[1]?.words.includes(chain.oneNode)], [confirmed, !confirmed]);
  }
});

test("required providers count only if they had a vote, and gave this result", async (t) => {
  skipWaits(t);
  const places = buildPlaces(5);
  const results = places.map((_, place) => ({ verdict: place === 1 ? Verdict.None : Verdict.Aligned, paid: 0n }));
  const panel = withEvents({
    JobOpened: [certificate.request, 1, places, []],
    JobSettled: [JobStatus.Accepted, Outcome.Ok, testHash(1), testAddress(1), 0n, 0n, results],
  });
  const requireFirstAnd = (second: number, events = panel) =>
    check(events, { providers: [0, second].flatMap((place) => places[place]?.provider ?? []) });

  const { verdict, settlement } = await requireFirstAnd(3);
  assert.deepEqual(
    [verdict, settlement?.providers?.map(({ role }) => role).join()],
    ["accepted", "seat,seat,seat,spare,shadow"],
  );
  for (const place of [1, 4]) assert.equal((await requireFirstAnd(place)).verdict, "refused");
  assert.equal((await requireFirstAnd(3, withEvents({ JobSettled: null }))).verdict, "unknown");
});

test("that an event is missing isn't confirmed by one endpoint of two", async (t) => {
  skipWaits(t);
  const request = (call: Call) => (call.method === "eth_getLogs" ? hangUp() : market.client.request(call as never));
  for (const name of ["JobOpened", "JobSettled"]) {
    const endpoints = [withEvents({ [name]: null }), { request }].map((each) =>
      custom(each as never, { retryCount: 0 }),
    );
    const { settlement } = await check(createPublicClient({ transport: fallback(endpoints) }));
    assert.deepEqual([settlement?.providers, settlement?.confirmed], [undefined, false]);
  }
});
