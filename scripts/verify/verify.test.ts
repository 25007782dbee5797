// Each part must detect a planted fault.
import assert from "node:assert/strict";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { findGaps } from "../check-attacks.ts";
import { ATTACKS, type Attack, isAssertion, listAttacks } from "./attacks.ts";
import { readTable } from "./coverage.ts";
import { findMutants, plant } from "./mutants.ts";
import { judge } from "./mutation.ts";
import { findChangedTests, findUnlistedSurvivors, findValidKills, hashCode } from "./mutation-record.ts";
import { once, shortfalls } from "./part.ts";
import { compile } from "./solidity.ts";

/** One of each construct that is switched differently. The symbol in the comment is three bytes long. */
const BOX = `pragma solidity 0.8.37;
// ‖
contract Box {
  uint256 private constant STEP = 2;
  event Raised(address indexed by, uint256 to);
  mapping(address => uint256) public levels;
  function raise(uint256 times, uint256 limit) external {
    for (uint256 i; i < times; ++i) {
      if (levels[msg.sender] + STEP <= limit) levels[msg.sender] += STEP;
    }
    emit Raised(msg.sender, levels[msg.sender]);
  }
  function isHigh(address who) external view returns (bool) { return levels[who] > 3; }
  function half(uint256 value) public pure returns (uint256 result) { assembly { result := shr(1, value) } }
}`;
const TEST = `pragma solidity 0.8.37;
import {Box} from "./Box.sol";
interface Vm { function getCode(string calldata) external returns (bytes memory); }
contract BoxTest {
  function test_RaisesUpToTheLimit() public {
    bytes memory code = Vm(0x7109709ECfa91a80626fF3989D68f67F5b1DD12D).getCode("Box.sol:Box");
    Box box;
    assembly { box := create(0, add(code, 32), mload(code)) }
    box.raise(3, 4);
    require(box.levels(address(this)) == 4 && box.isHigh(address(this)) && box.half(9) == 4);
  }
}`;
const FILE = "contracts/Box.sol";
const CONTRACT = `${FILE}:Box`;
const SUITE = "contracts/Box.t.sol:BoxTest";

test("one compilation holds every mutant, and tests kill those that they cover", async () => {
  const sources = new Map(Object.entries({ [FILE]: BOX, "contracts/Box.t.sol": TEST }));
  const mutants = findMutants(sources, [FILE]);
  const built = compile([CONTRACT, SUITE], sources);
  const judged = await judge(new Map([...built, ...compile([CONTRACT], plant(sources, [FILE], mutants))]), mutants);
  const noticed = new Map(judged.map(({ scope, change, killer }) => [`${scope}: ${change}`, killer !== undefined]));
  const expected = {
    "Box.raise: levels[msg.sender] + STEP <= limit → true": true,
    "Box.raise: levels[msg.sender] += STEP → levels[msg.sender] -= STEP": true,
    "Box.raise: emit Raised(msg.sender, levels[msg.sender]) → nothing": false,
    "Box.isHigh: levels[who] > 3 → levels[who] <= 3": true,
    "Box.isHigh: levels[who] > 3 → levels[who] >= 3": false,
    "Box.half: shr(1, value) → shl(1, value)": true,
    "Box.half: result := shr(1, value) → nothing": true,
  };
  assert.deepEqual(Object.fromEntries(Object.keys(expected).map((name) => [name, noticed.get(name)])), expected);
  assert.equal(mutants.find(({ scope }) => scope === "Box.isHigh")?.line, 13);

  const broken = compile([CONTRACT], new Map([[FILE, BOX.replace("> 3", "> 4")]]));
  await assert.rejects(
    judge(new Map([...built, ...broken]), []),
    /without any mutant contracts\/Box\.t\.sol:BoxTest test_/,
  );
});

test("a kill on record stands until the markets, its test, or anything that the test uses changes", (t) => {
  const folder = mkdtempSync(join(tmpdir(), "quorate-kills-"));
  t.after(() => rmSync(folder, { recursive: true }));
  mkdirSync(join(folder, "contracts"));
  const write = (name: string, text: string): void => writeFileSync(join(folder, "contracts", name), text);
  const sources = {
    "A.t.sol": 'import {Base} from "./Base.sol";\ncontract A { string url = "https://1"; }',
    "Base.sol": 'contract Base { uint256 n = 1; bytes code = vm.getCode("Token.sol:Token"); }',
    "Token.sol": "contract Token { uint256 supply = 1; }",
  };
  for (const [name, text] of Object.entries({ ...sources, "B.t.sol": "contract B {}" })) write(name, text);
  const [a, b] = ["contracts/A.t.sol", "contracts/B.t.sol"];
  const record = {
    code: "markets",
    tests: { [a]: hashCode([a], folder), [b]: hashCode([b], folder) },
    killers: { first: `${a}:A test_A`, second: `${b}:B test_B`, survivor: null },
  };
  const listKills = (code = "markets") => [...findValidKills(record, code, folder).keys()];

  for (const [name, text] of Object.entries(sources)) {
    write(name, text.replace("1", "2"));
    assert.deepEqual([findChangedTests(record, folder), listKills()], [[a], ["second"]], name);
    write(name, `// It's only a comment.\n${text.replace("{ ", "{\n  ")}\n`);
    assert.deepEqual([findChangedTests(record, folder), listKills()], [[], ["first", "second"]], name);
  }
  assert.deepEqual(listKills("other markets"), []);

  rmSync(join(folder, b));
  assert.deepEqual([findChangedTests(record, folder), listKills()], [[b], ["first"]]);
});

