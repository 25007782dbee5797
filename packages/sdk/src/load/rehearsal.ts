import type { Package } from "@quorate/core";
import type { ProgramOption } from "@quorate/programs";

/** A number that nobody could know before, and where it comes from. */
export type LaterNumber = Readonly<Record<NonNullable<ProgramOption["comesLater"]>, string>>;

/** What a rehearsal has instead. */
export const STAND_INS: LaterNumber = { number: "0".repeat(64), source: "a rehearsal, no draw" };

/**
 * Names of the settings that a rehearsal has stand-ins for.
 *
 * @param pkg - A rehearsal.
 */
export function laterSettingsOf({ manifest }: Package): readonly string[] {
  return manifest.args.flatMap((arg) => {
    const [name = "", ...value] = arg.split("=");
    return Object.values(STAND_INS).includes(value.join("=")) ? [name] : [];
  });
}

/**
 * Puts the number of a draw in place of its stand-in.
 *
 * @param pkg - A rehearsal.
 * @param later - The number, and where it comes from.
 */
export function withNumber({ manifest, files }: Package, { number, source }: LaterNumber): Package {
  const args = manifest.args.map((arg) =>
    arg.replace(`=${STAND_INS.number}`, `=${number}`).replace(`=${STAND_INS.source}`, `=${source}`),
  );
  return { manifest: { ...manifest, args }, files };
}
