import { readAnnouncement, writeAnnouncement } from "@quorate/sdk/internal";
import type { ReactNode } from "react";
import { useSession } from "../../../connection/index.ts";
import { Note } from "../../../ui/index.ts";
import type { RequestDraft } from "../draft.ts";
import type { ShownMapping } from "../table/sheet.ts";
import type { Ready } from "../use-ready.ts";

/** A stored form may have been announced as text, which readers will paste. */
export function CopiedAnnouncement({
  draft: { announced, drawName = "" },
  ready: { program, settings },
  shown,
}: {
  readonly draft: RequestDraft;
  readonly ready: Ready;
  readonly shown: ShownMapping | undefined;
}): ReactNode {
  const { account, network } = useSession();
  const copied = readAnnouncement(announced ?? "");
  if (typeof copied === "string" || (copied.isDraw && account === undefined)) return undefined;

  const draw = copied.isDraw && account && { chainId: network.chainId, requester: account.address, name: drawName };
  try {
    if (writeAnnouncement({ program, settings, draw: draw || undefined, ...shown?.announced }) === announced) return;
  } catch {
    // The name is no longer valid, so it has changed.
  }

  return (
    <Note tone="warn">
      <p>
        The rules have changed since you copied them. If you published that text, undo the change, or readers can't
        verify the result.
      </p>
    </Note>
  );
}
