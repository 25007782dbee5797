import assert from "node:assert/strict";
import { test } from "node:test";
import { assertCode } from "@quorate/testkit";
import {
  formatDuration,
  parseAddress,
  parseDay,
  parseDuration,
  parseInteger,
  parsePercent,
  parseSize,
  toDurationFlag,
  toSizeFlag,
} from "./units.ts";

test("parses durations in s, m, h and d", () => {
  assert.deepEqual(
    ["90s", "15m", "2h", "1d", "0s", "1.5h", "5 m", "1.1h", "0.7d"].map((text) => parseDuration(text, "--wait")),
    [90, 900, 7_200, 86_400, 0, 5_400, 300, 3_960, 60_480],
  );
});

for (const text of ["", "5", "m", "-5m", "1.5s", "1.500h", "5w", "5M", "99999999999d", `${"9".repeat(400)}s`]) {
  test(`rejects "${text.slice(0, 12)}" as a duration`, async () => {
    await assertCode(() => parseDuration(text, "--wait"), "USAGE_DURATION");
  });
}

test("accepts only real calendar dates", async () => {
  assert.equal(parseDay("2026-01-31", "--since"), "2026-01-31");
  assert.equal(parseDay("31.01.2026", "--since"), "2026-01-31");
  for (const text of ["2026-02-30", "2026-13-01", "26-01-01", "01/02/2026", "today", ""])
    await assertCode(() => parseDay(text, "--since"), "USAGE_DATE");
});

test("parses sizes in bytes, k, M and G", () => {
  assert.deepEqual(
    ["1", "2k", "3M", "1G", "1.5M", "1.2G"].map((text) => parseSize(text, "--memory", 2 ** 32)),
    [1, 2_048, 3_145_728, 1_073_741_824, 1_572_864, 1_288_490_188],
  );
});

for (const text of ["", "0", "1.5", "-1", "1m", "1T", "1.024M", "999999999G", "4097M"]) {
  test(`rejects "${text}" as a size`, async () => {
    await assertCode(() => parseSize(text, "--memory", 2 ** 32), "USAGE_SIZE");
  });
}

test("parses integers within their bounds", async () => {
  assert.equal(parseInteger("16", "--seats", 2, 16), 16);
  assert.equal(parseInteger("10 000 000", "--fuel", 1, 1e9), 10_000_000);
  for (const text of ["1", "17", "0x3", "3.5", "", "3 %", "1e1", "1.000"])
    await assertCode(() => parseInteger(text, "--seats", 2, 16), "USAGE_NUMBER");
});

test("converts percentages to basis points exactly", async () => {
  assert.deepEqual(
    ["0", "10", "12.5", "0.01", "33.33", "50 %"].map((text) => parsePercent(text, "--no-result-fee", 50)),
    [0, 1_000, 1_250, 1, 3_333, 5_000],
  );
  for (const text of ["50.01", "1.234", "-1", "ten", ""])
    await assertCode(() => parsePercent(text, "--no-result-fee", 50), "USAGE_PERCENT");
});

test("accepts single-case or checksummed addresses, and returns them checksummed", async () => {
  const address = "0x70997970C51812dc3A010C7d01b50e0d17dc79C8";
  assert.equal(parseAddress(address, "The account"), address);
  assert.equal(parseAddress(address.toLowerCase(), "The account"), address);
  assert.equal(parseAddress(` ${address.replace(/(.{8})/g, "$1 ")}\u200e`, "The account"), address);
  for (const text of ["", "0x1", "70997970C51812dc3A010C7d01b50e0d17dc79C8", address.replace("dc79", "dC79")])
    await assertCode(() => parseAddress(text, "The account"), "USAGE_ADDRESS");
});

test("suggested durations and sizes parse back to the same value", () => {
  for (const seconds of [1, 90, 600, 5_400, 7_200])
    assert.equal(parseDuration(toDurationFlag(seconds), "--wait"), seconds);
  assert.deepEqual([600, 5_400, 7_200].map(toDurationFlag), ["10m", "90m", "2h"]);
  for (const size of [1_000, 2 ** 20, 2 ** 29, 2 ** 31])
    assert.equal(parseSize(toSizeFlag(size), "--memory", 2 ** 32), size);
});

test("formats durations in a suitable unit", () => {
  assert.deepEqual([-5, 0, 119, 120, 7_199, 7_200, 172_800].map(formatDuration), [
    "0 s",
    "0 s",
    "119 s",
    "2 min",
    "120 min",
    "2 h",
    "2 d",
  ]);
});
