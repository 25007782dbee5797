import assert from "node:assert/strict";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { after, test } from "node:test";
import { assertCode, assertParser, testAddress, testHash } from "@quorate/testkit";
import { openTokenCache } from "./chain/token-cache.ts";
import { findDataProviderSettings } from "./data-provider/settings.ts";
import { readProvider } from "./provider/settings.ts";
import { readConfig } from "./state/config.ts";
import { readTrust } from "./state/trust-file.ts";

const home = mkdtempSync(join(tmpdir(), "quorate-settings-"));
after(() => rmSync(home, { recursive: true, force: true }));

const network = {
  chainId: 1,
  rpc: ["https://node.example"],
  market: testAddress(1),
  queryMarket: testAddress(2),
  verifiers: { scorecard: [testHash(1)] },
  verificationKeys: { scorecard: { IC: [["1"]] } },
  token: testAddress(3),
  fromBlock: 5,
  relays: ["https://relay.example"],
  confirmations: 2,
  agreement: 1,
  maxFeeGwei: 2.5,
};
const provider = { version: 1, provider: testAddress(3), agentKey: "agent" };
const health = { host: "127.0.0.1", port: 0 };

type Settings = {
  readonly file: string;
  readonly samples: readonly unknown[];
  readonly read: () => unknown;
  readonly code: string;
};
const settings: Readonly<Record<string, Settings>> = {
  networks: {
    file: "config.json",
    samples: [{ version: 1, network: "main", account: "me", networks: { main: network } }],
    read: () => readConfig(home),
    code: "CONFIG_INVALID",
  },
  "the provider": {
    file: "provider/provider.json",
    samples: [{ ...provider, isolation: "process", health, profile: { body: { name: "Ada" } } }],
    read: () => readProvider(home),
    code: "CONFIG_INVALID",
  },
  "the data provider": {
    file: "domain/domain.json",
    samples: [{ ...provider, name: "Ada", offers: [{ dataset: "payroll", price: "1" }], health }],
    read: () => findDataProviderSettings(home),
    code: "CONFIG_INVALID",
  },
  trust: {
    file: "trust.json",
    samples: [{ version: 1, allow: [{ provider: testAddress(1), organization: "Ada" }], leastBond: "5" }],
    read: () => readTrust(home),
    code: "TRUST_POLICY_INVALID",
  },
};

for (const [what, { file, samples, read, code }] of Object.entries(settings)) {
  const path = join(home, file);
  const parse = (json: unknown): unknown => {
    writeFileSync(path, JSON.stringify(json));
    return read();
  };
  test(`settings of ${what} read back, or are rejected with their error code`, () => {
    mkdirSync(dirname(path), { recursive: true });
    assertParser({ samples, parse, codes: [code], seed: 1, runs: 200 });
  });

  test(`rejects oversized or too deeply nested settings of ${what}`, async () => {
    mkdirSync(dirname(path), { recursive: true });
    for (const [text, why] of [
      [`{"version":1,"x":${"[".repeat(100_000)}${"]".repeat(100_000)}}`, /nested too deep/],
      [`{"version":1}${" ".repeat(4 * 1_048_576)}`, /larger than 4 MB/],
      [Buffer.from('{"name":"J\xf6rg"}', "latin1"), /isn't UTF-8/],
    ] as const) {
      writeFileSync(path, text);
      const { message } = await assertCode(read, code);
      assert.match(message, why);
      assert.ok(message.startsWith(path));
    }
  });
}

test("token units read back, or are rejected with their error code", () => {
  const path = join(home, "tokens.json");
  const token = testAddress(1);
  const samples = [{ symbol: "USD", decimals: 6 }];
  const parse = (unit: unknown): unknown => {
    writeFileSync(path, JSON.stringify({ [`1/${token}`]: unit }));
    return openTokenCache(home, 1).find(token);
  };
  assertParser({ samples, parse, codes: ["TOKENS_INVALID"], seed: 2, runs: 200 });
});
