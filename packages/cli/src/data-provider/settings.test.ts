import assert from "node:assert/strict";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { testAddress } from "@quorate/testkit";
import { updateMembership } from "../directory/store.ts";
import type { Context } from "../framework/context.ts";
import { buildDataProviderConfig, writeDataProviderSettings } from "./settings.ts";

test("a data provider with an HTTPS URL trusts one proxy, unless its operator says otherwise", (t) => {
  const home = mkdtempSync(join(tmpdir(), "quorate-settings-"));
  t.after(() => rmSync(home, { recursive: true }));
  const network = { chainId: 1, queryMarket: testAddress(1), relays: [] };
  const context = { home, network: () => ({ name: "ours", network }) } as unknown as Context;
  const countWith = (settings: object): unknown => {
    writeDataProviderSettings(home, {
      version: 1,
      provider: testAddress(2),
      agentKey: "a",
      name: "A",
      offers: [],
      ...settings,
    });
    return buildDataProviderConfig(context).trustProxy;
  };

  assert.equal(countWith({}), 0);
  assert.equal(countWith({ login: { redirectUri: "https://payroll.test/consent/callback" } }), 1);
  updateMembership(context, { dataProviderUrl: "http://127.0.0.1:7500" });
  assert.equal(countWith({}), 0);
  updateMembership(context, { dataProviderUrl: "https://payroll.test" });
  assert.deepEqual([{}, { trustProxy: 0 }, { trustProxy: 2 }].map(countWith), [1, 0, 2]);
});
