import assert from "node:assert/strict";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { type Hex, QuorateError, RetryableError } from "@quorate/core/internal";
import { assertCode, startRpcNode, testAddress } from "@quorate/testkit";
import { createPublicClient, encodeAbiParameters, erc20Abi, fallback, http, toFunctionSelector } from "viem";
import type { Context } from "../framework/context.ts";
import { formatBalanceError, readToken } from "./token.ts";
import { openTokenCache } from "./token-cache.ts";

const selector = toFunctionSelector(
  erc20Abi.find((item) => item.type === "function" && item.name === "decimals") as never,
);

test("an RPC endpoint that reports other decimals can't change a typed amount", async (t) => {
  const home = mkdtempSync(join(tmpdir(), "quorate-token-"));
  t.after(() => rmSync(home, { recursive: true, force: true }));
  let reportedDecimals = 6;
  const start = async (decimals: () => number): Promise<string> => {
    const node = await startRpcNode({
      eth_blockNumber: () => "0x1",
      eth_call: ([call]) =>
        (call as { data: Hex }).data.startsWith(selector)
          ? encodeAbiParameters([{ type: "uint8" }], [decimals()])
          : encodeAbiParameters([{ type: "string" }], ["USD"]),
    });
    t.after(() => node.close());
    return node.url;
  };
  const [liar, honest] = [await start(() => reportedDecimals), await start(() => 6)];
  const warnings: string[] = [];
  const steps: string[] = [];
  const contextOn = (urls: readonly string[], chainId = 1): Context => {
    const network = { chainId, market: testAddress(1) };
    const client = createPublicClient({ transport: fallback(urls.map((url) => http(url, { retryCount: 0 }))) });
    return {
      home,
      network: () => ({ name: "a", network }),
      reader: async () => ({ public: client, ...network }),
      output: { warn: (text: string) => void warnings.push(text), step: (text: string) => void steps.push(text) },
    } as unknown as Context;
  };

  const oneEndpoint = contextOn([liar]);
  assert.equal((await readToken(oneEndpoint, testAddress(2))).parse("1", "It"), 1_000_000n);
  assert.match(warnings.join(), /Only one RPC endpoint says that 0x\w+ is USD with 6 decimals/);
  reportedDecimals = 18;
  assert.equal((await readToken(oneEndpoint, testAddress(2))).parse("1", "It"), 1_000_000n);
  assert.equal(warnings.length, 1, "what is known is not asked again");
  assert.deepEqual(steps, ["It: 1 USD", "It: 1 USD"], "what was typed is echoed");

  // For a token that isn't cached yet, two endpoints have to agree.
  await assertCode(readToken(contextOn([liar, honest]), testAddress(3)), "NODES_DISAGREE");
  reportedDecimals = 6;
  assert.equal((await readToken(contextOn([liar, honest]), testAddress(3))).decimals, 6);
  assert.equal(warnings.length, 1);
});

test("formats an insufficient balance with the token's decimals", async () => {
  const unit = { symbol: "USD", decimals: 6 };
  const home = mkdtempSync(join(tmpdir(), "quorate-token-"));
  openTokenCache(home, 1).keep(testAddress(2), unit);
  const network = { chainId: 1, market: testAddress(1), token: testAddress(2) };
  const context = { home, network: () => ({ name: "a", network }), output: { step: () => {} } } as unknown as Context;
  const getMessage = async (code: string, details: Record<string, string>): Promise<string> =>
    (await formatBalanceError(context, new QuorateError(code, "in base units", { details }), undefined)).message;
  const free = { token: testAddress(2), account: testAddress(3), free: "12500000", required: "999999000000" };
  assert.match(
    await getMessage("INSUFFICIENT_FREE_BALANCE", free),
    /in the market is 12\.5 USD, and 999999 USD is needed/,
  );
  // A token contract's own error doesn't say which token it is.
  const held = { sender: testAddress(3), balance: "5000000", needed: "6000000" };
  assert.match(await getMessage("TOKEN_BALANCE_TOO_LOW", held), /wallet holds 5 USD, and 6 USD is needed/);
  assert.equal(await getMessage("TOKEN_BALANCE_SHRANK", held), "in base units");
  const busy = new RetryableError("TOKEN_BALANCE_TOO_LOW", "", { details: held });
  assert.match(
    (await formatBalanceError(context, busy, undefined, "ask")).message,
    /Nothing was paid.*account withdraw/,
  );
  assert.ok((await formatBalanceError(context, busy, undefined)) instanceof RetryableError);
  rmSync(home, { recursive: true });
});
