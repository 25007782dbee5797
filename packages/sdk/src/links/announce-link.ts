import { addressSetting, FatalError, urlSetting } from "@quorate/core/internal";
import {
  argumentsOf,
  drawTieOrder,
  findProgram,
  findSettingWarnings,
  type Program,
  takesCandidates,
} from "@quorate/programs/internal";
import type { TableMapping } from "@quorate/tables/internal";
import type { Address } from "viem";
import * as z from "zod";
import { getBlockHead } from "../chain/reading/head.ts";
import { read } from "../chain/reading/read.ts";
import { requireAccount } from "../chain/sending/send-call.ts";
import { checkSchema } from "../common/check-schema.ts";
import { settingsSchema } from "../common/schemas.ts";
import { readSettings } from "../programs/read-settings.ts";
import { resolveSettingAliases } from "../programs/setting-aliases.ts";
import { parseTableMapping } from "../programs/tables/record.ts";
import type { RunStore } from "../store/run-store.ts";
import type { LinkAnnouncement } from "../verify/parse/announcement.ts";
import { formatLink } from "../verify/parse/link.ts";
import { encodeLinkFile } from "../verify/parse/link-file.ts";
import { getKeptUntil, type LinkClient } from "../verify/read/read-link.ts";
import { announce } from "./announce.ts";
import { chooseApp } from "./choose-app.ts";
import { hasNamesake, noteName, notePrivateFilters, openLinkNotes } from "./link-notes.ts";
import { organizerWording } from "./organizer-wording.ts";

/** The rules that a link fixes. */
export type LinkRules = {
  /** A built-in ready program, such as `stv` or `draw`. */
  readonly program: string;
  /** What readers know it by. It becomes public, and an account can use it only once per chain. */
  readonly name: string;
  /** The program's settings. A count needs `candidates`. Its order for ties is drawn by lot, unless you set `ties`. */
  readonly settings?: Readonly<Record<string, string | number | undefined>> | undefined;
  /** How the table will be read. Without it, only the program's own headings are read, and every row counts. */
  readonly mapping?: TableMapping | undefined;
  /** Lines that look like totals or remarks, but count. */
  readonly keepLines?: readonly number[] | undefined;
  /** Lines that are titles, totals or remarks. */
  readonly skipLines?: readonly number[] | undefined;
};

/** Parameters of {@link announceLink}. */
export type AnnounceLinkParameters = LinkRules & {
  /** The only account that can run the job. Default: the client's. */
  readonly requester?: Address | undefined;
  /** The URL of the network's web app. Default: the first relay that serves one, or else the first relay. */
  readonly app?: string | undefined;
};

/** A new link. */
export type AnnouncedLink = {
  /** Publish it before voting starts, or before a draw's list is locked. */
  readonly url: string;
  /** The link's file, which outlasts the servers. It shows as much as the link does. */
  readonly file: string;
  /** What readers see, with a drawn order for ties, and without private filters. */
  readonly announcement: LinkAnnouncement;
  /** Until when the servers keep it, in Unix seconds. Undefined if they don't say. */
  readonly keptUntil: number | undefined;
  /** Read them before you publish the link, because its rules can't be changed. */
  readonly warnings: readonly string[];
};

const lines = z.array(z.int().positive()).optional();

/** Validates {@link LinkRules}. */
export const rulesSchema: z.ZodObject = z.strictObject({
  program: z.string().min(1),
  name: z.string(),
  settings: settingsSchema.optional(),
  mapping: z.looseObject({}).optional(),
  keepLines: lines,
  skipLines: lines,
} satisfies Record<keyof LinkRules, z.ZodType>);

const parametersSchema = rulesSchema.extend({ requester: addressSetting.optional(), app: urlSetting.optional() });
const optionsSchema = z.strictObject({ signal: z.instanceof(AbortSignal).optional() });

/**
 * Makes one link that shows an election's, a draw's or another ready program's rules now, and its result later. It
 * sends no transaction, and needs no signature. Each call makes a new link.
 *
 * @param client A `JobClient` has all of this.
 * @throws FatalError `INVALID_OPTIONS`, `USAGE_PROGRAM`, `USAGE_FILE`, `LINK_NAME_USED`, `DRAW_NAME_INVALID`,
 *   `DRAW_REGISTRY_MISSING`; `RELAY_PUBLISH_FAILED`; the errors of a chain read.
 */
export async function announceLink(
  client: LinkClient & { readonly runStore: RunStore },
  parameters: AnnounceLinkParameters,
  options: { readonly signal?: AbortSignal | undefined } = {},
): Promise<AnnouncedLink> {
  checkSchema("announceLink", parametersSchema, parameters);
  checkSchema("announceLink", optionsSchema, options);
  const { name, keepLines, skipLines, requester = requireAccount(client.client).address } = parameters;

  const program = findProgram(parameters.program, readSettings(parameters));
  if (program === undefined)
    throw new FatalError("USAGE_PROGRAM", `${parameters.program} isn't a built-in ready program, so it has no link.`);

  const settings = withTieOrder(program, resolveSettingAliases(program, readSettings(parameters)));
  const mapping = parameters.mapping && parseTableMapping(parameters.mapping);
  const { number: block } = await getBlockHead(client.client);
  const nonce = await read(client.client.public.getTransactionCount({ address: requester }));
  const opened = await announce(client, { program, settings, mapping, keepLines, skipLines, requester, name }, options);
  await noteName(client.runStore, opened, { block, nonce });
  if (hasPrivateFilters(mapping)) await notePrivateFilters(openLinkNotes(client.runStore, opened.link));

  const [app, keptUntil, isNameShared] = await Promise.all([
    chooseApp(client, { app: parameters.app, ...options }),
    getKeptUntil(client.relays, opened, options),
    hasNamesake(client.runStore, opened),
  ]);
  const warnings = [
    findSettingWarnings(program, argumentsOf(settings)),
    findMappingWarning(program, mapping) ?? [],
    isNameShared ? organizerWording.sameName : [],
  ].flat();

  const { link, announcement } = opened;
  return { url: formatLink(app, link), file: encodeLinkFile(opened), announcement, keptUntil, warnings };
}

/** Whether a link would leave out a part of this mapping. */
export function hasPrivateFilters(mapping: TableMapping | undefined): boolean {
  return Object.values(mapping?.where ?? {}).some((filter) => filter.public === false);
}

function withTieOrder(program: Program, settings: LinkAnnouncement["settings"]): LinkAnnouncement["settings"] {
  const { candidates = "", ties = "" } = settings;
  return takesCandidates(program) && ties.trim() === "" ? { ...settings, ties: drawTieOrder(candidates) } : settings;
}

function findMappingWarning(program: Program, mapping: TableMapping | undefined): string | undefined {
  if (mapping !== undefined) {
    const weights = mapping.columns.ballots || mapping.columns.tickets;
    if (!weights || mapping.decimal !== undefined) return undefined;
    return (
      `The mapping states no decimal mark. If ${JSON.stringify(weights)} has only numbers like 1,250 or 1.250, the ` +
      'verdict will be amber. To avoid that, add "decimal": "," or "." to it, announce again, and publish that link.'
    );
  }

  if (takesCandidates(program))
    return (
      "Without a mapping, only a BLT file, or a table with the headings 1, 2, 3 and so on, gets a green verdict. " +
      "Nothing then settles second votes: every row counts. For a form's export, announce again with a mapping."
    );
  if (program.columns.length === 0) return undefined;
  return (
    `Without a mapping, your table needs the columns in quorate program show ${program.name}@${program.version}. ` +
    "Otherwise readers are warned that you chose how to read it."
  );
}
