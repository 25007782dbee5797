import assert from "node:assert/strict";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { examplePolicy, policySchema } from "@quorate/agent/internal";
import { type KnownToken, tokensOf } from "@quorate/chain/internal";
import { parsePolicy } from "@quorate/service/internal";
import { assertCode, testAddress } from "@quorate/testkit";
import { chooseToken } from "../chain/token.ts";
import { createContext } from "../framework/context.ts";
import { readMap, writeMap } from "../job/map/map-folder.ts";
import { addNetwork } from "../network/settings.ts";
import { createOutput } from "../output/output.ts";
import { safeWriteFile } from "../state/atomic-write.ts";
import { policyFile } from "./settings.ts";
import { addToken, createDefaultTerms, findBondProblem, getChangedPrices, hasFlatPrice } from "./tokens.ts";

const home = mkdtempSync(join(tmpdir(), "quorate-tokens-"));
after(() => rmSync(home, { recursive: true, force: true }));
const nowhere = { write: () => true };
const output = createOutput({ json: true, stdout: nowhere, stderr: nowhere });
const context = () => createContext({ home, json: true }, output, new AbortController().signal);
const [usdc, , weth] = tokensOf(8_453) as [KnownToken, KnownToken, KnownToken];
const market = testAddress(1);
await addNetwork(context(), "base", { rpc: ["http://127.0.0.1:9"], chainId: "8453", market, fromBlock: "1" });

test("a well-known chain comes with its tokens, without RPC calls for their decimals", async () => {
  assert.equal((await chooseToken(context(), undefined)).format(1_500_000n), "1.5 USDC");
  assert.equal((await chooseToken(context(), "weth")).parse("2", "amount"), 2n * 10n ** 18n);
});

test("a provider adds a token at its own price, and the rest of its policy is unchanged", async () => {
  const text = `// Our "tokens": { are below\n${examplePolicy({ token: usdc.address, decimals: 6 })}`;
  safeWriteFile(policyFile(home), text);
  const before = parsePolicy(text, "policy", policySchema);
  await assertCode(addToken(context(), before, { token: "WETH" }), "USAGE_COMMAND_LINE");
  const policy = await addToken(context(), before, { token: "WETH", price: "0.0005" });
  const [added, ...others] = Object.values(policy.tokens);
  assert.deepEqual([added?.prices.base, added?.bond.most], [5n * 10n ** 14n, 3n * 10n ** 16n]);
  assert.deepEqual(others, Object.values(before.tokens));
  assert.equal(await addToken(context(), policy, { token: weth.address }), policy);
  assert.equal(readFileSync(policyFile(home), "utf8").replace(new RegExp(`\n.*${weth.address}.*`), ""), text);
});

test("a batch can't resume in another token", () => {
  const own = { chainId: 8_453, market, work: "same", token: usdc.address };
  writeMap(home, { ...own, perJob: 2, jobs: new Map() });
  assert.equal(readMap(home, own, false)?.perJob, 2);
  assert.throws(() => readMap(home, { ...own, token: weth.address }, false), /paid in another token/);
});

test("the prices of limits follow the base price up from zero, unless the policy has a flat price", async () => {
  const token = await chooseToken(context(), undefined);
  const raise = (terms: object) => {
    safeWriteFile(policyFile(home), JSON.stringify({ tokens: { [token.address]: terms } }));
    const free = { base: 0n, perSecond: 0n, perMebibyteMemory: 0n };
    return getChangedPrices(free, 100_000n, hasFlatPrice(home, token.address));
  };
  const raised = { base: 100_000n, perSecond: 200n, perMebibyteMemory: 10n };
  assert.deepEqual(raise(createDefaultTerms(8_453, token, { price: "0" })), raised);
  assert.deepEqual(raise({ prices: { base: "0" } }), { base: 100_000n });
});

test("finds a highest bond or a deposit that's too low for the price", () => {
  const find = (maxBond: bigint, deposit: bigint) =>
    findBondProblem({ format: String }, { price: 6n, maxBond, deposit })?.option;
  assert.deepEqual([find(5n, 20n), find(12n, 1n), find(12n, 12n)], ["--max-bond", "--deposit", undefined]);
});
