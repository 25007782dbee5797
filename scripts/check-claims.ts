// Checks that test/contracts/README.md lists exactly the invariants and fuzz properties that exist.
import { globSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { jobMarketAbi, queryMarketAbi } from "@quorate/abi";
import { checkMain, compareNames } from "./lib/check.ts";
import { root } from "./lib/workspace.ts";
import { numberedInvariants } from "./verify/invariants.ts";

const README = "test/contracts/README.md";

/**
 * Compares lines like ``12. `Name`: what holds`` with the suites' invariants, all of which `invariant_All` must check.
 */
export function compareInvariants(readme: string, suites: readonly string[]): readonly string[] {
  const promised = Array.from(readme.matchAll(/^(\d+)\. `(\w+)`: \S/gm), ([, number, name]) => `${number} ${name}`);
  const found: string[] = [];
  const findings: string[] = [];
  for (const source of suites) {
    const all = /\bfunction invariant_All\(\)[^{]*\{([\s\S]*?)\n {4}\}/.exec(source)?.[1] ?? "";
    for (const [number, name] of numberedInvariants(source)) {
      found.push(`${number} ${name}`);
      if (!all.includes(`invariant_${number}_${name}();`)) findings.push(`invariant_All leaves out ${number}`);
    }
  }
  const numbers = found.map((each) => Number.parseInt(each, 10)).sort((a, b) => a - b);
  if (numbers.some((number, index) => number !== index + 1))
    findings.push(`invariants are not numbered one by one: ${numbers}`);
  return [...findings, ...compareNames(README, promised, found)];
}

/**
 * Compares rows like ``| `function` | `Market` | `testFuzz_A` |`` with a market's functions and the existing
 * properties.
 */
export function compareProperties(
  readme: string,
  market: string,
  functions: readonly string[],
  properties: readonly string[],
): readonly string[] {
  const rows = [...readme.matchAll(/^\| `(\w+)` \| ([^|]*) \| ([^|]*) \|$/gm)]
    .filter(([, , markets]) => markets?.includes(`\`${market}\``))
    .map(([, name = "", , tests]) => ({ name, tests: tests?.match(/testFuzz_\w+/g) ?? [] }));
  const covered = rows.filter(({ tests }) => tests.length > 0).map(({ name }) => `${market}.${name}`);
  const missing = rows.flatMap(({ tests }) => tests).filter((test) => !properties.includes(test));
  const external = functions.map((name) => `${market}.${name}`);
  return [...compareNames(`${README}, fuzz properties`, covered, external), ...compareNames(README, missing, [])];
}

function checkClaims(): readonly string[] {
  const readme = readFileSync(join(root, README), "utf8");
  const files = globSync("test/contracts/**/*.t.sol", { cwd: root });
  const texts = new Map(files.map((file) => [file, readFileSync(join(root, file), "utf8")]));
  const suites = files.filter((file) => file.endsWith("Invariants.t.sol")).map((file) => texts.get(file) ?? "");
  const properties = [...texts.values()].flatMap((text) => text.match(/(?<=\bfunction\s+)testFuzz_\w+/g) ?? []);
  return [
    ...compareInvariants(readme, suites),
    ...properties.filter((test) => !readme.includes(`\`${test}\``)).map((test) => `${README} does not list ${test}`),
    ...Object.entries({ JobMarket: jobMarketAbi, QueryMarket: queryMarketAbi }).flatMap(([market, abi]) => {
      const functions = abi.flatMap((item) => (item.type === "function" ? [item.name] : []));
      return compareProperties(readme, market, [...new Set(functions)], properties);
    }),
  ];
}

await checkMain(import.meta.url, "Compares test/contracts/README.md with invariants and fuzz tests.", checkClaims);
