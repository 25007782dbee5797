import assert from "node:assert/strict";
import { test } from "node:test";
import { testAddress, testHash } from "@quorate/testkit";
import { getAddress } from "viem";
import { defaultLimits } from "./config.ts";
import { openProfiles } from "./profiles.ts";
import { buildProfile, openTestStorage } from "./testing/quotas.ts";
import { createTrust } from "./trust.ts";

const [listed, member, stranger] = [0xa1, 0xb2, 0xc3].map((index) => getAddress(testAddress(index))) as [
  `0x${string}`,
  `0x${string}`,
  `0x${string}`,
];

test("a relay trusts listed accounts, members and their agents, and nobody else", async (t) => {
  const { db } = await openTestStorage(t);
  const trust = createTrust(
    db,
    [listed],
    () => [member],
    () => 1,
  );
  const providers = [listed, member, stranger];
  const agents = [1, 2, 3].map(testAddress);
  const check = (accounts: typeof agents) => Promise.all(accounts.map(trust.isTrusted));
  assert.deepEqual(await check(providers), [true, true, false]);

  for (const [index, provider] of providers.entries()) {
    await openProfiles(db, defaultLimits).put(
      buildProfile(provider, agents.slice(index, index + 1)),
      testHash(index),
      "a",
      true,
    );
  }
  assert.deepEqual(await check(agents), [true, true, false]);
});

test("a relay trusts somebody once it lists an account or its market has a member", async (t) => {
  const { db } = await openTestStorage(t);
  const hasAny = (accounts: (typeof listed)[], members: (typeof listed)[]) =>
    createTrust(
      db,
      accounts,
      () => members,
      () => 1,
    ).hasAny();
  assert.deepEqual([hasAny([], []), hasAny([listed], []), hasAny([], [member])], [false, true, true]);
});
