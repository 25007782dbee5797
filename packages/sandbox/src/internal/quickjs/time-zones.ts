import { TIME_ZONES } from "../../generated/time-zones.ts";

let byName: ReadonlyMap<string, string> | undefined;

/** Returns a zone's line of the pinned rules, or an empty string. The host's own time zone data is never used. */
export function findTimeZone(name: string): string {
  byName ??= new Map(
    TIME_ZONES.split("\n").flatMap((line) => {
      const names = line.slice(0, line.indexOf(";")).toLowerCase().split(",");
      return names.map((alias) => [alias, line] as const);
    }),
  );
  // Other letters could change case differently with the host's Unicode version.
  return (/^[\w/+-]{1,64}$/.test(name) && byName.get(name.toLowerCase())) || "";
}
