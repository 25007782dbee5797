// The endings of docs/operate/agent-policy.md, with the contract's measured gas and its settlement rules.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { Outcome, type Request, requirementsOf, settlementOf, termsOf, ZERO_HASH } from "@quorate/core/internal";
import { estimateWithProviders } from "@quorate/sdk/internal/jobs";
import { type KnownProvider, parseTrustPolicy } from "@quorate/sdk/internal/steps";
import { convertGasCost } from "@quorate/service/internal";
import { buildManifest, buildRequest, testAddress, testHash } from "@quorate/testkit";
import fc from "fast-check";
import { buildPolicy } from "../../testing/ports.ts";
import { getPublicTerms } from "../runtime/presence.ts";
import { judgeRequest } from "./judge-request.ts";

type Measured = { readonly seats: number; readonly quorum: number; readonly steps: { name: string; gas: number }[] };
type Market = { readonly base: bigint; readonly gasPrice: bigint; readonly dataFeePerGas: bigint };

const COIN_RATE = 3_000_000_000n;
const PLENTY = 10n ** 24n;
const RUNS = { seed: 1, numRuns: 500 };

const { token, requester } = buildRequest();
const requirements = requirementsOf(buildManifest());
const vectors = new URL("../../../../../test/vectors/gas.json", import.meta.url);

const anyPanel = fc.constantFrom<Measured>(...JSON.parse(readFileSync(vectors, "utf8")).jobs);
const anyCallback = fc.oneof(fc.constant(0), fc.integer({ min: 1, max: 1_000_000 }));
const anyAmount = (digits: number) => fc.tuple(fc.nat(99), fc.nat(digits - 2)).map(([n, e]) => BigInt(n * 10 ** e));
const anyMarket = fc.record({ base: anyAmount(7), gasPrice: anyAmount(11), dataFeePerGas: anyAmount(10) });

/** Who can run the program is the requester's choice: it wraps a key for each seat. */
const ENDINGS = {
  result: () => true,
  "no result": () => false,
  "only this provider can run it": (seat: number) => seat === 0,
  "only the others can run it": (seat: number) => seat !== 0,
  "only one other can run it": (seat: number) => seat === 1,
};

function createPolicy({ base }: Market) {
  const tokens = { [token]: { prices: { base }, bond: { most: PLENTY }, coinRate: COIN_RATE } };
  return buildPolicy({ tokens, leastCalloutBps: undefined });
}

function judge(market: Market, request: Request, lost = 0) {
  return judgeRequest(createPolicy(market), request, requirements, {
    ...market,
    ...{ free: PLENTY, requesterFunds: PLENTY, gasBalance: PLENTY, promised: 0n },
    ...{ now: 0, liveOffers: 0, openJobs: 0, callbackGas: 0, onProbation: false, engineSupported: true },
    provider: testAddress(1),
    gasLosses: new Map([[requester.toLowerCase() as typeof requester, lost]]),
  });
}

function createRequest({ seats, quorum }: Measured, changes: Partial<Request>): Request {
  return buildRequest({ seats, quorum, spares: 0, shadows: 0, commitWindow: 3_600, revealWindow: 3_600, ...changes });
}

/** What the first seat gains if it sends every transaction that it may have to, and what the requester spends. */
function play(market: Market, { steps }: Measured, request: Request, price: bigint, ending: keyof typeof ENDINGS) {
  const seats = Array.from({ length: request.seats }, (_, seat) => seat);
  const terms = termsOf(
    request,
    0,
    seats.map((seat) => ({ provider: testAddress(seat + 1), price })),
  );
  const openings = seats.map((place) =>
    ENDINGS[ending](place)
      ? { place, outcome: Outcome.Ok, resultHash: testHash(1) }
      : { place, outcome: Outcome.Report, resultHash: ZERO_HASH },
  );
  const { results, carrierFee } = settlementOf({
    terms,
    openedAt: 0,
    committed: seats,
    declined: [],
    promotions: [],
    openings,
  });

  const toCost = (gas: number): bigint =>
    convertGasCost(BigInt(gas) * (market.gasPrice + market.dataFeePerGas), COIN_RATE);
  const sumGas = (names: RegExp): number => steps.reduce((sum, { name, gas }) => sum + (names.test(name) ? gas : 0), 0);
  const committing = sumGas(/^commit( 0|BySig)$/);
  const paid = results[0]?.paid ?? 0n;
  const payments = results.reduce((sum, result) => sum + result.paid, carrierFee);

  return {
    gain: paid + carrierFee - toCost(committing + sumGas(/^reveal/) + request.callbackGas),
    gainIfAnotherSettles: paid - toCost(committing),
    // The callback's gas is worth something to the requester.
    requesterCost: toCost(sumGas(/^open$/)) + payments - toCost(request.callbackGas),
    gasWithoutCallback: toCost(committing + sumGas(/^reveal/)),
  };
}

