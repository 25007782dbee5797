import assert from "node:assert/strict";
import { test } from "node:test";
import { buildQuotas, fill } from "../testing/quotas.ts";
import { admitProfile } from "./profiles.ts";

const { limits } = buildQuotas({ profiles: 16, sourceShare: 25 });

test("strangers get half of the profiles, and one address a share of those", () => {
  assert.equal(
    fill((count) => admitProfile({ total: count, taken: count, own: 0 }, false, limits)),
    "8 RELAY_FULL",
  );
  assert.equal(
    fill((count) => admitProfile({ total: count, taken: count, own: count }, false, limits)),
    "2 SOURCE_QUOTA_EXCEEDED",
  );
});

test("trusted providers get all of the profiles, from any address, and then leave none for strangers", () => {
  assert.equal(
    fill((count) => admitProfile({ total: count, taken: count, own: count }, true, limits)),
    "16 RELAY_FULL",
  );
  assert.equal(
    fill((total) => admitProfile({ total, taken: 0, own: 0 }, false, limits)),
    "16 RELAY_FULL",
  );
  assert.equal(admitProfile({ total: 13, taken: 13, own: 0 }, true, limits), 2);
});
