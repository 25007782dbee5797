import type { ProfileRecord } from "@quorate/wire/internal";

/** Whether a provider's last heartbeat is still valid. `now` is this computer's Unix time in seconds, not the chain's. */
export function isOnline({ presence }: ProfileRecord, now: number): boolean {
  return presence !== undefined && now < presence.expiry;
}