function assertCovered(market: Market, panel: Measured, request: Request, price: bigint): void {
  for (const ending of ["result", "no result", "only this provider can run it"] as const) {
    const { gain, gainIfAnotherSettles } = play(market, panel, request, price, ending);
    assert.ok(gain >= 0n && gainIfAnotherSettles >= 0n, `${ending}: ${gain}, or ${gainIfAnotherSettles}`);
  }
}

test("a requester's defaults get offers, and cover a provider's gas in every ending that pays it", () => {
  fc.assert(
    fc.property(anyMarket, anyPanel, anyCallback, (market, panel, callbackGas) => {
      // Below that, everything rounds to one base unit.
      fc.pre(market.gasPrice >= 1_000_000n);
      const terms = getPublicTerms(createPolicy(market), [requirements.engine], market.gasPrice + market.dataFeePerGas);
      const providers = Array.from({ length: panel.seats }, (_, seat) => ({
        profile: { provider: testAddress(seat + 1) },
        isOnline: true,
        terms,
      })) as unknown as KnownProvider[];

      const callback = callbackGas === 0 ? {} : { callback: testAddress(9), callbackGas };
      const job = { options: { token, seats: panel.seats, ...callback }, requirements, packageBytes: 0 };
      const { options } = estimateWithProviders(providers, parseTrustPolicy({ version: 1 }), job) ?? assert.fail();
      const { priceCeiling, bond, carrierFee, calloutBps, spares } = options;
      const request = createRequest(panel, { priceCeiling, bond, carrierFee, calloutBps, spares, ...callback });

      const offer = judge(market, request, 500_000);
      assert.ok(offer.takes, offer.reasons[0]?.message);
      assertCovered(market, panel, request, offer.price);
    }),
    RUNS,
  );
});

const anyTerms = fc.record({
  priceCeiling: fc.constant(10n ** 12n),
  carrierFee: anyAmount(9),
  calloutBps: fc.integer({ min: 0, max: 5_000 }),
  callbackGas: anyCallback,
});

test("on any terms that get an offer, a loss never includes the callback, and costs the requester more", () => {
  fc.assert(
    fc.property(anyMarket, anyPanel, anyTerms, (market, panel, terms) => {
      const request = createRequest(panel, terms);
      const offer = judge(market, request);
      fc.pre(offer.takes);
      assert.ok(play(market, panel, request, offer.price, "result").gain >= 0n);

      for (const ending of Object.keys(ENDINGS) as (keyof typeof ENDINGS)[]) {
        const played = play(market, panel, request, offer.price, ending);
        for (const loss of [-played.gain, -played.gainIfAnotherSettles])
          assert.ok(loss <= played.gasWithoutCallback && loss <= played.requesterCost, `${ending}: lost ${loss}`);
      }
    }),
    RUNS,
  );
});

test("a stranger that has left one commitment unpaid gets offers only on terms that cover every paid ending", () => {
  fc.assert(
    fc.property(anyMarket, anyPanel, anyTerms, (market, panel, terms) => {
      const request = createRequest(panel, terms);
      const offer = judge(market, request, 60_000);
      fc.pre(offer.takes);
      assertCovered(market, panel, request, offer.price);
    }),
    RUNS,
  );
});
