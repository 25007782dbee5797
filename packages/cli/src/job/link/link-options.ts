// Spells a link's rules as the flags of `job run` and `job preview`, for the command line's loader.
import { existsSync } from "node:fs";
import { FatalError } from "@quorate/core";
import { argumentsOf } from "@quorate/programs";
import { parseDrawName } from "@quorate/sdk/internal/draws";
import type { OpenedLink } from "@quorate/sdk/internal/links";
import { getLinkedRules } from "@quorate/sdk/internal/node";
import type { ProgramOptions } from "../../package/load-package.ts";
import type { DrawOptions } from "../request/draw.ts";
import { getPrivateMappingPath } from "./link-folder.ts";

/**
 * A typed setting or mapping stays, so that the SDK can say how it differs.
 *
 * @throws FatalError `LINK_RULES_DIFFER`, `USAGE_PROGRAM`
 */
export function toLinkFlags<Options extends ProgramOptions & DrawOptions>(
  home: string,
  { link, announcement }: OpenedLink,
  typed: Options,
): { readonly program: string; readonly options: Options } {
  if ((typed.data ?? typed.origin) === undefined)
    throw new FatalError("USAGE_PROGRAM", "A link has the rules, but no data. Add --data FILE.");
  if (typed.announce !== undefined && parseDrawName(typed.announce) !== announcement.name)
    throw new FatalError("LINK_RULES_DIFFER", "The link has another name. Leave out --announce.");
  if (typed.seedFrom === "block")
    throw new FatalError("LINK_RULES_DIFFER", "A link's draw is decided by a beacon. Leave out --seed-from.");

  const { program, settings, table, draw } = getLinkedRules(announcement);
  const privateMapping = getPrivateMappingPath(home, link);
  const options = {
    ...typed,
    set: [...argumentsOf(settings), ...(typed.set ?? [])],
    mapping: typed.mapping ?? (existsSync(privateMapping) ? privateMapping : table.mapping),
    keepLines: typed.keepLines ?? toFlags(table.keepLines),
    skipLines: typed.skipLines ?? toFlags(table.skipLines),
    isAnnounced: true,
    announcedMapping: table.mapping,
    ...(draw && { announce: draw.name, seedFrom: draw.seedFrom }),
  };
  return { program, options };
}

function toFlags(lines: readonly number[] = []): readonly string[] | undefined {
  return lines.length === 0 ? undefined : lines.map(String);
}