test("a recorded survivor is reported until the page lists it", () => {
  const killers = { "A.f: a → b": null, "A.f: a → b (2)": null, "A.g: c → d": null, "A.h: e → f": "A.t.sol:T test_H" };
  const record = { code: "", tests: {}, killers };

  assert.deepEqual(findUnlistedSurvivors(record, "- `A.f: a → b`"), ["A.g: c → d"]);
  assert.deepEqual(findUnlistedSurvivors(record, "- `A.f: a → b`\n- `A.g: c → d`"), []);
});

test("attacks are parsed from their tests' doc comments, and gaps are reported", (t) => {
  const folder = mkdtempSync(join(tmpdir(), "quorate-attacks-"));
  t.after(() => rmSync(folder, { recursive: true }));
  mkdirSync(join(folder, ATTACKS), { recursive: true });
  const write = (text: string): void => writeFileSync(join(folder, ATTACKS, "Votes.t.sol"), text);
  write("    /// Attack: Copies.\n    /// Market: Refuses.\n    function test_attack_Copy() public {}\n");
  const [copy] = listAttacks(folder) as [Attack];
  assert.deepEqual(copy, { name: "Copy", theme: "Votes", attack: "Copies.", defence: "Refuses." });
  write("    /// Attack: Copies.\n    function test_attack_Copy() public {}\n");
  assert.throws(() => listAttacks(folder), /test_attack_Copy has no line "\/\/\/ Market: …"/);

  const findings = findGaps([copy, copy], new Map([["Stray", { about: "", diff: "other" }]])).join("\n");
  assert.match(findings, /two attacks are called Copy\n.*: there is no .*Copy\.patch\n/);
  assert.match(findings, /does not name .*Stray\.patch\n.*no sentence before the diff/);
});

test("a test that fails for a reason other than its assertion doesn't count", () => {
  for (const reason of ["not paid", 'NotEqual("paid", 1, 2)', "next call did not revert"])
    assert.ok(isAssertion(reason));
  for (const reason of ["panic: underflow", "SeatNotLate(1)", "EvmError: Revert", "setUp"])
    assert.ok(!isAssertion(reason));
});

test("coverage is read from the table", () => {
  const table = `║ contracts/base/Datasets.sol  │ 100.00 │ 100.00      │ -               ║
║ contracts/types/JobState.sol │ 98.67  │ 97.14       │ 264             ║`;
  assert.deepEqual(readTable(table), [
    { file: "contracts/base/Datasets.sol", percents: [100, 100] },
    { file: "contracts/types/JobState.sol", percents: [98.67, 97.14] },
  ]);
});

test("a passed piece reruns when a source is changed, added, removed or rebuilt, and a failed one always does", async (t) => {
  const root = mkdtempSync(join(tmpdir(), "quorate-kept-"));
  t.after(() => rmSync(root, { recursive: true }));
  mkdirSync(join(root, "tests"));
  const write = (name: string, text: string): void => writeFileSync(join(root, "tests", name), text);
  let runs = 0;
  const run = async (failed = 0): Promise<number> => {
    await once(
      { name: "a", sources: ["tests"], run: () => ({ failed, runs: ++runs }) },
      { root, kept: join(root, "kept") },
    );
    return runs;
  };
  write("A.sol", "a");
  assert.deepEqual([await run(), await run()], [1, 1]);
  write("A.sol", "b");
  assert.deepEqual([await run(1), await run(), await run()], [2, 3, 3]);
  write("B.sol", "");
  assert.equal(await run(), 4);
  rmSync(join(root, "tests", "A.sol"));
  assert.equal(await run(), 5);
  mkdirSync(join(root, "artifacts", "tests"), { recursive: true });
  writeFileSync(join(root, "artifacts", "tests", "B.json"), "{}");
  assert.deepEqual([await run(), await run()], [6, 6]);
});

test("figures below their minimum are reported", () => {
  assert.deepEqual(shortfalls({ proved: 12, failed: 0 }, { proved: 12 }), []);
  assert.deepEqual(shortfalls({ proved: 11, failed: 1 }, { proved: 12 }), ["1 failed", "11 proved, not 12"]);
});
