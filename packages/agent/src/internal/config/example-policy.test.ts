import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { describe, it } from "node:test";
import { type Address, requirementsOf } from "@quorate/core/internal";
import { buildManifest, buildRequest, testAddress } from "@quorate/testkit";
import { buildPolicy, RICH_FACTS } from "../../testing/ports.ts";
import { judgeRequest } from "../offers/judge-request.ts";
import { examplePolicy } from "./example-policy.ts";
import { policySchema } from "./policy.ts";

describe("the generated example policy", () => {
  it("is a policy with every section and its defaults", () => {
    const text = examplePolicy({ token: testAddress(1), decimals: 6, requesters: [testAddress(2)] });
    const policy = policySchema.parse(JSON.parse(text));
    assert.equal(policy.tokens[testAddress(1)]?.prices.base, 100_000n);
    assert.deepEqual(policy.requesters.allow, [testAddress(2)]);
    assert.deepEqual(policy.windows, buildPolicy().windows);
    assert.equal(
      policySchema.parse(JSON.parse(examplePolicy({ token: testAddress(1), decimals: 0 }))).requesters.mode,
      "any",
    );
  });
});

describe("the guide's example", () => {
  it("offers for a stranger's three-seat job, on every engine", () => {
    const guide = readFileSync(new URL("../../../../../docs/operate/agent-policy.md", import.meta.url), "utf8");
    const policy = policySchema.parse(JSON.parse(/```json\n(.*?)```/s.exec(guide)?.[1] ?? ""));
    const token = Object.keys(policy.tokens)[0] as Address;
    const job = buildRequest({
      token,
      revealWindow: 600,
      seats: 3,
      quorum: 2,
      spares: 1,
      priceCeiling: 1_250_000n,
      bond: 1_250_000n,
    });

    const judgement = judgeRequest(policy, job, requirementsOf(buildManifest()), RICH_FACTS);
    assert(judgement.takes);
    assert.equal(judgement.price, 1_000_000n);
    assert.equal(policy.engines, undefined);
  });
});
