import assert from "node:assert/strict";
import { describe, it } from "node:test";
import {
  type Address,
  escrowOf,
  Flag,
  longestLock,
  MAX_AMOUNT,
  priceOf,
  type Request,
  type Requirements,
  Role,
  requirementsOf,
} from "@quorate/core/internal";
import { buildManifest, buildPlaces, buildRequest, buildTerms, testAddress } from "@quorate/testkit";
import { buildPolicy, RICH_FACTS } from "../../testing/ports.ts";
import { policySchema } from "../config/policy.ts";
import { judgePanel } from "../planning/judge-panel.ts";
import { getPublicTerms } from "../runtime/presence.ts";
import { dutyOrder, getTurnTime } from "../runtime/rotation.ts";
import { escrowBound, judgeRequest, type RequestFacts } from "./judge-request.ts";

const requirements: Requirements = requirementsOf(buildManifest());
const facts = RICH_FACTS;

const request = (changes: Partial<Request> = {}): Request =>
  buildRequest({ commitWindow: 600, revealWindow: 600, expiry: 2_000_000, ...changes });

const codes = (changes: {
  request?: Partial<Request>;
  facts?: Partial<RequestFacts>;
  policy?: Record<string, unknown>;
  requirements?: Requirements;
}): string[] =>
  judgeRequest(buildPolicy(changes.policy), request(changes.request), changes.requirements ?? requirements, {
    ...facts,
    ...changes.facts,
  }).reasons.map(({ code }) => code);

