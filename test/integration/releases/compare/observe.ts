// Gives a call to the code of a release, or of this checkout.
import { existsSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import type { Package } from "@quorate/core";
import type { JobClient } from "@quorate/sdk/jobs";
import type { LoadOptions, ProgramSource } from "@quorate/sdk/node";
import { shortHash } from "./call.ts";

/** What a version makes of a call. */
export type Outcome = {
  /** `ok` and the output or its hash, `failed` and the cause, or `refused` and the error code. */
  readonly result: string;
  readonly rules?: string | undefined;
  /** What its run is stored under, with and without an `id`. */
  readonly run?: readonly string[] | undefined;
};

/** One version's code. */
export type Version = {
  /** With `isEndless`, it loads the program but doesn't run it. */
  observe(source: ProgramSource, options?: { readonly isEndless: boolean }): Promise<Outcome>;
  /** Whether the call continues a run that was stored as {@link Outcome.run}. */
  findsRun(source: ProgramSource, run: readonly string[]): Promise<boolean>;
};

type Modules = typeof import("@quorate/core") &
  typeof import("@quorate/sandbox") &
  typeof import("@quorate/sdk/node") &
  typeof import("../../../../packages/sdk/src/rules/hash-rules.ts") &
  typeof import("../../../../packages/sdk/src/jobs/engine/identity.ts") &
  typeof import("../../../../packages/sdk/src/jobs/pricing/prices.ts") & {
    /** Since 0.5.0. */
    loadReleasedPackages?(source: ProgramSource, options: LoadOptions): Promise<readonly Package[]>;
  };

const MODULES = [
  "core/src/index.ts",
  "sandbox/src/index.ts",
  "sdk/src/node.ts",
  "sdk/src/rules/hash-rules.ts",
  "sdk/src/jobs/engine/identity.ts",
  "sdk/src/jobs/pricing/prices.ts",
  "sdk/src/legacy/released-packages.ts",
];

/** What `runJob` passes to the loader. */
const LOAD_OPTIONS: LoadOptions = { rehearse: true };

/** Some tests' scripts never end. With the default fuel, each would run for a minute. */
const MAX_FUEL = 10_000_000_000;

/** The result of a program that runs out of that fuel, or of this process's stack. */
export const UNFINISHED = "unfinished";

/** A shorter output is kept as it is, so that a difference can be read. */
const MAX_PLAIN_OUTPUT = 10;

const ADDRESS = `0x${"1".repeat(40)}` as const;
const CLIENT = { client: { chainId: 1, market: ADDRESS }, contract: { address: ADDRESS } } as unknown as JobClient;

/** Loads the version whose sources are in a folder. */
export async function loadVersion(folder: string): Promise<Version> {
  const paths = MODULES.map((path) => join(folder, "packages", path)).filter(existsSync);
  const code: Modules = Object.assign(
    {},
    ...(await Promise.all(paths.map((path) => import(pathToFileURL(path).href)))),
  );
  const terms = code.resolveRunTerms({ options: { token: ADDRESS, priceCeiling: 1_000_000n } }).options;
  const results = new Map<string, string>();

  const orRefusal = async <T>(attempt: () => T | Promise<T>): Promise<T | string> => {
    try {
      return await attempt();
    } catch (error) {
      if (!code.isQuorateError(error)) throw error;
      return `refused ${error.code}`;
    }
  };

  const identify = (pkg: Package): readonly (readonly string[])[] => {
    const { fingerprints, keyPrefixes } = code.identifyJob(CLIENT, pkg, terms, {});
    return [fingerprints.map(shortHash), keyPrefixes.map(shortHash)];
  };

  const run = async ({ manifest, files }: Package): Promise<string> => {
    const limits = { ...manifest.limits, fuel: Math.min(manifest.limits.fuel, MAX_FUEL) };
    const result = await code.runPackage({ manifest: { ...manifest, limits }, files });
    if (result.kind === "report") return UNFINISHED;
    if (result.kind === "failed")
      return result.cause === code.FailureCause.FuelExhausted ? UNFINISHED : `failed ${result.cause}`;

    const { output } = result;
    return `ok ${output.length < MAX_PLAIN_OUTPUT ? Buffer.from(output).toString("latin1") : shortHash(output)}`;
  };

  const observe = async (source: ProgramSource, isEndless = false): Promise<Outcome> => {
    const pkg = await code.loadProgram(source, LOAD_OPTIONS);
    const key = shortHash(code.encodePackage(pkg));
    const result = isEndless ? UNFINISHED : (results.get(key) ?? (await run(pkg)));
    results.set(key, result);

    const rules = await orRefusal(() => shortHash(code.hashRules(pkg).hash));
    return { result, rules, run: identify(pkg).map(([stored = ""]) => stored) };
  };

  return {
    async observe(source, options) {
      const outcome = await orRefusal(() => observe(source, options?.isEndless));
      return typeof outcome === "string" ? { result: outcome } : outcome;
    },

    async findsRun(source, stored) {
      const isMatch = (pkg: Package): boolean => stored.every((hash) => identify(pkg).flat().includes(hash));
      const own = await orRefusal(() => code.loadProgram(source, LOAD_OPTIONS));
      if (typeof own !== "string" && isMatch(own)) return true;

      return (await code.loadReleasedPackages?.(source, LOAD_OPTIONS))?.some(isMatch) === true;
    },
  };
}
