import assert from "node:assert/strict";
import { test } from "node:test";
import { testDomain, testHash } from "@quorate/testkit";
import { admit } from "./admission.ts";
import { parseRelayConfig } from "./config.ts";
import { Ledger } from "./store/quotas.ts";

test("takes votes but no offers while the disk is nearly full", () => {
  const quotas = { ...parseRelayConfig({ dataDir: "data", markets: [testDomain] }), getDiskRoom: () => 0 };
  const standing = { isTrusted: true, isInProfile: true, isRequester: false };
  const post = (kind: "offer" | "opening"): boolean =>
    admit({ topic: testHash(1), kind, sender: "a", source: "b", bytes: 600 }, standing, new Ledger([]), quotas);

  assert.throws(() => post("offer"), { code: "RELAY_FULL", message: /disk/ });
  assert.equal(post("opening"), true);
});
