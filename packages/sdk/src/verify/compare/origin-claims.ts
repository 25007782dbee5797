// What a job says about its data's origin, before any of it is fetched.
import type { Package } from "@quorate/core";
import {
  decodeOrigins,
  getFileName,
  matchesRecipe,
  type Origin,
  type OriginRecipe,
} from "../../chain/origins/recipe.ts";
import type { IdentifiedProgram } from "../../programs/identify/identify-program.ts";
import { knownInterpreters } from "../../programs/identify/interpreters.ts";
import type { Caveat, OriginProblem } from "../findings.ts";
import type { ShownJob } from "../parse/parse-job.ts";

/** Why a job's data isn't shown to have its origin. `unknown` says nothing against the job. */
export type UncheckedOrigins = { readonly state: "refused" | "unknown"; readonly problem: OriginProblem };

/** Origins that meet the reader's requirement, if the chain confirms them. */
export type OriginClaims = {
  readonly state: "claimed";
  readonly origins: readonly Origin[];
  /** The data files without an origin. */
  readonly otherFiles: readonly string[];
  /** What stays the requester's choice. */
  readonly choices: readonly Caveat[];
};

/** Compares a job's recipes, which are untrusted, with the required ones. */
export function compareOriginClaims(
  { pkg, program, isWhole }: Pick<ShownJob, "pkg" | "program" | "isWhole">,
  required: readonly OriginRecipe[] | undefined,
): OriginClaims | UncheckedOrigins {
  if (pkg === undefined) return { state: "refused", problem: { code: "hidden" } };

  const origins = decodeOrigins(pkg.manifest);
  if (origins === "malformed") return { state: "refused", problem: { code: "malformed" } };
  if (origins === "newer") return { state: "unknown", problem: { code: "newer" } };
  if (origins.length === 0 && required === undefined) return { state: "unknown", problem: { code: "notFromChain" } };
  if (!isWhole) return { state: required === undefined ? "unknown" : "refused", problem: { code: "hidden" } };
  if (origins.some(({ file }) => !pkg.files.has(file))) return { state: "refused", problem: { code: "malformed" } };

  const otherFiles = listDataFiles(pkg, program).filter((name) => !origins.some(({ file }) => file === name));
  if (required !== undefined && (otherFiles.length > 0 || !meetsRequirement(origins, required)))
    return { state: "refused", problem: { code: "notRequired" } };

  const choices: Caveat[] = [];
  if (program.kind === "custom" && !required?.every(isPinned)) choices.push({ code: "openRecipe" });
  if (required !== undefined && mayBeSwapped(origins, required)) choices.push({ code: "openFiles" });
  return { state: "claimed", origins, otherFiles, choices };
}

/**
 * Custom code can read its recipes, and they seed its random numbers, so a requirement may leave nothing open. The
 * chain determines a block's hash and a result's key, and file names are among the job's rules.
 */
function isPinned(recipe: OriginRecipe): boolean {
  return recipe.kind === "job" || recipe.block !== undefined;
}

/** Recipes without a file name can trade places, unless each file has its default name. */
function mayBeSwapped(origins: readonly Origin[], required: readonly OriginRecipe[]): boolean {
  const unnamed = required.filter(({ file }) => file === undefined);
  const withDefaults = required.map((recipe) => ({ ...recipe, file: getFileName(recipe) }));
  return unnamed.length > 1 && !meetsRequirement(origins, withDefaults);
}

/** Every file but the program and its interpreter, including shared ones that aren't shown. */
function listDataFiles({ manifest, files }: Package, program: IdentifiedProgram): readonly string[] {
  const { shared = {} } = manifest;
  const isInterpreter = (name: string): boolean =>
    Object.hasOwn(shared, name) && knownInterpreters.some((known) => known.files[name] === shared[name]?.cid);
  const own = "file" in program ? program.file : manifest.program;
  return [...new Set([...files.keys(), ...Object.keys(shared)])].filter((name) => name !== own && !isInterpreter(name));
}

/** Any further origin could be the one that the program really uses. */
function meetsRequirement(origins: readonly Origin[], required: readonly OriginRecipe[]): boolean {
  return (
    origins.length === required.length &&
    origins.every((origin) => required.some((recipe) => matchesRecipe(origin, recipe))) &&
    required.every((recipe) => origins.some((origin) => matchesRecipe(origin, recipe)))
  );
}
