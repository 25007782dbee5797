import assert from "node:assert/strict";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { recordingLogger, testAddress } from "@quorate/testkit";
import { LivePrices } from "./live-prices.ts";
import { policySchema } from "./policy.ts";

const createPolicy = (base: string, most: string) => ({
  version: 1,
  tokens: { [testAddress(1)]: { prices: { base }, bond: { most }, coinRate: `${base}000` } },
  requesters: { mode: "any" },
});

test("follows only the prices of a policy file, and keeps them while the file is broken", async (t) => {
  const folder = mkdtempSync(join(tmpdir(), "quorate-prices-"));
  t.after(() => rmSync(folder, { recursive: true }));
  const file = join(folder, "policy.json");
  const logger = recordingLogger();
  const prices = new LivePrices(policySchema.parse(createPolicy("5", "100")), file, logger);

  for (const text of [JSON.stringify(createPolicy("7", "900")), "{", "{}"]) {
    writeFileSync(file, text);
    await prices.reload();
    assert.deepEqual({ ...prices.policy }, policySchema.parse(createPolicy("7", "100")));
  }
  assert.deepEqual(
    logger.entries.map(({ event }) => event),
    ["prices_changed", "prices_not_reloaded"],
  );
});
