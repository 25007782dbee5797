import assert from "node:assert/strict";
import { test } from "node:test";
import { silentLogger, systemClock } from "@quorate/core/internal";
import { testAddress } from "@quorate/testkit";
import { type Profile, verifyAgentProfile } from "@quorate/wire/internal";
import { numberToHex } from "viem";
import { privateKeyToAccount } from "viem/accounts";
import { policySchema } from "../config/policy.ts";
import { publishPresence } from "./presence.ts";

test("a heartbeat that missed a relay is repeated soon, with backoff", async () => {
  const signer = privateKeyToAccount(numberToHex(1, { size: 32 }));
  const terms = { prices: { base: "1" }, bond: { most: "1" } };
  const stopping = new AbortController();
  const waits: number[] = [];
  const wait = async (_signal: AbortSignal, ms: number): Promise<void> => {
    if (waits.push(ms) === 3) stopping.abort();
  };
  const publish = async () => ({ failed: waits.length < 2 ? [{ url: "http://127.0.0.1:1" }] : [] });

  await publishPresence(
    {
      profile: { name: "Aurora" },
      config: { provider: signer.address, relays: [] },
      policy: policySchema.parse({ version: 1, tokens: { [testAddress(1)]: terms }, requesters: { mode: "any" } }),
      prices: { changed: { wait }, gasPrice: 0n } as never,
      engines: [],
      signer,
      domain: { chainId: 1, market: testAddress(2) },
      relays: { putProfile: publish, putTerms: publish, putPresence: publish } as never,
      clock: systemClock,
      logger: silentLogger,
    },
    stopping.signal,
  );

  assert.deepEqual(waits, [15_000, 30_000, 600_000]);
});

test("a contract account's agent signs the profile, and backs off while every relay refuses it", async () => {
  const signer = privateKeyToAccount(numberToHex(1, { size: 32 }));
  const terms = { prices: { base: "1" }, bond: { most: "1" } };
  const domain = { chainId: 1, market: testAddress(2) };
  const stopping = new AbortController();
  const waits: number[] = [];
  const wait = async (_signal: AbortSignal, ms: number): Promise<void> => {
    if (waits.push(ms) === 2) stopping.abort();
  };
  const sent: Profile[] = [];
  const putProfile = async (profile: Profile): Promise<never> => {
    sent.push(profile);
    throw new Error("The profile is not signed by its provider.");
  };

  await publishPresence(
    {
      profile: { name: "Fennel" },
      config: { provider: testAddress(3), relays: [] },
      policy: policySchema.parse({ version: 1, tokens: { [testAddress(1)]: terms }, requesters: { mode: "any" } }),
      prices: { changed: { wait }, gasPrice: 0n } as never,
      engines: [],
      signer,
      domain,
      relays: { putProfile } as never,
      clock: systemClock,
      logger: silentLogger,
    },
    stopping.signal,
  );

  const profile = sent[0] ?? assert.fail();
  assert.deepEqual([profile.provider, await verifyAgentProfile(profile, domain)], [testAddress(3), true]);
  assert.deepEqual(waits, [15_000, 30_000]);
});
