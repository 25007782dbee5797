import type { Manifest } from "@quorate/core/internal";

/** A job's recipes are in the environment variables with this prefix and a number. */
export const ORIGINS_PREFIX = "QUORATE_ORIGINS_";

const isOriginVariable = (name: string): boolean => /^QUORATE_ORIGINS_\d+$/.test(name);

/** Whether a job claims an origin for any of its files. */
export function hasOrigins({ env }: Pick<Manifest, "env">): boolean {
  return Object.keys(env).some(isOriginVariable);
}

/** Whether a program's result only means something if its data is a token's whole history. */
export function needsTokenHistory(program: { readonly kind: string; readonly name?: string }): boolean {
  return program.kind === "ready" && program.name === "holder-rewards";
}

/** The environment variables that could change a program. No engine or interpreter acts on those with recipes. */
export function listOwnVariables(manifest: Pick<Manifest, "env"> | undefined): readonly (readonly [string, string])[] {
  return Object.entries(manifest?.env ?? {}).filter(([name]) => !isOriginVariable(name));
}
