import type { Package } from "@quorate/core";
import type { ProgramOption } from "@quorate/programs/internal";

/** A draw's unpredictable seed, and its source. */
export type DrawnSeed = Readonly<Record<NonNullable<ProgramOption["comesLater"]>, string>>;

/** What a dry run uses instead of a seed and its source. */
export const PLACEHOLDERS: DrawnSeed = { number: "0".repeat(64), source: "a rehearsal, no draw" };

/** Returns the names of the settings that hold placeholders in a draw's dry run. */
export function getSeedSettings({ manifest }: Package): readonly string[] {
  return manifest.args.flatMap((arg) => {
    const [name = "", ...value] = arg.split("=");
    return Object.values(PLACEHOLDERS).includes(value.join("=")) ? [name] : [];
  });
}

/** Replaces the placeholders in a draw's dry run with the real seed and its source. */
export function withDrawnSeed({ manifest, files }: Package, { number, source }: DrawnSeed): Package {
  const args = manifest.args.map((arg) =>
    arg.replace(`=${PLACEHOLDERS.number}`, `=${number}`).replace(`=${PLACEHOLDERS.source}`, `=${source}`),
  );
  return { manifest: { ...manifest, args }, files };
}
