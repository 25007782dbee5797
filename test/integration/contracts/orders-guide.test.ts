import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync, symlinkSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { promisify, stripVTControlCharacters } from "node:util";
import { writeFiles } from "../../../scripts/lib/emit.ts";
import { collectInterfaces } from "../../../scripts/lib/interfaces.ts";
import { root } from "../../../scripts/lib/workspace.ts";

const guide = readFileSync(join(root, "docs/integrate/orders.md"), "utf8");
const [contract = "", recipe = ""] = guide.match(/^\/\/ SPDX[\s\S]*?^}$/gm) ?? [];

/** Creates 120 slots when it orders. Changing them only fits the callback's gas within the same transaction. */
const costly = contract
  .replace("bytes32 public lastOrderId;", "$& uint256[120] slots;")
  .replace("lastOrderId = order(", "for (uint256 i; i < 120; ++i) slots[i] = 1; $&")
  .replace("(status[orderId], count", "for (uint256 i; i < 120; ++i) slots[i] = 2; $&");

test("the guide's test passes for its contract, and fails for a callback that needs too much gas", async (t) => {
  const project = mkdtempSync(join(tmpdir(), "quorate-orders-guide-"));
  t.after(() => rmSync(project, { recursive: true, force: true }));

  const solidity = { version: "0.8.37", path: join(root, "node_modules/solc/soljson.js") };
  writeFiles(join(project, "node_modules/quorate/contracts"), [...collectInterfaces()]);
  writeFiles(project, [
    ["package.json", '{"name":"consumer","type":"module"}'],
    ["node_modules/quorate/package.json", '{"name":"quorate","version":"0.0.0"}'],
    ["hardhat.config.js", `export default ${JSON.stringify({ solidity })};`],
    ["contracts/Primes.sol", contract],
    ["contracts/Primes.t.sol", recipe],
    ["contracts/costly/Primes.sol", costly],
    ["contracts/costly/Primes.t.sol", recipe.replace("testStoresTheResult", "testCostly")],
  ]);
  symlinkSync(join(root, "node_modules/hardhat"), join(project, "node_modules/hardhat"));

  const args = [join(root, "node_modules/.bin/hardhat"), "test", "solidity", "--config", "hardhat.config.js"];
  const running = promisify(execFile)(process.execPath, args, { cwd: project, signal: t.signal });
  const { stdout, stderr } = await running.catch((failed) => failed);

  const printed = stripVTControlCharacters(stdout + stderr);
  assert.match(printed, /1 passing[\s\S]*1 failing[\s\S]*testCostly[\s\S]*CallbackReverted/);
});
