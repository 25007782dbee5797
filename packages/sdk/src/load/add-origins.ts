import { equalBytes, FatalError, type Package } from "@quorate/core/internal";
import { encodeOrigins, invalidOrigin } from "../chain/origins/recipe.ts";
import { hasOrigins } from "../chain/origins/variables.ts";
import type { FetchedOrigin } from "../jobs/origins/fetch-origins.ts";
import type { ProgramSource } from "./types.ts";

/**
 * Adds fetched files to a program's inputs, and their recipes to its environment.
 *
 * @throws FatalError `ORIGIN_INVALID`
 */
export function addOrigins(source: ProgramSource, fetched: readonly FetchedOrigin[]): ProgramSource {
  if (fetched.length === 0) return source;
  const { files = {}, env = {} } = source;
  if (hasOrigins({ env })) throw invalidOrigin("the environment already has recipes, so leave those variables out");
  const taken = fetched.find(({ origin }) => Object.hasOwn(files, origin.file));
  if (taken !== undefined)
    throw invalidOrigin(`the job already has a file ${taken.origin.file}, so choose another name`);
  return {
    ...source,
    files: { ...files, ...Object.fromEntries(fetched.map(({ origin, bytes }) => [origin.file, bytes])) },
    env: { ...env, ...encodeOrigins(fetched.map(({ origin }) => origin)) },
  };
}

/** Every checker would refuse a job whose file was converted after it was fetched. */
export function requireUnchanged({ files }: Package, fetched: readonly FetchedOrigin[]): void {
  for (const { origin, bytes } of fetched) {
    const packed = files.get(origin.file);
    if (packed === undefined || !equalBytes(packed, bytes)) throw changedOrigin(origin.file);
  }
}

/** An NFT's `Transfer` has a token's number where a token has the amount, and would add up just as well. */
export function requireAmounts(fetched: readonly FetchedOrigin[]): void {
  if (fetched.some(({ origin }) => origin.kind === "events" && /uint256 indexed value\b/i.test(origin.event)))
    throw invalidOrigin("an indexed value is the number of an NFT, and holder-rewards would take it for an amount");
}

export function changedOrigin(file: string): FatalError {
  return new FatalError(
    "ORIGIN_INVALID",
    `${file} has an origin, so it must reach the program unchanged. Leave out the options for reading tables. ` +
      "To rename a column, rename its parameter in the recipe.",
  );
}