describe("a request", () => {
  it("is accepted at the policy's price, for the requested roles, with a short expiry", () => {
    const judgement = judgeRequest(buildPolicy(), request({ spares: 1, shadows: 0 }), requirements, facts);
    assert(judgement.takes);
    assert.equal(judgement.price, 1000n);
    assert.equal(judgement.roles, Role.Seat | Role.Spare);
    assert.equal(judgement.expiry, facts.now + 300);
  });

  it("is accepted from a member however many offers others have", () => {
    const crowded = { allOffers: 512, toRequester: { count: 1, promised: 0n } };
    assert.deepEqual(codes({ facts: { ...crowded, members: [request().requester] } }), ["TAKES"]);
  });

  it("never gets an offer that outlives it", () => {
    const judgement = judgeRequest(buildPolicy(), request({ expiry: facts.now + 5 }), requirements, facts);
    assert(judgement.takes);
    assert.equal(judgement.expiry, facts.now + 5);
  });

  it("is rejected with all reasons at once", () => {
    assert.deepEqual(codes({ request: { bond: 10n ** 15n, commitWindow: 200 }, facts: { requesterFunds: 0n } }), [
      "COMMIT_WINDOW_TOO_SHORT",
      "BOND_TOO_HIGH",
      "BOND_NOT_COVERED",
      "REQUESTER_UNFUNDED",
    ]);
  });

  const refused: readonly [string, Parameters<typeof codes>[0]][] = [
    ["OWN_REQUEST", { request: { requester: facts.provider } }],
    ["REQUESTER_DENIED", { policy: { requesters: { mode: "any", deny: [request().requester] } } }],
    ["REQUESTER_NOT_ALLOWED", { policy: { requesters: { mode: "allow", allow: [testAddress(9)] } } }],
    ["PANEL_VETO", { policy: { panel: { known: [{ organization: "a", providers: [facts.provider] }] } } }],
    ["TOO_MANY_OFFERS", { facts: { allOffers: 512 } }],
    ["UNOPENED_OFFERS", { facts: { allOffers: 256, toRequester: { count: 1, promised: 0n } } }],
    ["CALLOUT_TOO_LOW", { request: { calloutBps: 99 }, policy: { leastCalloutBps: 100 } }],
    ["COMMIT_WINDOW_TOO_SHORT", { request: { commitWindow: 299 } }],
    ["COMMIT_WINDOW_TOO_LONG", { request: { commitWindow: 86_401 } }],
    ["REVEAL_WINDOW_TOO_SHORT", { request: { revealWindow: 299 } }],
    ["REVEAL_WINDOW_TOO_LONG", { request: { revealWindow: 86_401 } }],
    ["LOCK_TOO_LONG", { policy: { windows: { longestLockSeconds: 600 } } }],
    [
      "RUN_TOO_LONG",
      {
        requirements: { ...requirements, limits: { ...requirements.limits, wallTimeMs: 300_001 } },
        policy: { limits: { wallTimeMs: 10 ** 9 } },
      },
    ],
    ["ENGINE_NOT_OFFERED", { facts: { engineSupported: false } }],
    ["ENGINE_NOT_OFFERED", { policy: { engines: [{ name: "quickjs", version: "9.9" }] } }],
    ["LIMIT_TOO_HIGH", { policy: { limits: { fuel: 1 } } }],
    ["PACKAGE_TOO_LARGE", { facts: { packageBytes: 11 }, policy: { limits: { packageBytes: 10 } } }],
    ["TOKEN_NOT_ACCEPTED", { request: { token: testAddress(0xbad) } }],
    ["PRICE_ABOVE_CEILING", { request: { priceCeiling: 999n } }],
    [
      "BOND_TOO_LOW",
      {
        request: { bond: 0n },
        policy: { tokens: { [request().token]: { prices: { base: "1" }, bond: { least: "1", most: "10" } } } },
      },
    ],
    ["BOND_NOT_COVERED", { facts: { free: 10n ** 7n, promised: 10n ** 7n } }],
    ["TOO_MANY_OFFERS", { facts: { liveOffers: 16 } }],
    ["JOB_ALREADY_OPENED", { facts: { wasOpened: true } }],
    ["UNOPENED_OFFERS", { facts: { liveOffers: 8, toRequester: { count: 8, promised: 0n } } }],
    ["UNOPENED_OFFERS", { facts: { free: 10n ** 7n, toRequester: { count: 1, promised: 5n * 10n ** 6n } } }],
    ["REQUESTER_UNFUNDED", { facts: { requesterFunds: escrowBound(request()) - 1n } }],
    ["GAS_RESERVE", { facts: { gasBalance: 1_000_000n * 10n ** 9n - 1n } }],
    ["GAS_RESERVE", { facts: { gasBalance: 1_000_000n * 10n ** 9n, callbackGas: 1 } }],
    ["GAS_RESERVE", { facts: { gasBalance: 1_003_999n * 10n ** 9n }, request: { callbackGas: 4_000 } }],
    ["GAS_RESERVE", { facts: { gasBalance: 2n * 1_000_000n * 10n ** 9n - 1n, openJobs: 1 } }],
    ["REQUEST_EXPIRED", { request: { expiry: facts.now } }],
    ["AGENT_NOT_AUTHORIZED", { facts: { authorization: { maxBond: 10n ** 12n, minCommitWindow: 0, validUntil: 0 } } }],
    [
      "AGENT_EXPIRES",
      { facts: { authorization: { maxBond: 10n ** 12n, minCommitWindow: 0, validUntil: facts.now + 601 } } },
    ],
    ["BOND_BEYOND_AGENT", { facts: { authorization: { maxBond: 0n, minCommitWindow: 0, validUntil: 2 ** 38 } } }],
    [
      "WINDOW_BEYOND_AGENT",
      { facts: { authorization: { maxBond: 10n ** 12n, minCommitWindow: 601, validUntil: 2 ** 38 } } },
    ],
    ["NO_ROLE", { facts: { onProbation: true }, request: { shadows: 0 } }],
  ];
  for (const [index, [code, changes]] of refused.entries()) {
    it(`is rejected with ${code} (${index})`, () => assert.deepEqual(codes(changes), [code]));
  }

  it("is accepted right at each limit", () => {
    const validUntil = facts.now + 300 + longestLock(request());
    const authorization = { maxBond: request().bond, minCommitWindow: 600, validUntil };
    const atLimits = {
      authorization,
      free: request().bond,
      requesterFunds: escrowBound(request()),
      gasBalance: 10n ** 15n,
    };
    const policy = { panel: { known: [{ organization: "a", providers: [testAddress(9)] }] } };
    assert.deepEqual(codes({ facts: atLimits, policy }), ["TAKES"]);

    const endingAt = (time: number) => codes({ facts: { authorization: { ...authorization, validUntil: time } } });
    assert.deepEqual([endingAt(validUntil - 1), endingAt(facts.now)], [["AGENT_EXPIRES"], ["AGENT_NOT_AUTHORIZED"]]);
  });

  it("has the lower gas loss limit only if its no-result fee falls short and its requester chose that", () => {
    const policy = {
      tokens: { [request().token]: { prices: { base: "1000" }, bond: { most: "10000000" }, coinRate: "1000000" } },
    };
    const { requester } = request();
    const gasLosses = new Map([[requester.toLowerCase() as Address, 100_000]]);
    const judge = (changes: Partial<RequestFacts>) =>
      codes({ policy, request: { calloutBps: 0 }, facts: { gasLosses, ...changes } });

    assert.deepEqual(
      [judge({}), judge({ consumer: requester }), judge({ gasPrice: 0n })],
      [["GAS_LOSS_LIMIT"], ["TAKES"], ["TAKES"]],
    );
  });

  it("gets no offer for a role that it doesn't have", () => {
    assert.deepEqual(codes({ policy: { offer: { roles: ["spare"] } } }), ["NO_ROLE"]);
  });

  it("is accepted as a shadow on probation, or as a seat if it allows probation", () => {
    const judge = (changes: Partial<Request>) =>
      judgeRequest(buildPolicy(), request(changes), requirements, { ...facts, onProbation: true });
    const shadow = judge({ shadows: 1 });
    assert(shadow.takes && shadow.roles === Role.Shadow);
    const seat = judge({ shadows: 0, flags: Flag.AcceptProbation });
    assert(seat.takes && (seat.roles & Role.Seat) !== 0);
  });

  it("is priced by everything its requirements allow, each part rounded up", () => {
    const prices = {
      base: 5n,
      perMegafuel: 1n,
      perMebibyteMemory: 10n,
      perMebibyteOutput: 100n,
      perSecond: 1000n,
      perMebibytePackage: 10_000n,
    };
    const limits = { fuel: 1_000_001, memoryBytes: 1_048_577, outputBytes: 1, wallTimeMs: 1500 };
    // 5 + 2 + 11 + 1 + 1500 + 5000: partial units are prorated, then rounded up to a base unit
    assert.equal(priceOf(prices, { ...requirements, limits }, 524_288), 6519n);
  });

  it("has the same escrow bound as the contract, and the lock time of the slowest panel", () => {
    const terms = buildTerms({ priceCeiling: 900_000n, seats: 3, spares: 2, standbyBps: 1000 }, 1);
    const places = terms.places.map(({ provider }) => ({ provider, price: 900_000n }));
    const { seats, spares, standbyBps, carrierFee } = terms;
    assert.equal(
      escrowBound(request({ priceCeiling: 900_000n, seats, spares, standbyBps, carrierFee, shadows: 1 })),
      escrowOf({ ...terms, places }),
    );
    assert.equal(longestLock(request({ spares: 2 })), 1.5 * 600 * 3 + 600);
  });
});

