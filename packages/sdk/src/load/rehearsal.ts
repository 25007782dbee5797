import type { Package } from "@quorate/core";
import type { ProgramOption } from "@quorate/programs";

/** A draw's unpredictable seed, and its source. */
export type LaterNumber = Readonly<Record<NonNullable<ProgramOption["comesLater"]>, string>>;

/** What a dry run uses instead of a seed and its source. */
export const STAND_INS: LaterNumber = { number: "0".repeat(64), source: "a rehearsal, no draw" };

/** Returns the names of the settings that hold placeholders in a draw's dry run. */
export function laterSettingsOf({ manifest }: Package): readonly string[] {
  return manifest.args.flatMap((arg) => {
    const [name = "", ...value] = arg.split("=");
    return Object.values(STAND_INS).includes(value.join("=")) ? [name] : [];
  });
}

/** Replaces the placeholders in a draw's dry run with the real seed and its source. */
export function withNumber({ manifest, files }: Package, { number, source }: LaterNumber): Package {
  const args = manifest.args.map((arg) =>
    arg.replace(`=${STAND_INS.number}`, `=${number}`).replace(`=${STAND_INS.source}`, `=${source}`),
  );
  return { manifest: { ...manifest, args }, files };
}
