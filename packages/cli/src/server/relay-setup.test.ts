import assert from "node:assert/strict";
import { existsSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { startRpcNode, testAddress } from "@quorate/testkit";
import { numberToHex } from "viem";
import { createContext } from "../framework/context.ts";
import { createOutput } from "../output/output.ts";
import { run } from "../program.ts";
import { readRelaySettings } from "./relay-settings.ts";
import { findRpcProblems } from "./setup-checks.ts";

const folder = mkdtempSync(join(tmpdir(), "quorate setup "));
const market = testAddress(1);
let aheadS = 0;
const node = await startRpcNode({
  eth_chainId: () => "0x3039",
  eth_getCode: ([address]) => (String(address).toLowerCase() === market.toLowerCase() ? "0x60" : "0x"),
  eth_getBlockByNumber: () => ({ number: "0x1", timestamp: numberToHex(Math.floor(Date.now() / 1_000) + aheadS) }),
});
const other = await startRpcNode({ eth_chainId: () => "0x1" });
after(() => {
  node.close();
  other.close();
  rmSync(folder, { recursive: true, force: true });
});
const network = ["--rpc", node.url, "--market", market];

/** Runs a command, and returns all its output. */
async function call(home: string, ...argv: readonly string[]): Promise<string> {
  let printed = "";
  const sink = { write: (text: string | Uint8Array) => (printed += String(text)) };
  await run(["--home", join(folder, home), "--json", ...argv], (json) =>
    createOutput({ json, stdout: sink, stderr: sink }),
  );
  return printed;
}

test("sets up a relay without a key, saves its options, and saves nothing invalid", async () => {
  const dataDir = join(folder, "data");
  assert.match(await call("a", "relay", "setup"), /USAGE_COMMAND_LINE.*--rpc/);
  assert.match(await call("a", "relay", "setup", ...network, "--port", "0", "--data", dataDir), /"running":false/);
  await call("a", "relay", "setup", "--proxies", "1");
  assert.match(await call("a", "relay", "setup", "--port", new URL(node.url).port), /PORT_IN_USE/);
  assert.deepEqual(readRelaySettings(join(folder, "a"), undefined), { dataDir, port: 0, trustProxy: 1 });
  assert.equal(existsSync(join(folder, "a", "keys")), false);
  assert.ok((await call("a", "relay", "install", "--print")).includes(dataDir));
});

test("setup stops before creating a key if the market doesn't exist", async () => {
  for (const role of ["relay", "provider"]) {
    const printed = await call(role, role, "setup", "--rpc", node.url, "--market", testAddress(2));
    assert.match(printed, /no market at .* after --market/);
    assert.equal(existsSync(join(folder, role, "keys")), false);
  }
  assert.match(await call("provider", "provider", "setup", "--market", market), /USAGE_COMMAND_LINE.*--token/);
});

test("a clock behind the chain is a problem, and one ahead of it a warning", async (t) => {
  t.after(() => {
    aheadS = 0;
  });
  aheadS = 1_200;
  assert.match(await call("b", "relay", "setup", ...network, "--port", "0"), /SETUP_INCOMPLETE.*20 minutes behind/);
  aheadS = -1_200;
  assert.match(await call("b", "relay", "setup"), /20 minutes ahead of the newest block.*"running":false/s);
});

test("checks the chain ID of every RPC endpoint", async () => {
  await call("c", "network", "add", "main", "--rpc", node.url, other.url, "--market", market);
  const sink = { write: () => true };
  const output = createOutput({ json: true, stdout: sink, stderr: sink });
  const context = createContext({ home: join(folder, "c"), json: true }, output, new AbortController().signal);
  assert.match(
    (await findRpcProblems(context, 2)).join("\n"),
    /serves chain 1, not 12345.*\nYou have 1 of the 2 working/,
  );
});

test("warns about a port that fetch blocks", async () => {
  const printed = await call("blocked", "relay", "setup", ...network, "--port", "6000", "--proxies", "9");
  assert.match(printed, /refuse to connect to port 6000.*USAGE_NUMBER/s);
});
