import assert from "node:assert/strict";
import { test } from "node:test";
import { examplePolicy, policySchema } from "@quorate/agent";
import { testAddress, testHash } from "@quorate/testkit";
import { privateKeyToAccount } from "viem/accounts";
import type { Context } from "../context.ts";
import { signedProfile, staleProfile } from "./profile.ts";

test("re-signs a profile when its name or price changes, or half its lifetime has passed", async (t) => {
  const market = { chainId: 31_337, market: testAddress(1), relays: ["http://127.0.0.1:9"] };
  const context = {
    network: () => ({ name: "a", network: market }),
    account: async () => privateKeyToAccount(testHash(7)),
  } as unknown as Context;
  const policyOf = (decimals: number) =>
    policySchema.parse(JSON.parse(examplePolicy({ token: testAddress(2), decimals })));
  const words = { name: "Fennel Farm", url: "https://fennel.example" };
  const kept = JSON.parse(JSON.stringify(await signedProfile(context, words, testAddress(8), policyOf(6))));
  assert.equal(await staleProfile(kept, undefined, policyOf(6)), undefined);
  assert.equal(await staleProfile(kept, words.name, policyOf(6)), undefined);
  assert.deepEqual(await staleProfile(kept, "Dill Farm", policyOf(6)), { ...words, name: "Dill Farm" });
  assert.deepEqual(await staleProfile(kept, undefined, policyOf(7)), words);
  assert.equal(await staleProfile(undefined, "Fennel Farm", policyOf(6)), undefined);
  const earlier = { ...kept, body: { ...kept.body, engines: kept.body.engines.slice(1) } };
  assert.deepEqual(await staleProfile(earlier, undefined, policyOf(6)), words, "an upgrade brought another engine");
  t.mock.timers.enable({ apis: ["Date"], now: Date.now() + 91 * 86_400_000 });
  assert.deepEqual(await staleProfile(kept, undefined, policyOf(6)), words);
});
