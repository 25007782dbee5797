// A link's job without a file system. Nobody can be asked, so an open question is an error.
import { FatalError, type Package, parseManifest, utf8, withDataNote } from "@quorate/core/internal";
import { argumentsOf, nativeFormat, takesCandidates } from "@quorate/programs/internal";
import { newestEngine, withRequiredEngine } from "@quorate/sandbox/internal";
import { expectTable, prepareTable, readCells, type TableMapping } from "@quorate/tables/internal";
import { resolveLimits } from "../jobs/limits.ts";
import { PLACEHOLDERS } from "../programs/seed-placeholders.ts";
import { followLink } from "../programs/tables/follow-link.ts";
import { requireAnswered } from "../programs/tables/open-questions.ts";
import { getFormatOptions, parseTableMapping } from "../programs/tables/record.ts";
import { isSavedAs } from "../programs/tables/saved-encoding.ts";
import { encodeTableRecord, type PreparedFile } from "../programs/tables/write-record.ts";
import type { LinkAnnouncement } from "../verify/parse/announcement.ts";

/** What an organizer adds to a link's rules, once the table is there. */
export type LinkTableOptions = {
  /** The link's mapping, with more spellings, exempt IDs or confirmed texts. A question's error has one. */
  readonly mapping?: TableMapping | undefined;
  /** For a file that isn't UTF-8, such as `windows-1252`. */
  readonly encoding?: string | undefined;
};

const TABLE = "table.csv";

/**
 * Packs a table with the announced program and rules. A draw gets placeholders for its seed.
 *
 * @throws FatalError `TABLE_UNREADABLE`, also for a table that can be read in two ways; `USAGE_PROGRAM` for an open
 *   question; `USAGE_FILE` for an invalid mapping.
 */
export async function packageLinkJob(
  announcement: LinkAnnouncement,
  data: Uint8Array,
  added: LinkTableOptions = {},
): Promise<Package> {
  const { program } = announcement;
  const format = nativeFormat(program, TABLE, data);
  const table = format === undefined ? await prepare(announcement, data, added) : undefined;

  const seed = program.options.flatMap(({ name, comesLater }) =>
    comesLater ? [[name, PLACEHOLDERS[comesLater]]] : [],
  );
  const manifest = parseManifest({
    version: 1,
    engine: newestEngine("quickjs"),
    program: `${program.name}.js`,
    args: argumentsOf({ ...table?.input.settings, ...announcement.settings, ...Object.fromEntries(seed) }),
    env: {},
    limits: resolveLimits(undefined),
  });
  const files = new Map([
    [manifest.program, utf8(await program.source())],
    [TABLE, table?.input.bytes ?? data],
  ]);

  const pkg = withRequiredEngine({ manifest, files });
  return table === undefined ? pkg : withDataNote(pkg, encodeTableRecord(table.options, [table]));
}

async function prepare(
  announcement: LinkAnnouncement,
  original: Uint8Array,
  added: LinkTableOptions,
): Promise<PreparedFile> {
  const { program, settings, keepLines, skipLines } = announcement;
  const mapping = added.mapping === undefined ? announcement.mapping : parseTableMapping(added.mapping);
  const given = { ...getFormatOptions({ encoding: added.encoding, mapping }), settings, mapping, keepLines, skipLines };

  const saved = added.encoding === undefined && !takesCandidates(program) ? mapping?.encoding : undefined;
  const hasOtherEncoding = saved !== undefined && !(await isSavedAs(original, saved));
  const encoding = hasOtherEncoding ? undefined : given.encoding;
  const cells = await readCells(original, { ...given, encoding, expected: expectTable(program, settings) });
  const options = followLink(cells, program, announcement, given);

  // Providers and readers never get a column that doesn't count.
  const { input, doubts } = prepareTable(cells, program, { ...options, alwaysCopy: true });
  if (input !== undefined) {
    requireAnswered("The table", { input, options }, "pass it as table.mapping");
    return { file: TABLE, original, options, input, hasOtherEncoding };
  }

  const encodings = doubts.find(({ option }) => option === "encoding")?.readings ?? [];
  const offered = encodings.map(({ value, meaning }) => `${value} (${meaning})`).join(", ");
  const advice = offered === "" ? "Correct the table." : `Pass one of these as table.encoding: ${offered}.`;

  const questions = doubts.map(({ question }) => question).join(" ");
  throw new FatalError(
    "TABLE_UNREADABLE",
    `The link doesn't settle how to read this table. ${questions} Nothing was locked or paid. ${advice}`,
  );
}
