import assert from "node:assert/strict";
import { describe, it } from "node:test";
import { judgePanel, type Policy } from "@quorate/agent/internal";
import { type Address, termsOf } from "@quorate/core/internal";
import { resolveJobOptions } from "@quorate/sdk/internal/jobs";
import { getProviderHistory, judgeOffer, parseTrustPolicy, selectOffers } from "@quorate/sdk/internal/steps";
import { buildRequest, buildSignedOffer, testAddress, testHash } from "@quorate/testkit";
import { getPanelRule } from "../../../packages/agent/src/internal/planning/judge-panel.ts";
import { buildPolicy } from "../../../packages/agent/src/testing/ports.ts";
import { getFirstPanelPolicy } from "../../../packages/cli/src/provider/panel.ts";

const FOUNDERS = [1, 2, 3, 4, 5].map(testAddress);
const foundingProviders = FOUNDERS.map((provider) => ({ provider, name: provider }));
const base = buildPolicy();

type Mix = {
  readonly founders: number;
  readonly newcomers: number;
  readonly seats: number;
  /** What the requester makes of the newcomers. It welcomes `unproven` and `proven` ones. */
  readonly trust: "none" | "listed" | "unproven" | "proven";
  readonly edit?: (provider: Address) => Partial<Policy["panel"]>;
};

/** Selects from the offers of providers with setup's policy, and asks each member's agent. Newcomers ask half. */
function play({ founders, newcomers, seats, trust, edit }: Mix) {
  const strangers = Array.from({ length: newcomers }, (_, index) => testAddress(0x100 + index));
  const allow = [...FOUNDERS, ...(trust === "listed" ? strangers : [])].map((provider) => ({ provider }));
  const policy = parseTrustPolicy({ version: 1, allow });
  const getPolicy = (provider: Address): Policy => ({
    ...base,
    panel: { ...getFirstPanelPolicy({ foundingProviders }, provider), ...edit?.(provider) },
  });

  const welcomeNewcomers = trust === "unproven" || trust === "proven";
  const wishes = { token: testAddress(9), priceCeiling: 2n, seats, welcomeNewcomers };
  const { quorum, spares, shadows } = resolveJobOptions(wishes);
  const request = buildRequest({ seats, quorum, spares, shadows });

  const offers = [...FOUNDERS.slice(0, founders), ...strangers].map((provider) => {
    const isFounder = FOUNDERS.includes(provider);
    const offer = buildSignedOffer({ provider, roles: 7, price: isFounder ? 2n : 1n });
    const newcomer = welcomeNewcomers && !isFounder ? trust : undefined;
    const history = getProviderHistory(new Map(), provider);
    const judgement = judgeOffer(policy, offer, { request, faults: [], onProbation: false, history, now: 0, newcomer });
    const rule = getPanelRule(getPolicy(provider));
    return { offer, judgement, newcomer, panelRule: rule };
  });

  const selection = selectOffers({ jobId: testHash(1), request, policy, offers, welcomeNewcomers });
  const chosen = selection.chosen.map(({ offer }) => offer);
  const stays = (provider: Address, own: number): boolean =>
    !selection.complete || judgePanel(getPolicy(provider), termsOf(request, selection.spares, chosen), own).stays;

  return {
    ...selection,
    quorum,
    providers: chosen.map(({ provider }) => provider),
    declines: chosen.filter(({ provider }, own) => !stays(provider, own)).length,
    newcomerRoles: selection.chosen.filter(({ offer }) => strangers.includes(offer.provider)).map(({ role }) => role),
  };
}

describe("requesters' and providers' defaults", () => {
  const mixes = [2, 3, 5].flatMap((seats) =>
    [0, 1, 2, 3, 4, 5].flatMap((founders) => [0, 1, 2, 3, 4].map((newcomers) => ({ seats, founders, newcomers }))),
  );

  for (const trust of ["none", "listed", "unproven", "proven"] as const) {
    it(`find a panel that nobody declines whenever there is one, with newcomers ${trust}`, () => {
      for (const mix of mixes) {
        const { complete, declines, quorum, newcomerRoles } = play({ ...mix, trust });
        const mayVote = { none: 0, unproven: 0, proven: 1, listed: mix.newcomers }[trust];
        const voting = Math.min(mayVote, mix.newcomers, mix.seats - quorum);
        const label = JSON.stringify(mix);

        assert.deepEqual([complete, declines], [mix.founders + voting >= mix.seats, 0], label);
        if (!complete) continue;

        const expected = trust === "unproven" && mix.newcomers > 0 ? ["shadow"] : Array(voting).fill("seat");
        assert.deepEqual(newcomerRoles, expected, label);
      }
    });
  }

  it("find the founders behind a hundred cheaper newcomers", () => {
    const { complete, declines } = play({ seats: 5, founders: 4, newcomers: 100, trust: "listed" });
    assert.deepEqual([complete, declines], [true, 0]);
  });

  it("say who would decline, and why", () => {
    const { missing } = play({ seats: 3, founders: 1, newcomers: 3, trust: "listed" });
    assert.match(missing.join(), /found 2 of 3 .* would decline, because 2 seats and spares are held by unknown/);
  });

  it("respect whom a provider denies or requires", () => {
    const [first, last] = [testAddress(1), testAddress(5)];
    const edit = (provider: Address) => (FOUNDERS.includes(provider) ? {} : { deny: [first], require: [last] });
    const { providers, declines, newcomerRoles } = play({ seats: 3, founders: 5, newcomers: 1, trust: "listed", edit });
    assert.deepEqual([declines, newcomerRoles], [0, ["seat"]]);
    assert.deepEqual([providers.includes(first), providers.includes(last)], [false, true]);
  });

  it("don't pay a founder for the newcomer's place", () => {
    assert.equal(play({ seats: 3, founders: 5, newcomers: 0, trust: "unproven" }).chosen.length, 4);
  });
});
