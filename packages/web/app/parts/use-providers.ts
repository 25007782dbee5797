import type { ProfileRecord } from "@quorate/wire/internal";
import { useProfiles } from "../connection/index.ts";
import { useChainTime } from "../market/index.ts";
import { isOnline } from "./online.ts";

/** The market's providers, as every page counts them: those that publish a profile. They're sorted by name. */
export function useProviders(): {
  readonly providers: readonly ProfileRecord[];
  readonly online: readonly ProfileRecord[];
  readonly isLoaded: boolean;
  readonly error: unknown;
} {
  const { profiles, isLoaded, error } = useProfiles();
  // A heartbeat can expire while nothing else changes.
  useChainTime("calm");
  const providers = [...profiles.values()].sort((a, b) => a.profile.body.name.localeCompare(b.profile.body.name));
  return { providers, online: providers.filter((record) => isOnline(record, Date.now() / 1000)), isLoaded, error };
}
