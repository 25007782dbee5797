// What a link announces: who runs which ready program, under which name and rules.
import { FatalError, isQuorateError, type MarketDomain } from "@quorate/core";
import { type Program, programOfHash, settingsProblem, takesCandidates } from "@quorate/programs";
import type { TableMapping } from "@quorate/tables/internal";
import { type Address, getAddress } from "viem";
import * as z from "zod";
import { isDrawName, parseDrawName } from "../../chain/draws/draw-name.ts";
import { addressSchema } from "../../common/schemas.ts";
import type { Announcement } from "../../programs/rules/announcement.ts";
import { parseTableMapping, sortBallotRules } from "../../programs/tables/record.ts";
import { toChoices } from "../../programs/tables/write-record.ts";

/** Everything that a link fixes. */
export type LinkAnnouncement = MarketDomain &
  Omit<Announcement, "draw"> & {
    /** The organizer's account. No other account's job follows the link. */
    readonly requester: Address;
    readonly name: string;
  };

const TYPE = "quorate-announcement";

const lines = z.array(z.int().positive()).readonly().optional();
const announcementSchema = z.strictObject({
  type: z.literal(TYPE),
  version: z.literal(1),
  chainId: z.int().min(1),
  market: addressSchema,
  requester: addressSchema,
  name: z.string().refine(isDrawName),
  program: z.string(),
  settings: z.record(
    z.string(),
    z.string().refine((value) => value.isWellFormed() && !value.includes("\n")),
  ),
  mapping: z.unknown().optional(),
  keepLines: lines,
  skipLines: lines,
});

/** Whether a beacon's seed decides a program's result. */
export function isDraw({ options }: Program): boolean {
  return options.some(({ comesLater }) => comesLater !== undefined);
}

/**
 * Checks what an organizer wants to announce, and leaves out the private filters.
 *
 * @throws FatalError `USAGE_PROGRAM`, `DRAW_NAME_INVALID`
 */
export function encodeAnnouncement(announcement: LinkAnnouncement): unknown {
  const { chainId, market, requester, name, program, mapping, keepLines, skipLines } = announcement;
  const settings = Object.fromEntries(Object.entries(announcement.settings).filter(([, value]) => value.trim() !== ""));

  const problem = findProblem(program, settings) ?? findUnstatedFilter(mapping);
  if (problem !== undefined) throw new FatalError("USAGE_PROGRAM", `${problem} Nothing was announced.`);

  const rules = { settings, mapping: mapping && toPublicMapping(mapping), keepLines, skipLines };
  const organizer = { chainId, market, requester, name: parseDrawName(name) };
  return { type: TYPE, version: 1, ...organizer, program: program.sha256, ...rules };
}

/**
 * Parses an untrusted announcement.
 *
 * @throws FatalError `LINK_INVALID`
 */
export function parseAnnouncement(json: unknown): LinkAnnouncement {
  const { data } = announcementSchema.safeParse(json);
  const program = data && programOfHash(data.program);
  if (data === undefined || program === undefined || findProblem(program, data.settings) !== undefined)
    throw unreadable();

  const { chainId, market, requester, name, settings, keepLines, skipLines } = data;
  try {
    const mapping = data.mapping === undefined ? undefined : toPublicMapping(parseTableMapping(data.mapping));
    const rules = { program, settings, mapping, keepLines, skipLines };
    return { chainId, market: getAddress(market), requester: getAddress(requester), name, ...rules };
  } catch (cause) {
    throw isQuorateError(cause) ? unreadable() : cause;
  }
}

function findProblem(program: Program, settings: Readonly<Record<string, string>>): string | undefined {
  if (programOfHash(program.sha256) === undefined) return "Only a built-in ready program can be announced.";

  const later = program.options.filter(({ comesLater }) => comesLater !== undefined);
  if (later.some(({ name }) => Object.hasOwn(settings, name)))
    return "An announced draw gets its seed from a beacon, so leave out the seed and its source.";

  const canStop = program.name === "stv" && !takesCandidates(program);
  if (canStop) return "An announced count needs its candidates, or a tie or a spoiled ballot could stop it.";
  if (Object.values(settings).some((value) => value.includes("\n"))) return "A setting can't have a line break.";

  return settingsProblem({ ...program, options: program.options.filter((each) => !later.includes(each)) }, settings);
}

/** A job would guess, and could keep values private that the link has shown to everyone. */
function findUnstatedFilter(mapping: TableMapping | undefined): string | undefined {
  const [column] = Object.entries(mapping?.where ?? {}).find(([, filter]) => filter.public === undefined) ?? [];
  if (column === undefined) return undefined;
  return `A link shows the values of a public filter, so add "public": true or false to the filter on ${JSON.stringify(column)}.`;
}

/**
 * Leaves out the private filters, and the voters' texts that were confirmed. As in a job's record, the column of a
 * private filter counts as ignored. A filter that a link shows is public, even if a stored link doesn't say so.
 */
function toPublicMapping(mapping: TableMapping): TableMapping {
  const { where = {}, confirmed: _confirmed, spellings: _spellings, exemptIds: _exemptIds, ...rest } = mapping;
  const filters = Object.entries(where)
    .filter(([, filter]) => filter.public !== false)
    .map(([column, { keep, skip }]) => [column, { keep: keep.toSorted(), skip: skip?.toSorted(), public: true }]);
  const { ignore = [] } = toChoices(
    { mapping: { ...mapping, where: { ...where, ...Object.fromEntries(filters) } } },
    [],
  );

  return {
    ...rest,
    ...sortBallotRules(mapping),
    ignore,
    ...(filters.length > 0 && { where: Object.fromEntries(filters) }),
  };
}

function unreadable(): FatalError {
  return new FatalError(
    "LINK_INVALID",
    "This link's announcement is invalid, or needs a newer version of Quorate. Update, or ask the organizer.",
  );
}
