import assert from "node:assert/strict";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { tokensOf } from "@quorate/chain/internal";
import { startLimitedNode, testAddress } from "@quorate/testkit";
import { concat, numberToHex } from "viem";
import { keyFile } from "../account/key-files.ts";
import { createOutput } from "../output/output.ts";
import { run } from "../program.ts";
import { safeWriteFile } from "../state/atomic-write.ts";
import { writeProvider } from "./settings.ts";

test("lists your own agents and warns of the gap if the RPC endpoint can't search the whole chain", async (t) => {
  const home = mkdtempSync(join(tmpdir(), "quorate-agents-"));
  t.after(() => rmSync(home, { recursive: true, force: true }));
  const authorization = concat([5_000_000, 0, 2_000_000_000].map((value) => numberToHex(value, { size: 32 })));
  const answers: Record<string, unknown> = {
    eth_chainId: "0x2105",
    eth_blockNumber: "0x100",
    eth_getCode: "0x60",
    eth_call: authorization,
    eth_getLogs: [],
    eth_getBlockByNumber: { number: "0x100", timestamp: "0x1" },
  };
  const node = await startLimitedNode({ keeps: 100 }, async (method) => answers[method]);
  t.after(() => node.close());
  const network = { chainId: 8_453, rpc: [node.url], market: testAddress(1), token: tokensOf(8_453)[0]?.address };
  safeWriteFile(
    join(home, "config.json"),
    JSON.stringify({ version: 1, network: "base", networks: { base: network } }),
  );
  safeWriteFile(keyFile(home, "agent"), JSON.stringify({ address: testAddress(7) }));
  safeWriteFile(keyFile(home, "damaged"), "{");
  const health = { host: "127.0.0.1", port: 0 };
  writeProvider(home, { version: 1, provider: testAddress(2), agentKey: "agent", isolation: "process", health });
  let printed = "";
  const stream = { write: (text: unknown) => (printed += String(text)) };
  await run(["--home", home, "provider", "agent", "list"], () =>
    createOutput({ json: false, stdout: stream, stderr: stream }),
  );
  assert.match(printed, /found 0x0+7 {2}at most 5 USDC.*looking for other agents/s);
  assert.match(printed, /Other agents may be able to sign for you\..* left out blocks 0 to 155\./);
  assert.match(printed, /^0x0+7 {2}at most 5 USDC/m);
});
