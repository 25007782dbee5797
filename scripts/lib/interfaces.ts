// The Solidity sources that other projects import.
import { readdirSync, readFileSync } from "node:fs";
import { join, posix } from "node:path";
import { listFiles } from "./emit.ts";
import { root } from "./workspace.ts";

/** What the contracts are compiled with, and what other projects may use. */
const PRAGMA = { exact: "pragma solidity 0.8.37;", loose: "pragma solidity ^0.8.24;" } as const;

/** The interfaces, `more` and all that they import, by their paths in the package. `at` is the root of a checkout. */
function readInterfaces(at: string = root, more: readonly string[] = []): ReadonlyMap<string, string> {
  const sources = new Map<string, string>();
  const interfaces = readdirSync(join(at, "contracts", "interfaces")).filter((file) => file.endsWith(".sol"));
  // A set's iterator also visits what is added meanwhile.
  const wanted = new Set([...interfaces.map((file) => `interfaces/${file}`), ...more]);
  for (const file of wanted) {
    const text = readFileSync(join(at, "contracts", file), "utf8");
    for (const [, path = ""] of text.matchAll(/^(?:import|\})[^"]*"([^"]+)";/gm)) {
      if (!path.startsWith(".")) throw new Error(`contracts/${file} imports ${path}, which the package does not carry`);
      wanted.add(posix.join(posix.dirname(file), path));
    }
    sources.set(file, loosenPragma(text));
  }
  return sources;
}

/** Every source of the package: the interfaces, the base for consumers, the mocks and the examples. */
export function collectInterfaces(at: string = root): ReadonlyMap<string, string> {
  const read = (...path: readonly string[]): string => readFileSync(join(at, ...path), "utf8");
  const sources = new Map(readInterfaces(at, ["OrderConsumer.sol"]));
  for (const file of listFiles(join(at, "contracts/examples"))) {
    const example = read("contracts/examples", file);
    sources.set(`examples/${file}`, file.endsWith(".sol") ? loosenPragma(example) : example);
  }
  for (const file of listFiles(join(at, "test/contracts/harness")).filter((name) => name.startsWith("Mock"))) {
    const mock = read("test/contracts/harness", file).replaceAll('"../../../contracts/', '"../');
    sources.set(`testing/${file}`, loosenPragma(mock));
  }
  for (const file of listFiles(join(at, "packages/contracts/testing")))
    sources.set(`testing/${file}`, read("packages/contracts/testing", file));
  return sources;
}

/** Replaces the exact compiler version of a source with a range. */
export function loosenPragma(text: string): string {
  if (text.split(PRAGMA.exact).length !== 2) throw new Error(`a source has not the one line ${PRAGMA.exact}`);
  return text.replace(PRAGMA.exact, PRAGMA.loose);
}
