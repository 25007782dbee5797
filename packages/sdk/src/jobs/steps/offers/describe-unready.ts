import type { KnownProvider } from "./list-providers.ts";

const CAUSES: ReadonlyMap<string, string> = new Map([
  ["gas", "is out of gas"],
  ["bond", "has no deposit for bonds"],
  ["authorization", "has to authorize its agent again"],
  ["chain", "can't follow the chain"],
  ["relays", "has used up its quota at the relays"],
  ["sandbox", "can't run programs"],
  ["policy", "knows no other provider to work with"],
  ["leaving", "is leaving the market"],
]);

const MAX_NAMED = 5;

/** Says why each provider that isn't online can't take a job, in a sentence. Undefined if all are online. */
export function describeUnready(providers: readonly KnownProvider[]): string | undefined {
  const absent = providers.filter(({ isOnline }) => !isOnline);
  if (absent.length === 0) return undefined;

  // Anyone can publish any name or cause, so neither is quoted.
  const causes = absent.slice(0, MAX_NAMED).map(({ profile, notReady }) => {
    const cause = notReady === undefined ? "is offline" : (CAUSES.get(notReady) ?? "isn't ready");
    return `${profile.provider} ${cause}`;
  });
  const more = absent.length > MAX_NAMED ? `, and ${absent.length - MAX_NAMED} more are unavailable` : "";
  return `${causes.join(", ")}${more}.`;
}
