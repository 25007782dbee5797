// Turns a link into the program and options of `job run` and `job preview`.
import { existsSync } from "node:fs";
import { FatalError } from "@quorate/core";
import { getSettingName } from "@quorate/programs/internal";
import { parseDrawName } from "@quorate/sdk/internal/draws";
import { isDraw, type OpenedLink } from "@quorate/sdk/internal/links";
import type { ProgramOptions } from "../../package/load-package.ts";
import type { DrawOptions } from "../request/draw.ts";
import { getPrivateMappingPath } from "./link-notes.ts";

/**
 * Fills in what a link fixes. A typed setting or mapping stays, so that `planResult` can say how it differs.
 *
 * @throws FatalError `LINK_RULES_DIFFER`, `USAGE_PROGRAM`
 */
export function applyLink<Options extends ProgramOptions & DrawOptions>(
  home: string,
  { link, announcement }: OpenedLink,
  typed: Options,
): { readonly program: string; readonly options: Options } {
  const { program, name, settings, keepLines, skipLines } = announcement;
  if ((typed.data ?? typed.origin) === undefined)
    throw new FatalError("USAGE_PROGRAM", "A link has the rules, but no data. Add --data FILE.");
  if (typed.announce !== undefined && parseDrawName(typed.announce) !== name)
    throw new FatalError("LINK_RULES_DIFFER", "The link has another name. Leave out --announce.");
  if (typed.seedFrom === "block")
    throw new FatalError("LINK_RULES_DIFFER", "A link's draw is decided by a beacon. Leave out --seed-from.");

  const announced = Object.entries(settings).map(([setting, value]) => `${getSettingName(program, setting)}=${value}`);
  const privateMapping = getPrivateMappingPath(home, link);
  const options = {
    ...typed,
    set: [...announced, ...(typed.set ?? [])],
    mapping: typed.mapping ?? (existsSync(privateMapping) ? privateMapping : announcement.mapping),
    keepLines: typed.keepLines ?? toFlags(keepLines),
    skipLines: typed.skipLines ?? toFlags(skipLines),
    isAnnounced: true,
    // Without a beacon, a draw would fall back to a block, and use up the name with a result that the link refuses.
    ...(isDraw(program) && { announce: name, seedFrom: "beacon" }),
  };
  return { program: `${program.name}@${program.version}`, options };
}

function toFlags(lines: readonly number[] = []): readonly string[] | undefined {
  return lines.length === 0 ? undefined : lines.map(String);
}
