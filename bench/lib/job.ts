// The program that chaos runs and benchmarks pay for.
import type { Package } from "@quorate/core";
import { newestEngine } from "@quorate/sandbox/internal";

/** Computes a sum in as many steps as its argument says. */
const source = `export default ({ args }) => {
  let sum = 0;
  for (let number = 1; number <= Number(args[0]); number += 1) sum = (sum * 31 + number) % 1000003;
  return { sum };
};`;

/** The program as a package, for single steps. */
export const sumPackage: Package = {
  manifest: {
    version: 1,
    engine: newestEngine("quickjs"),
    program: "sum.js",
    args: [],
    env: {},
    limits: { fuel: 100_000_000, memoryBytes: 33_554_432, outputBytes: 4_096, wallTimeMs: 20_000 },
  },
  files: new Map([["sum.js", new TextEncoder().encode(source)]]),
};

/** The program as a connection takes it. */
export const sumProgram = { program: "sum.js", files: { "sum.js": source } } as const;

/** Computes the result of {@link sumPackage} independently. */
export function computeExpected(count: number): string {
  const sum = Array.from({ length: count }, (_, index) => BigInt(index + 1)).reduce(
    (total, number) => (total * 31n + number) % 1_000_003n,
    0n,
  );
  return JSON.stringify({ sum: Number(sum) });
}
