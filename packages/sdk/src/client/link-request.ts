import { extname } from "node:path";
import { extraFiles, getSettingName, type Program } from "@quorate/programs/internal";
import { MAX_LABEL } from "../common/schemas.ts";
import { getLinkDraw } from "../links/link-steps.ts";
import type { LinkChoice } from "../links/types.ts";
import type { LinkAnnouncement } from "../verify/parse/announcement.ts";
import type { JobRequest } from "./job-request.ts";

/** A link, its data, and what you're willing to pay. A setting or table option that differs from the link is refused. */
export type LinkRequest = LinkChoice &
  Omit<JobRequest, "program" | "project" | "args" | "env" | "runtime" | "id" | "draw">;

/** The members of a job's request that a link fixes. */
export type LinkedRules = Pick<JobRequest, "program" | "draw"> & {
  readonly settings: Readonly<Record<string, string>>;
  readonly table: Pick<LinkAnnouncement, "mapping" | "keepLines" | "skipLines">;
  readonly label: string;
};

/** Spells an announcement as a request does. */
export function getLinkedRules(announcement: LinkAnnouncement): LinkedRules {
  const { program, name, mapping, keepLines, skipLines } = announcement;
  const settings = Object.entries(announcement.settings).map(([key, value]) => [getSettingName(program, key), value]);

  return {
    program: `${program.name}@${program.version}`,
    settings: Object.fromEntries(settings),
    table: { mapping, keepLines, skipLines },
    label: name.slice(0, MAX_LABEL),
    draw: getLinkDraw(announcement),
  };
}

/** A job renames the file that a setting names, so a link has to expect that name. */
export function withJobFileNames(program: Program, settings: LinkedRules["settings"]): LinkedRules["settings"] {
  const names = extraFiles(program, settings).map(({ option, file }) => [option, option + (extname(file) || ".csv")]);
  return { ...settings, ...Object.fromEntries(names) };
}
