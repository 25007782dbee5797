// What a step of the test runner is.

export const TIERS = ["quick", "check", "core", "extended"] as const;

/**
 * `quick` is `npm test`, and `check` is `npm run check`. `.ci/run` adds `core` and one shard of `extended`.
 * `npm run test:full` runs all but `quick`.
 */
export type Tier = (typeof TIERS)[number];

/** A command that counts as one test, and passes when it exits with 0. */
export type Command = {
  readonly name: string;
  /** Run in the repository's root; `node` is the running Node. */
  readonly argv: readonly string[];
  /**
   * Path prefixes of all it reads, besides scripts/ and the root's settings. It's rerun only when one of them changes.
   */
  readonly inputs?: readonly string[] | undefined;
};

export type Work =
  | { readonly kind: "commands"; readonly commands: readonly Command[] }
  /** With isolation `none` the files share a process, and so their top-level hooks. */
  | { readonly kind: "node-test"; readonly files: readonly string[]; readonly isolation: "process" | "none" }
  /** Without `files`, all of them. */
  | { readonly kind: "solidity"; readonly files?: readonly string[] }
  | { readonly kind: "playwright"; readonly files: readonly string[]; readonly shard: string };

/** What the runner starts as a unit, and reports on one line. */
export type Step = {
  readonly name: string;
  readonly tier: Tier;
  /** Steps that must pass first. */
  readonly after?: readonly string[];
  /** Name prefixes of the steps that it never runs beside. */
  readonly conflicts?: readonly string[];
  /** Whether it may use the programs from Debian and conda-forge. */
  readonly usesSystemPackages?: boolean;
  /** Whether it also needs Firefox and WebKit. */
  readonly usesAllBrowsers?: boolean;
  /** Whether one of its tests is a long scenario, which gets a longer time limit. */
  readonly isLong?: boolean;
  readonly work: Work;
};

export const commands = (...list: readonly Command[]): Work => ({ kind: "commands", commands: list });

export function script(name: string, line: string, inputs?: readonly string[]): Command {
  return { name, argv: ["node", ...line.split(" ")], inputs };
}

export function tool(name: string, line: string, inputs?: readonly string[]): Command {
  return { name, argv: `node_modules/.bin/${line}`.split(" "), inputs };
}
