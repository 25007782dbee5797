// The public functions of a release, or of this checkout.
import { createRequire } from "node:module";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { checkOutRelease, type Release } from "../../../../scripts/lib/releases.ts";
import { root } from "../../../../scripts/lib/workspace.ts";

export type Version = Release | "checkout";

/** A version's exports, with today's types. */
export type Code = typeof import("@quorate/core/internal") &
  typeof import("@quorate/sandbox") &
  Partial<Pick<typeof import("@quorate/runtimes/internal"), "findFallback">> &
  Pick<typeof import("@quorate/sdk/internal/steps"), "makePackage"> &
  Pick<typeof import("@quorate/sdk/internal/certificates"), "checkCertificate" | "hashRules"> &
  Pick<typeof import("@quorate/sdk/testing"), "mockJobMarket"> &
  Pick<typeof import("@quorate/sdk/node"), "connect" | "loadProgram"> &
  Pick<typeof import("@quorate/sdk/internal/jobs"), "runJob">;

const ENTRIES = ["core", "sandbox", "runtimes", "sdk/steps", "sdk/certificates", "sdk/testing", "sdk/node", "sdk/jobs"];

/** Calls a function once for each key. */
export function memoize<Args extends readonly unknown[], Value>(
  compute: (...args: Args) => Value,
  getKey: (...args: Args) => unknown = (...args) => args.join(),
): (...args: Args) => Value {
  const values = new Map<unknown, Value>();
  return (...args) => {
    const key = getKey(...args);
    if (!values.has(key)) values.set(key, compute(...args));
    return values.get(key) as Value;
  };
}

export const loadCode: (version: Version) => Promise<Code> = memoize(async (version) => {
  const folder = version === "checkout" ? root : checkOutRelease(version);
  const { resolve } = createRequire(join(folder, "packages/sdk/package.json"));
  const modules = ENTRIES.map((entry) => import(pathToFileURL(resolve(`@quorate/${entry}`)).href));
  return Object.assign({}, ...(await Promise.all(modules)));
});

/** Turns an error of the product into `refused` and its code. */
export async function orRefusal<T>(code: Code, attempt: () => T | Promise<T>): Promise<T | `refused ${string}`> {
  try {
    return await attempt();
  } catch (error) {
    if (!code.isQuorateError(error)) throw error;
    return `refused ${error.code}`;
  }
}
