import assert from "node:assert/strict";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { testAddress } from "@quorate/testkit";
import { dateCoinRate, describeCoinRate, findCoinRateDate } from "./coin-rate-age.ts";

const token = { symbol: "USDC", format: (amount: bigint) => `${amount} USDC` };

test("a coin rate's age is known only while the policy has the rate that was set", (t) => {
  const home = mkdtempSync(join(tmpdir(), "quorate-rate-"));
  t.after(() => rmSync(home, { recursive: true, force: true }));
  t.mock.timers.enable({ apis: ["Date"], now: Date.UTC(2027, 0, 1) });
  const describe = (rate: bigint): string =>
    describeCoinRate(8453, token, findCoinRateDate(home, testAddress(1), rate) ?? assert.fail());

  assert.match(describe(3_000n), /3000 USDC per ETH, of unknown age/);

  dateCoinRate(home, testAddress(1), 3_000n);
  t.mock.timers.tick(40 * 86_400_000);
  dateCoinRate(home, testAddress(2), 1n);

  assert.match(describe(3_000n), /set 40 d ago/);
  assert.match(describe(2_500n), /of unknown age/);
  assert.equal(findCoinRateDate(home, testAddress(1), 0n), undefined);
});
