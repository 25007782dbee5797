import assert from "node:assert/strict";
import { test } from "node:test";
import { getNetwork } from "./callers.ts";

test("identifies a caller by IPv4 address or IPv6 site, however a proxy formats it", () => {
  for (const [given, address] of [
    ["203.0.113.1", "203.0.113.1"],
    ["203.0.113.1:5678", "203.0.113.1"],
    ["2001:db8::1", "2001:db8:0::/48"],
    ["[2001:DB8::1]", "2001:db8:0::/48"],
    ["[2001:0db8:0:ffff::1]:80", "2001:db8:0::/48"],
    ["2001:db8:1:2:3:4:5:6", "2001:db8:1::/48"],
    ["1::2:3:4:5:6:7", "1:0:2::/48"],
    ["::1", "0:0:0::/48"],
    ["fe80::1%eth0", "fe80:0:0::/48"],
    ["::ffff:203.0.113.1", "203.0.113.1"],
    ["unknown", "0.0.0.0"],
    ["203.0.113.1.evil:80", "0.0.0.0"],
    ["", "0.0.0.0"],
    [undefined, "0.0.0.0"],
  ] as const) {
    assert.equal(getNetwork(given), address, given);
  }
});
