// The admitted accounts of the market that a relay's operator has launched or joined.
import type { Address } from "@quorate/core/internal";
import { SERVER_POLL_MS } from "@quorate/sdk/internal/directory";
import { type Context, reloadContext } from "../framework/context.ts";
import { followDirectory } from "./follow.ts";
import { findMembers } from "./store.ts";

export type MemberWatch = {
  getMembers(): readonly Address[];
  /** Keeps up with the market until the command is stopped. */
  follow(onTick?: () => Promise<void>): Promise<void>;
};

/** Undefined if the selected network was added by hand. */
export function watchMembers(typed: Context): MemberWatch | undefined {
  // The default network may change while the relay runs.
  const context = reloadContext(typed, { network: typed.network().name });
  let members = findMembers(context);
  if (members === undefined) return undefined;

  return {
    getMembers: () => members ?? [],
    follow(onTick) {
      const update = async (): Promise<void> => {
        members = findMembers(context);
        await onTick?.();
      };
      return followDirectory(context, update, SERVER_POLL_MS);
    },
  };
}
