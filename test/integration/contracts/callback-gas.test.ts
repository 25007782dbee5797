// The consumer template's own test, on callbacks that only fit their gas if they share the order's transaction.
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
import { getForge } from "../../e2e/support/foundry.ts";

const read = (file: string): string => readFileSync(join(root, "examples/consumer", file), "utf8");

/** The contract and its test, with slots that the order creates and the callback changes, for 5,000 gas each. */
function withSlots(count: number): [string, string][] {
  const fill = (value: number): string => `for (uint256 i; i < ${count}; ++i) slots[i] = ${value}; $&`;
  const contract = read("contracts/Primes.sol")
    .replace("constructor(", `uint256[${count}] slots; $&`)
    .replace("orderId = order(", fill(1))
    .replace("countOf[orderId] =", fill(2));
  const tests = read("test/Primes.t.sol")
    .replace("/Primes.sol", `/Primes${count}.sol`)
    .replace(/test_Stores\w+/, `test_Slots${count}`);

  return [
    [`contracts/Primes${count}.sol`, contract],
    [`test/Primes${count}.t.sol`, tests],
  ];
}

/** The same for a job's callback. */
const SETTLEMENT = `// SPDX-License-Identifier: MIT
pragma solidity ^0.8.24;
import "quorate/contracts/testing/MockJobMarket.sol";
contract Scores is IJobCallback {
    uint256[120] slots;
    function fill() public { for (uint256 i; i < 120; ++i) ++slots[i]; }
    function onJobSettled(bytes32, JobStatus, uint8, bytes27) external { fill(); }
}
contract Reader is IJobCallback {
    uint256[235] slots;
    function onJobSettled(bytes32, JobStatus, uint8, bytes27) external view {
        for (uint256 i; i < 235; ++i) assert(slots[i] == 0);
    }
}
contract ScoresTest {
    function test_Gas499() public { new MockJobMarket().callBack(0, new Reader(), 499_000); }
    function test_Gas550() public { new MockJobMarket().callBack(0, new Reader(), 550_000); }
    function test_Gas500() public { settle(500_000); }
    function test_Gas700() public { settle(700_000); }
    function settle(uint32 limit) private {
        Scores scores = new Scores();
        scores.fill();
        new MockJobMarket().callBack(0, scores, limit);
    }
}`;

for (const tool of ["Hardhat", "Foundry"]) {
  test(`${tool} fails a callback that needs too much gas`, async (t) => {
    const cwd = mkdtempSync(join(tmpdir(), "quorate-callback-gas-"));
    t.after(() => rmSync(cwd, { recursive: true, force: true }));

    writeFiles(join(cwd, "node_modules/quorate/contracts"), [...collectInterfaces()]);
    writeFiles(cwd, [
      ["package.json", read("package.json")],
      ["node_modules/quorate/package.json", '{"name":"quorate","version":"0.0.0"}'],
      ["test/Scores.t.sol", SETTLEMENT],
      ...[85, 94, 96].flatMap(withSlots),
    ]);
    for (const name of ["hardhat", "solc"])
      symlinkSync(join(root, "node_modules", name), join(cwd, "node_modules", name));

    const forge = getForge();
    const hardhat = [join(root, "node_modules/.bin/hardhat"), "test", "solidity", "--config", "hardhat.config.ts"];
    const [program, args] = tool === "Hardhat" ? [process.execPath, hardhat] : [forge.path, ["test"]];
    const config = tool === "Hardhat" ? "hardhat.config.ts" : "foundry.toml";

    async function expectPassing(settings: string, expected: readonly string[]): Promise<void> {
      writeFiles(cwd, [[config, settings]]);
      const options = { cwd, env: { ...process.env, ...forge.env }, signal: t.signal };
      const { stdout, stderr } = await promisify(execFile)(program, args, options).catch((failed) => failed);

      const printed = stripVTControlCharacters(stdout + stderr);
      assert.deepEqual(printed.match(/(?<=(✔|\[PASS\]) test_)(Slots|Gas)\d+/g)?.sort(), expected, printed);
      assert.match(printed, /CallbackReverted/);
    }

    await expectPassing(read(config), ["Gas550", "Gas700", "Slots85"]);
    // Without isolation, the mocks have only a lower bound, and that of 94 slots just fits.
    await expectPassing(read(config).replace(/(isolate\W+)true/, "$1false"), [
      "Gas550",
      "Gas700",
      "Slots85",
      "Slots94",
    ]);
  });
}