describe("a panel", () => {
  const terms = buildTerms({ seats: 5, quorum: 3, spares: 1 }, 1);
  const known = (...places: number[]) => ({
    panel: { known: [{ organization: "known", providers: places.map((place) => buildPlaces(16)[place]?.provider) }] },
  });
  const judge = (policy: Record<string, unknown>, own = 0) =>
    judgePanel(buildPolicy(policy), terms, own).reasons.map(({ code }) => code);

  it("is declined if unknown seats and spares could block every quorum", () => {
    // n - q + 1 = 3 unknown of places 1..5 are a veto; place 6 is a shadow and decides nothing
    assert.deepEqual(judge(known(1, 2)), ["PANEL_VETO"]);
    assert.deepEqual(judge(known(1, 2, 3)), []);
    assert.deepEqual(judge({ panel: {} }), ["PANEL_VETO"]);
  });

  it("isn't checked if the policy accepts unknown providers", () => {
    assert.deepEqual(judge({ panel: { unknown: "accept" } }), []);
  });

  it("is declined if it has a denied provider or lacks a required one", () => {
    const [one, , , , , , shadow] = buildPlaces(7);
    assert.deepEqual(judge({ panel: { unknown: "accept", deny: [shadow?.provider] } }), ["PANEL_DENIED"]);
    assert.deepEqual(judge({ panel: { unknown: "accept", require: [testAddress(0xdead)] } }), ["PANEL_MISSES"]);
    assert.deepEqual(judge({ panel: { unknown: "accept", require: [one?.provider] } }), []);
  });
});

