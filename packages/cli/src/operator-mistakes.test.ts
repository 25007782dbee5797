import assert from "node:assert/strict";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { jobMarketAbi } from "@quorate/abi";
import { connectPostgres } from "@quorate/cluster/internal";
import { parseRelayConfig, startRelay } from "@quorate/relay/internal";
import { startRpcNode, testAddress } from "@quorate/testkit";
import { encodeAbiParameters, getAbiItem, numberToHex, toFunctionSelector } from "viem";
import { createOutput } from "./output/output.ts";
import { run } from "./program.ts";

const folder = mkdtempSync(join(tmpdir(), "quorate mistakes "));
const [market, safe, other, empty] = [testAddress(1), testAddress(2), testAddress(3), testAddress(4)];
const token = testAddress(5);
const selector = toFunctionSelector(getAbiItem({ abi: jobMarketAbi, name: "open" }));
const codes: Record<string, string> = { [market]: selector, [safe]: "0x60", [other]: "0x60" };
const revert = (): Promise<never> => Promise.reject({ code: 3, message: "execution reverted" });
const node = await startRpcNode({
  eth_chainId: () => "0x7a69",
  eth_blockNumber: () => "0x0",
  eth_getCode: ([address]) => codes[String(address)] ?? "0x",
  eth_call: ([call]) => {
    const { to, data } = Object(call);
    if (data === toFunctionSelector("symbol()")) return encodeAbiParameters([{ type: "string" }], ["tUSD"]);
    return [safe, token].includes(to) ? numberToHex(6, { size: 32 }) : revert();
  },
  eth_accounts: () => [empty],
  eth_sendTransaction: revert,
});
after(() => {
  node.close();
  rmSync(folder, { recursive: true, force: true });
});

/** Runs a command, and returns all its output. */
async function call(home: string, ...argv: readonly string[]): Promise<string> {
  let printed = "";
  const sink = { write: (text: string | Uint8Array) => (printed += String(text)) };
  await run(["--home", join(folder, home), ...argv], (json) => createOutput({ json, stdout: sink, stderr: sink }));
  return printed;
}

const addNetwork = (home: string, address: string): Promise<string> =>
  call(home, "network", "add", "test", "--rpc", node.url, "--market", address, "--token", token);

test("network add warns of an address that isn't a JobMarket", async () => {
  assert.match(await addNetwork("add", market), /^Network test/);
  for (const address of [other, empty]) assert.match(await addNetwork("add", address), /no JobMarket.*Network test/s);
});

test("account connect warns of an address that isn't a Safe", async () => {
  const connect = (name: string, address: string) => call("safe", "account", "connect", name, "--safe", address);
  assert.match(await connect("a", safe), /Couldn't check.*Account a/s);
  await addNetwork("safe", market);
  assert.match(await connect("b", safe), /^Account b/);
  assert.match(await connect("c", empty), /There's no Safe.*Account c/s);
  assert.match(await connect("d", other), /doesn't answer like a Safe.*Account d/s);
});

test("the faucet names an account that takes no ether", async () => {
  await addNetwork("faucet", market);
  assert.match(await call("faucet", "devnet", "fund", other), /FAUCET_FAILED.*couldn't send ether/s);
});

test("migrate says which folder it moved", async () => {
  const dataDir = join(folder, "elsewhere");
  await (await startRelay(parseRelayConfig({ dataDir, port: 0, markets: [{ chainId: 31_337, market }] }))).close();
  const printed = await call("migrate", "migrate", "--to", "sqlite", "--data", dataDir);
  assert.match(printed, /The relay's data \(.*elsewhere\) is in SQLite\.\nNo other folder was moved/);
});

test("a backup says what it leaves in PostgreSQL", async () => {
  mkdirSync(join(folder, "moved", "relay"), { recursive: true });
  writeFileSync(join(folder, "moved", "relay", "database.json"), "{}");
  assert.match(await call("moved", "backup", join(folder, "copy")), /relay is in PostgreSQL.*Copied 1 files/s);
});

test("a paymaster's URL is public, and needs TLS", async () => {
  await addNetwork("web", market);
  const web = ["network", "export", "--web", "--public-rpc", node.url, "--paymaster"];
  assert.match(await call("web", ...web, "http://paymaster.example"), /--paymaster takes an https/);
  for (const url of ["https://paymaster.example", node.url])
    assert.match(await call("web", ...web, url), /including any API key.*"paymaster"/s);
});

test("errors say what an address lacks", async () => {
  const web = ["network", "export", "--web", "--frame-ancestor", "app.safe.global"];
  assert.match(await call("typos", ...web), /begins with https:/);
  for (const signer of [new URL(node.url).host, `localhost:${new URL(node.url).port}`])
    assert.match(await call("typos", "account", "connect", "a", "--signer", signer), /--signer takes an http:/);
  await assert.rejects(connectPostgres(`postgres://localhost/a?host=${folder}&ssl=ture`), /Use ssl=true/);
});
