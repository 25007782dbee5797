import assert from "node:assert/strict";
import { test } from "node:test";
import type { ProviderTerms } from "@quorate/core/internal";
import { testAddress, testDomain, testHash } from "@quorate/testkit";
import { privateKeyToAccount } from "viem/accounts";
import { parseWire } from "./errors.ts";
import { agent, nowS, otherDomain, requester as provider } from "./fixtures/drafts.ts";
import { signProfile } from "./profile.ts";
import { encodeTerms, readTerms, signTerms, termsStatementSchema, verifyTerms } from "./provider-terms.ts";

const prices = { base: 5n, perMegafuel: 0n, perMebibyteMemory: 1n, perMebibyteOutput: 0n, perSecond: 2n ** 90n };
const terms: ProviderTerms = {
  tokens: { [testAddress(9)]: { prices: { ...prices, perMebibytePackage: 0n }, bond: { least: 0n, most: 7n } } },
  leastCalloutBps: 1_000,
  windows: {
    leastCommitSeconds: 300,
    longestCommitSeconds: 600,
    leastRevealSeconds: 300,
    longestRevealSeconds: 600,
    longestLockSeconds: 9_000,
  },
  engines: [{ name: "quickjs", version: "0.32.0" }],
  limits: { fuel: 10 ** 12, memoryBytes: 2 ** 31, outputBytes: 2 ** 26, wallTimeMs: 600_000, packageBytes: 2 ** 28 },
};
const times = { createdAt: nowS, expiry: nowS + 600 };
const body = { name: "Quorum Labs", agents: [agent.address], engines: [], endpoints: [] };
const profile = await signProfile({ body, ...times }, provider, testDomain);
const draft = { provider: provider.address, terms, ...times };
const through = (statement: object) =>
  parseWire(termsStatementSchema, JSON.parse(JSON.stringify(statement)), "INVALID_PROFILE", "They");

test("terms are valid for their market if the provider or an agent in its profile signed them", async () => {
  for (const signer of [provider, agent]) {
    const statement = through(encodeTerms(await signTerms(draft, signer, testDomain)));
    assert.equal(await verifyTerms(statement, profile, testDomain), true);
    assert.equal(await verifyTerms(statement, profile, otherDomain), false);
    assert.equal(await verifyTerms({ ...statement, body: { ...statement.body, more: 1 } }, profile, testDomain), false);
    assert.deepEqual(readTerms(statement), terms);
  }
  const forged = await signTerms(draft, privateKeyToAccount(testHash(77)), testDomain);
  assert.equal(await verifyTerms(forged, profile, testDomain), false);
  assert.equal(await verifyTerms({ ...forged, sender: agent.address }, profile, testDomain), false);
});

test("unknown fields are preserved and ignored, and unreadable terms are undefined", async () => {
  const { body: known } = await signTerms(draft, agent, testDomain);
  const later = { ...known, limits: { ...(known.limits as object), gpus: 1 }, discounts: [{ from: "10" }] };
  const passedOn = through({ ...(await signTerms(draft, agent, testDomain)), body: later });
  assert.deepEqual(passedOn.body, later);
  assert.deepEqual(readTerms(passedOn), terms);
  for (const broken of [{}, { ...known, limits: { fuel: "all" } }, { ...known, tokens: { all: {} } }])
    assert.equal(readTerms({ body: broken }), undefined);
  assert.equal(await verifyTerms({ ...passedOn, body: { text: "\ud800" } }, profile, testDomain), false);
});
