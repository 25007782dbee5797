import { FatalError } from "@quorate/core";
import type { Context } from "../framework/context.ts";
import { findLinkSource } from "../job/link/link-source.ts";
import { safeWriteFile } from "../state/atomic-write.ts";
import { readRelaySettings, relaySettingsFile } from "./relay-settings.ts";

/** `quorate relay remove-link`: adds a link's hash to the relay's settings. Its key isn't saved. */
export async function removeLink({ home, output }: Context, link: string): Promise<void> {
  const hash = (await findLinkSource(link))?.hash;
  if (hash === undefined) throw new FatalError("LINK_INVALID", "This isn't an announcement's link. Paste all of it.");

  const file = relaySettingsFile(home);
  const settings = readRelaySettings(home, undefined);
  const removedLinks = [...new Set([settings.removedLinks ?? [], hash].flat())];
  safeWriteFile(file, `${JSON.stringify({ ...settings, removedLinks }, null, 2)}\n`);

  output.result({ hash, settings: file }, [
    `Added ${hash} to removedLinks in ${file}.`,
    "Restart the relay. It then deletes the link and its results, and refuses them from then on.",
  ]);
}