const minimal = {
  version: 1,
  tokens: { [testAddress(1)]: { prices: { base: "1" }, bond: { most: "1" } } },
  requesters: { mode: "any" },
};

describe("a policy", () => {
  it("requires only version, tokens and requesters, and validates the rest strictly", () => {
    assert.equal(policySchema.parse(minimal).finality.endpoints, 2);
    assert.equal(policySchema.parse(minimal).panel.unknown, "no-veto");
    const broken = [
      { ...minimal, verion: 1 },
      { ...minimal, tokens: {} },
      { ...minimal, requesters: { mode: "allow" } },
      { ...minimal, tokens: { [testAddress(1)]: { prices: { base: 1 }, bond: { most: "1" } } } },
      { ...minimal, tokens: { [testAddress(1)]: { prices: { base: "-1" }, bond: { most: "1" } } } },
      { ...minimal, windows: { leastCommitSeconds: 10, longestCommitSeconds: 5 } },
      { ...minimal, confirmations: 20, finality: { depth: 3 } },
      { ...minimal, panel: { require: [testAddress(2)], deny: [testAddress(2)] } },
      { ...minimal, finality: { endpoints: 0 } },
    ];
    for (const policy of broken) assert.equal(policySchema.safeParse(policy).success, false, JSON.stringify(policy));
  });
});

describe("published terms", () => {
  it("list what is accepted without naming requesters or partners", () => {
    const [served, known, denied, token] = [21, 22, 23, 24].map(testAddress) as [Address, Address, Address, Address];
    const policy = policySchema.parse({
      ...minimal,
      tokens: { [token]: { prices: { base: "5" }, bond: { most: "9".repeat(29) } } },
      requesters: { mode: "allow", allow: [served], deny: [denied] },
      panel: { known: [{ organization: "North University", providers: [known] }], deny: [denied] },
      engines: [{ name: "quickjs", version: "2" }],
    });
    const engines = ["1", "2"].map((version) => ({ name: "quickjs", version }));
    const terms = getPublicTerms(policy, engines);
    assert.deepEqual(Object.keys(terms).sort(), ["engines", "leastCalloutBps", "limits", "tokens", "windows"]);
    assert.deepEqual(terms.engines, [engines[1]]);
    assert.deepEqual(Object.keys(terms.tokens), [token]);
    assert.equal(terms.tokens[token]?.bond.most, MAX_AMOUNT, "what no amount reaches is as good as the highest");
    assert.deepEqual([terms.limits.wallTimeMs, terms.limits.memoryBytes], [600_000, 2 ** 31]);
  });
});

describe("carrying", () => {
  it("rotates in an order that everyone computes alike, with every place first in some jobs", () => {
    const first = new Set<number>();
    for (let job = 1; job <= 40; job++) {
      const jobId = `0x${job.toString(16).padStart(64, "0")}` as const;
      const order = dutyOrder(jobId, "commitments", [0, 1, 2]);
      assert.deepEqual(order, dutyOrder(jobId, "commitments", [2, 0, 1]));
      first.add(order[0] as number);
    }
    assert.equal(first.size, 3);
  });

  it("waits for each earlier place, and gives ineligible places no turn", () => {
    const base = {
      jobId: `0x${"11".repeat(32)}`,
      duty: "openings",
      places: [0, 1, 2],
      since: 100,
      patienceSeconds: 7,
    } as const;
    const turns = [0, 1, 2].map((own) => getTurnTime({ ...base, own })).sort();
    assert.deepEqual(turns, [100, 107, 114]);
    assert.equal(getTurnTime({ ...base, own: 5 }), undefined);
  });
});
