import assert from "node:assert/strict";
import { test } from "node:test";
import { examplePolicy, policySchema } from "@quorate/agent/internal";
import { testAddress, testHash } from "@quorate/testkit";
import { privateKeyToAccount } from "viem/accounts";
import type { Context } from "../framework/context.ts";
import { createSignedProfile, getProfileUpdate } from "./profile.ts";

test("re-signs a profile when its name or price changes, or half its lifetime has passed", async (t) => {
  const market = { chainId: 31_337, market: testAddress(1), relays: ["http://127.0.0.1:9"] };
  const context = {
    network: () => ({ name: "a", network: market }),
    messageSigner: async () => privateKeyToAccount(testHash(7)),
  } as unknown as Context;
  const getPolicy = (decimals: number) =>
    policySchema.parse(JSON.parse(examplePolicy({ token: testAddress(2), decimals })));
  const words = { name: "Fennel Farm", url: "https://fennel.example" };
  const kept = JSON.parse(JSON.stringify(await createSignedProfile(context, words, testAddress(8), getPolicy(6))));
  assert.equal(await getProfileUpdate(kept, undefined, getPolicy(6)), undefined);
  assert.equal(await getProfileUpdate(kept, words.name, getPolicy(6)), undefined);
  assert.deepEqual(await getProfileUpdate(kept, "Dill Farm", getPolicy(6)), { ...words, name: "Dill Farm" });
  assert.deepEqual(await getProfileUpdate(kept, undefined, getPolicy(7)), words);
  assert.equal(await getProfileUpdate(undefined, "Fennel Farm", getPolicy(6)), undefined);
  const earlier = { ...kept, body: { ...kept.body, engines: kept.body.engines.slice(1) } };
  assert.deepEqual(
    await getProfileUpdate(earlier, undefined, getPolicy(6)),
    words,
    "an upgrade brought another engine",
  );
  t.mock.timers.enable({ apis: ["Date"], now: Date.now() + 91 * 86_400_000 });
  assert.deepEqual(await getProfileUpdate(kept, undefined, getPolicy(6)), words);
});
