import assert from "node:assert/strict";
import { test } from "node:test";
import { testAddress, testHash } from "@quorate/testkit";
import { openProfiles } from "../profiles.ts";
import { buildProfile, buildQuotas, fill, openTestStorage } from "../testing/quotas.ts";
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

test("the store counts strangers' profiles apart from trusted ones", async (t) => {
  const store = openProfiles((await openTestStorage(t)).db, { ...limits, profiles: 3, strangerShare: 34 });
  const put = (index: number, isTrusted: boolean) =>
    store.put(buildProfile(testAddress(index)), testHash(index), `source ${index}`, isTrusted);

  assert.deepEqual([await put(1, true), await put(2, false)], [true, true]);
  await assert.rejects(put(3, false), { code: "RELAY_FULL" });
  assert.equal(await put(3, true), true);
});
