import assert from "node:assert/strict";
import { it } from "node:test";
import type { Address, Requirements } from "@quorate/core/internal";
import { type KnownProvider, parseTrustPolicy } from "@quorate/sdk/internal/steps";
import { testAddress } from "@quorate/testkit";
import { addRemovals, type ChosenProvider, markChosen, type Removals } from "../connection/chosen.ts";
import { compareWithFounders, listCandidates, selectProviders } from "./supply.ts";

const [dollars, ether] = [testAddress(1), testAddress(2)];
const engine = { name: "quickjs", version: "1" };
const limits = { fuel: 1_000, memoryBytes: 2 ** 28, outputBytes: 1_024, wallTimeMs: 60_000 };
const work = { requirements: { version: 1, engine, limits } as Requirements, packageBytes: 1_000 };

function byProfile(name: string, token: Address, from: bigint): KnownProvider {
  const body = { name, agents: [], engines: [engine], endpoints: [], prices: [{ token, from }] };
  return { isOnline: true, profile: { provider: testAddress(9), body, createdAt: 0, expiry: 1, signature: "0x" } };
}

function bySecond(name: string, memoryBytes: number): KnownProvider {
  const free = { perMegafuel: 0n, perMebibyteMemory: 0n, perMebibyteOutput: 0n, perMebibytePackage: 0n };
  const terms = {
    tokens: { [dollars]: { prices: { base: 10n, perSecond: 2n, ...free }, bond: { least: 0n, most: 1_000n } } },
    leastCalloutBps: 0,
    windows: {
      leastCommitSeconds: 1,
      longestCommitSeconds: 1e6,
      leastRevealSeconds: 1,
      longestRevealSeconds: 1e6,
      longestLockSeconds: 1e7,
    },
    limits: { ...limits, memoryBytes, packageBytes: 1e6 },
  };
  return { ...byProfile(name, dollars, 10n), terms };
}

it("providers are ranked by what this job costs, and only within the job's token", () => {
  const providers = [bySecond("Metered", 2 ** 30), byProfile("Flat", dollars, 50n), byProfile("Ether", ether, 1n)];
  const listed = (token: Address) =>
    listCandidates({ providers, ...work }, { token }).map(({ name, price }) => `${name} ${price}`);
  assert.deepEqual(listed(dollars), ["Flat 50", "Metered 130"]);
  assert.deepEqual(listed(ether), ["Ether 1"]);
});

it("a provider that allows less says what to change, before anything is sent", () => {
  const [small] = listCandidates(
    { providers: [bySecond("Small", 2 ** 27)], ...work },
    { token: dollars, priceCeiling: 100n },
  );
  assert.deepEqual(small?.needs, [
    { figure: "memoryBytes", to: 2 ** 27 },
    { figure: "priceCeiling", to: 130n },
  ]);
});

const entries = (...numbers: number[]) => numbers.map((number) => ({ provider: testAddress(number) }));

function select(policy: object, chosen?: readonly ChosenProvider[], removals: Removals = {}): Record<string, unknown> {
  const founders = entries(3, 4, 5).map((entry) => ({ ...entry, name: "Founder" }));
  const { agreed, proposed } = selectProviders(
    { providers: [byProfile("Online", dollars, 1n)] },
    { policy: parseTrustPolicy({ version: 1, ...policy }), removals, founders, chosen, seats: 3 },
  );
  const lists = Object.entries({ agreed, proposed });
  return Object.fromEntries(lists.map(([name, list]) => [name, list.map(({ provider }) => ({ provider }))]));
}

it("proposes the founding providers to a newcomer, but doesn't count them as agreed", () => {
  assert.deepEqual(select({}), { agreed: [], proposed: entries(3, 4, 5) });
});

it("never proposes or selects a blocked provider", () => {
  assert.deepEqual(select({ allow: entries(3), deny: entries(4) }), { agreed: entries(3), proposed: entries(5) });
  assert.deepEqual(select({ deny: entries(4) }, markChosen(entries(4, 6))), { agreed: entries(6), proposed: [] });
});

const remove = (number: number, at: number) =>
  addRemovals({}, { allow: entries(3, number) }, { allow: entries(3) }, at);

it("never proposes a founding provider that the user has removed", () => {
  assert.deepEqual(select({}, undefined, remove(4, 1)), { agreed: [], proposed: entries(3, 5) });
});

it("a choice for one job loses a provider that is removed later, until it's trusted or chosen again", () => {
  const chosen = markChosen(entries(6, 7), 10);
  assert.deepEqual(select({}, chosen, remove(6, 11)).agreed, entries(7));
  assert.deepEqual(select({}, chosen, remove(6, 10)).agreed, entries(6, 7));
  assert.deepEqual(select({ allow: entries(6) }, chosen, remove(6, 11)).agreed, entries(6, 7));
});

it("a stored choice without a time keeps only trusted providers", () => {
  assert.deepEqual(select({ allow: entries(6) }, entries(6, 7)).agreed, entries(6));
});

it("proposes nobody to a user who trusts enough providers or has another rule", () => {
  assert.deepEqual(select({ allow: entries(6, 7, 8) }), { agreed: entries(6, 7, 8), proposed: [] });
  assert.deepEqual(select({ accept: "anyone" }), { agreed: entries(9), proposed: [] });
  assert.deepEqual(select({ accept: "history" }), { agreed: [], proposed: [] });
});

it("only its address makes a provider a founding one", () => {
  const founders = [{ provider: testAddress(3), name: "Dune Data" }];
  assert.equal(compareWithFounders({ provider: testAddress(3), name: "Renamed" }, founders), "founder");
  for (const name of ["Dune Data", "DUNE\u200b data.", "Düne-Data"])
    assert.equal(compareWithFounders({ provider: testAddress(4), name }, founders), "namesake", name);
  assert.equal(compareWithFounders({ provider: testAddress(4), name: "Ember Grid" }, founders), "other");
  assert.equal(compareWithFounders({ provider: testAddress(3), name: "Dune Data" }), "other");
});
