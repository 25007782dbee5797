// What the commands print about a link. Its texts are the organizer's, so each stays on its line.

import { oneLine } from "@quorate/core/internal";
import { getSettingName } from "@quorate/programs/internal";
import { type LinkAnnouncement, listAnnouncedSettings, listTableRules } from "@quorate/sdk/internal/links";

/** The rules as lines of text. */
export function describeRules(announcement: LinkAnnouncement): readonly string[] {
  const { name, program, requester, chainId } = announcement;
  const settings = listAnnouncedSettings(announcement)
    .filter(({ value }) => value !== "")
    .map(({ name, value, isDefault }) => `${getSettingName(program, name)}: ${value}${isDefault ? " (default)" : ""}`);

  return [
    `Name: ${JSON.stringify(name)}`,
    `Organizer: ${requester} on chain ${chainId}`,
    `Program: ${program.title} ${program.version}`,
    ...settings.map((line) => `  ${line}`),
    ...listTableRules(announcement).map(({ label, text }) => `${label}: ${text}`),
  ].map(oneLine);
}

/** The rules for `--json`. */
export function toRulesJson({ program, ...rules }: LinkAnnouncement): object {
  return { ...rules, program: `${program.name}@${program.version}` };
}

/** @param keptUntil Unix seconds. */
export function describeKeptUntil(keptUntil: number | undefined): string {
  if (keptUntil === undefined) return "No server says that it has all of this link. Keep its file.";
  return `The servers keep it until ${new Date(keptUntil * 1_000).toISOString().slice(0, 10)}.`;
}
