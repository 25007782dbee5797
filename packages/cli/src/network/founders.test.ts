import assert from "node:assert/strict";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { parseNetworkFile } from "@quorate/sdk/internal";
import { assertCode, testAddress } from "@quorate/testkit";
import { getAddress, zeroAddress } from "viem";
import { createOutput } from "../output/output.ts";
import { readConfig } from "../state/config.ts";
import { buildNetworkFile } from "./file.ts";
import { describeFounders, parseFounders } from "./founders.ts";
import { addNetwork, type NetworkOptions } from "./settings.ts";

const [first, second] = [getAddress(testAddress(0xab)), getAddress(testAddress(0xcd))];
const file = { version: 1, chainId: 31_337, market: testAddress(1) };

test("founding providers are saved in the settings and the network file until they're removed", async (t) => {
  const home = mkdtempSync(join(tmpdir(), "quorate-founders-"));
  t.after(() => rmSync(home, { recursive: true, force: true }));
  const output = createOutput({ json: false, stdout: { write: () => true }, stderr: { write: () => true } });
  const add = (options: NetworkOptions) =>
    addNetwork({ home, config: readConfig(home), output, signal: t.signal }, "local", options);
  const foundingProvider = [`E=mc² Labs=${first}`, `Ember Grid=${second}`];
  await add({ rpc: ["http://127.0.0.1:9"], chainId: "31337", market: file.market, foundingProvider });
  const shared = parseNetworkFile(buildNetworkFile(await add({ confirmations: "3" }), undefined));
  assert.deepEqual(describeFounders(shared).slice(1), [`  ${first}  E=mc² Labs`, `  ${second}  Ember Grid`]);
  assert.deepEqual(describeFounders(await add({ foundingProvider: ["none"] })), []);
});

test("each founding provider needs a unique name and address", async () => {
  for (const texts of [[first], [`=${first}`], ["none", `A=${first}`], [`A=${first}`, `B=${first}`]])
    await assertCode(() => parseFounders(texts), "USAGE_NETWORK");
  await assertCode(() => parseFounders(["A=0x12"]), "USAGE_ADDRESS");
});

test("a network file needs no founding providers", () => {
  assert.equal(parseNetworkFile(file).foundingProviders, undefined);
});

for (const [what, foundingProviders] of Object.entries({
  "one account under two names": [first, first.toLowerCase()].map((provider, n) => ({ provider, name: `Name ${n}` })),
  "the zero address": [{ provider: zeroAddress, name: "Nobody" }],
  "a name that adds a line": [{ provider: first, name: `A\n  ${second}  B` }],
  "a name that reverses text": [{ provider: first, name: "A\u202eB" }],
  "a blank name": [{ provider: first, name: " " }],
  "a name that's too long for a policy": [{ provider: first, name: "a".repeat(101) }],
  "65 founders": Array.from({ length: 65 }, (_, n) => ({ provider: testAddress(n + 1), name: "A" })),
})) {
  test(`rejects a network file with ${what}`, async () => {
    await assertCode(() => parseNetworkFile({ ...file, foundingProviders }), "USAGE_FILE");
  });
}
