import { FatalError } from "@quorate/core";
import { getToday, parseMoment } from "../import/cells.ts";
import { listLastDays } from "../import/column-roles.ts";
import { mappingError } from "../import/columns.ts";
import { listMappedTopics } from "../import/mapper.ts";
import type { ImportMapping } from "../import/mapping.ts";
import type { Import } from "../import/report.ts";
import type { SourceSummary } from "../storage/sources.ts";
import type { SourceFile } from "./jobs.ts";
import { listDefaultParts } from "./names.ts";

const NAME = /^[a-z\d][a-z\d._-]{0,63}$/;
/** It may be tomorrow already where the file was made. */
const MAX_AHEAD_S = 86_400;

/**
 * Checks what an import states about its file.
 *
 * @returns One description for a named source, or one for each mapped part of the default source.
 * @throws FatalError `IMPORT_INVALID`, `MAPPING_INVALID`
 */
export function describeFile(input: Import, sources: readonly SourceSummary[]): readonly SourceFile[] {
  const { sourceName, mapping, now } = input;
  const { definition } = input.dataset;
  const findPrevious = (source: string): SourceSummary | undefined => sources.find(({ name }) => name === source);

  const asOf = sourceName === undefined && input.asOf === undefined ? getToday() : parseDay(input.asOf);
  const topics = listMappedTopics(mapping, definition);
  const mapped = listDefaultParts(definition).filter(({ topic }) => topics.has(topic));
  const names = mapped.flatMap(({ attributes }) => attributes);
  const parts =
    sourceName === undefined ? mapped : [describeNamed(sourceName, mapping, names, findPrevious(sourceName))];
  if (sourceName === undefined && (input.takeOver === true || mapping.login !== undefined))
    throw invalid("--take-over and a login column are only for a named source. Name this file's with --source");

  const starts = mapping.records.map(({ validFrom }) =>
    typeof validFrom === "string" ? parseMoment(validFrom, "validFrom", false) : 0,
  );
  // The default source's jobs only add up with each other, and `--add-up` says that they overlap.
  const marksLeavers = hasLeaverMark(mapping) || (sourceName === undefined && input.addUp === true);
  const listsEveryone = mapping.lists !== "changes";
  const shared = { definition, asOf, marksLeavers, fixedStart: Math.max(...starts), listsEveryone, now };

  return parts.map((part) => {
    const previousAsOf = findPrevious(part.source)?.asOf;
    if (previousAsOf !== undefined && asOf < previousAsOf)
      throw invalid(
        `This file is as of ${formatDay(asOf)}, so it's older than the last one${sourceName ? ` of ${sourceName}` : ""}, ` +
          `which is as of ${formatDay(previousAsOf)}. It would bring leavers back, and end new jobs. If it was ` +
          "exported later, name that day with --as-of",
      );
    return { ...part, ...shared, previousAsOf };
  });
}

function describeNamed(
  source: string,
  mapping: ImportMapping,
  mapped: readonly string[],
  previous: SourceSummary | undefined,
): Pick<SourceFile, "source" | "attributes"> {
  if (!NAME.test(source))
    throw invalid("A source's name has up to 64 lowercase letters, digits, dots, hyphens and underscores");
  if (mapping.papers === undefined)
    throw mappingError("a source's file needs each person's ID details, by which their other jobs are found");
  if (previous !== undefined && !previous.attributes.some((name) => mapped.includes(name)))
    throw invalid(
      `This file would replace the ${previous.attributes.join(" and ")} of ${source} with other attributes. ` +
        "Put all of them in one mapping, or give this file a source of its own",
    );

  // An attribute that leaves the mapping becomes unknown, rather than zero.
  return { source, attributes: [...new Set([...(previous?.attributes ?? []), ...mapped])] };
}

function hasLeaverMark(mapping: ImportMapping): boolean {
  const hasFormerStatus = Object.values(mapping.columns ?? {}).some(
    (role) => typeof role === "object" && Boolean(role.former?.length),
  );
  return listLastDays(mapping).length > 0 || hasFormerStatus;
}

function parseDay(text: string | undefined): number {
  const time = Date.parse(`${text}T00:00:00Z`) / 1_000;
  if (!(time >= 0) || formatDay(time) !== text)
    throw invalid(
      "Say which day this file describes, such as --as-of 2027-01-31. Only that tells a second job from a change " +
        "of employer",
    );
  if (time > getToday() + MAX_AHEAD_S) throw invalid(`--as-of ${text} is in the future. Use the day of the export`);
  return time;
}

function formatDay(time: number): string {
  return new Date(time * 1_000).toISOString().slice(0, 10);
}

/** The error for a file that can't be taken as stated. */
export function invalid(why: string): FatalError {
  return new FatalError("IMPORT_INVALID", `${why}. Nothing was imported.`, {
    docsPath: "operate/import.md#files-that-stop",
  });
}
