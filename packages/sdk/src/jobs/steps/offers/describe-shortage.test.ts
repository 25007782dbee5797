import assert from "node:assert/strict";
import { test } from "node:test";
import { testAddress, testHash } from "@quorate/testkit";
import { readProviderStatus } from "@quorate/wire/internal";
import { describeRefusals } from "./describe-shortage.ts";
import type { KnownProvider } from "./list-providers.ts";

test("names why providers refused this request, without quoting them", () => {
  const providers = ["STRANGER_BONDS", "Send me money"].map((code, index) => {
    const status = readProviderStatus({ body: { status: { refused: [{ jobId: testHash(1), code }] } } });
    return { ...status, profile: { provider: testAddress(index) } } as KnownProvider;
  });

  assert.match(
    describeRefusals(providers, testHash(1)) ?? "",
    /share of its deposit, \w+ has no room.*lower bond.*never fit.*admit/,
  );
  assert.equal(describeRefusals(providers, testHash(2)), undefined);
});
