import assert from "node:assert/strict";
import { test } from "node:test";
import { fuelFor, type ProviderTerms, requirementsOf } from "@quorate/core/internal";
import { buildManifest, testAddress } from "@quorate/testkit";
import { filterTrusted, type KnownProvider } from "../offers/list-providers.ts";
import { compareTerms, describeChange, type PlannedJob } from "./compare-terms.ts";

const token = testAddress(0x70ce);
const manifest = buildManifest();

type Offer = { base?: bigint; perSecond?: bigint; most?: bigint; wallTimeMs?: number; memoryBytes?: number };

function provider(index: number, { base = 50n, perSecond = 0n, most = 1_000n, ...limits }: Offer = {}): KnownProvider {
  const profile = {
    provider: testAddress(index),
    body: { name: "Lab", agents: [], engines: [manifest.engine], endpoints: [], prices: [{ token, from: base }] },
    createdAt: 1,
    expiry: 2,
    signature: "0x" as const,
  };
  const rest = { perMegafuel: 0n, perMebibyteMemory: 0n, perMebibyteOutput: 0n, perMebibytePackage: 0n };
  const terms: ProviderTerms = {
    tokens: { [token]: { prices: { base, perSecond, ...rest }, bond: { least: 0n, most } } },
    leastCalloutBps: 1_000,
    windows: {
      leastCommitSeconds: 300,
      longestCommitSeconds: 86_400,
      leastRevealSeconds: 300,
      longestRevealSeconds: 86_400,
      longestLockSeconds: 604_800,
    },
    engines: [manifest.engine],
    limits: {
      fuel: 10 ** 12,
      memoryBytes: 2 ** 31,
      outputBytes: 2 ** 26,
      wallTimeMs: 600_000,
      packageBytes: 2 ** 28,
      ...limits,
    },
  };
  return { profile, isOnline: true, terms };
}
function job(seconds: number, wishes: Partial<PlannedJob["wishes"]> = {}, memoryBytes = 2 ** 28): PlannedJob {
  const wallTimeMs = seconds * 1_000;
  const limits = { ...manifest.limits, wallTimeMs, fuel: fuelFor(wallTimeMs), memoryBytes };
  return {
    wishes: { token, priceCeiling: 100n, ...wishes },
    requirements: requirementsOf({ ...manifest, limits }),
    packageBytes: 4_096,
  };
}

test("lists the cheapest provider first, and suggests no changes if enough accept the job", () => {
  const all = [provider(1, { base: 70n }), provider(2, { base: 60n, perSecond: 1n }), provider(3), provider(4)];
  const { takers, others, changes } = compareTerms(all, job(30));
  assert.deepEqual(
    takers.map(({ price }) => price),
    [50n, 50n, 70n, 90n],
  );
  assert.deepEqual([others, changes], [[], []]);
});

test("suggests the highest limits that enough providers accept", () => {
  const all = [
    provider(1, { wallTimeMs: 1_200_000 }),
    provider(2),
    provider(3, { memoryBytes: 2 ** 30 }),
    provider(4, { wallTimeMs: 60_000 }),
  ];
  const found = compareTerms(all, job(1_500, {}, 2 ** 31));
  assert.deepEqual([found.takers.length, found.needed], [0, 3]);
  // Fuel is derived from the time, so it isn't mentioned. Provider 4 needs the shortest time, and isn't required.
  assert.deepEqual(
    found.changes.map((change) => describeChange(change, String)),
    ["a time limit of 10 min", "a memory limit of 1024 MiB"],
  );
  const changed = job(600, {}, 2 ** 30);
  assert.equal(compareTerms(all, changed).takers.length, 3);
});

test("suggests a price for the adjusted limits, and a matching bond", () => {
  const all = [1, 2, 3].map((index) => provider(index, { base: 1_000n, perSecond: 10n, most: 5_000n }));
  const { changes } = compareTerms(all, job(1_200, { priceCeiling: 6_000n }));
  assert.deepEqual(changes, [
    { figure: "wallTimeMs", to: 600_000 },
    { figure: "bond", to: 5_000n },
    { figure: "priceCeiling", to: 7_000n },
  ]);
});

test("falls back to profiles without terms, and suggests nothing for another engine or token", () => {
  const silent = [1, 2, 3].map((index): KnownProvider => {
    const { profile } = provider(index, { base: 120n });
    return { profile, isOnline: true };
  });
  assert.equal(compareTerms(silent, job(10 ** 6, { priceCeiling: 120n })).takers.length, 3);
  assert.deepEqual(compareTerms(silent, job(1)).changes, [{ figure: "priceCeiling", to: 120n }]);
  const other = compareTerms([provider(1)], job(1, { token: testAddress(5) }));
  assert.deepEqual([other.others[0]?.objections.map(({ code }) => code), other.changes], [["TOKEN_NOT_ACCEPTED"], []]);
  // A limit that would make no difference isn't mentioned.
  const { reasons } = compareTerms([provider(1)], job(1_200, { token: testAddress(5) }));
  assert.deepEqual(reasons, [`token ${testAddress(5)} is not accepted`]);
});

test("a trust policy filters providers once it names any", () => {
  const all = [provider(1), provider(2)];
  const [one, two] = all.map(({ profile }) => ({ provider: profile.provider })) as [never, never];
  const among = (allow: readonly never[], deny: readonly never[], accept: "allow-list" | "anyone" = "allow-list") =>
    filterTrusted(all, { accept, allow, deny }).map((known) => all.indexOf(known));
  assert.deepEqual(
    [among([], []), among([one], []), among([], [two]), among([one], [], "anyone")],
    [[0, 1], [0], [0], [0, 1]],
  );
});
