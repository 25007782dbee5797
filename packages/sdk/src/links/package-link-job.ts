// A link's job without a file system. The link has answered every question that a loader would ask.
import { FatalError, type Package, parseManifest, utf8, withDataNote } from "@quorate/core/internal";
import { argumentsOf, nativeFormat } from "@quorate/programs/internal";
import { newestEngine, withRequiredEngine } from "@quorate/sandbox/internal";
import { expectTable, prepareTable, readCells } from "@quorate/tables/internal";
import { resolveLimits } from "../jobs/limits.ts";
import { PLACEHOLDERS } from "../programs/seed-placeholders.ts";
import { getFormatOptions } from "../programs/tables/record.ts";
import { encodeTableRecord, type PreparedFile } from "../programs/tables/write-record.ts";
import type { LinkAnnouncement } from "../verify/parse/announcement.ts";

const TABLE = "table.csv";

/**
 * Packs a table with the announced program and rules. A draw gets placeholders for its seed.
 *
 * @throws FatalError `TABLE_UNREADABLE`, also for a table that can be read in two ways.
 */
export async function packageLinkJob(announcement: LinkAnnouncement, data: Uint8Array): Promise<Package> {
  const { program } = announcement;
  const format = nativeFormat(program, TABLE, data);
  const table = format === undefined ? await prepare(announcement, data) : undefined;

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

async function prepare(announcement: LinkAnnouncement, original: Uint8Array): Promise<PreparedFile> {
  const { program, settings, mapping, keepLines, skipLines } = announcement;
  const options = { ...getFormatOptions({ mapping }), settings, mapping, keepLines, skipLines };
  const cells = await readCells(original, { ...options, expected: expectTable(program, settings) });

  // Providers and readers never get a column that doesn't count.
  const { input, doubts } = prepareTable(cells, program, { ...options, alwaysCopy: true });
  if (input !== undefined) return { file: TABLE, original, options, input };

  const questions = doubts.map(({ question }) => question).join(" ");
  throw new FatalError(
    "TABLE_UNREADABLE",
    `The link doesn't settle how to read this table. ${questions} Nothing was locked or paid. Correct the table.`,
  );
}
