import type { ProfileRecord } from "@quorate/wire/internal";
import type { ReactNode } from "react";
import { useChainTime } from "../../market/index.ts";
import { Age } from "../../parts/job-table.tsx";
import { isOnline } from "../../parts/online.ts";
import { Badge } from "../../ui/index.ts";

/** Online, last seen, or nothing known. */
export function OnlineState({ profile }: { readonly profile: ProfileRecord | undefined }): ReactNode {
  // A heartbeat can expire while nothing else changes.
  useChainTime("calm");
  if (profile === undefined) return <Badge>No profile</Badge>;
  if (isOnline(profile, Date.now() / 1000)) return <Badge tone="good">Online</Badge>;
  if (profile.presence === undefined) return <Badge>Not seen</Badge>;
  return (
    <span className="small">
      <Badge tone="warn">Offline</Badge> seen <Age at={profile.presence.createdAt} />
    </span>
  );
}
