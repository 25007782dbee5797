import { FatalError } from "@quorate/core";
import { attributeOf, type DatasetDefinition, schemaOf } from "@quorate/proofs/internal";
import { getToday, parseMoment } from "../import/cells.ts";
import { listLastDays } from "../import/column-roles.ts";
import { mappingError } from "../import/columns.ts";
import { listMappedTopics } from "../import/mapper.ts";
import type { ImportMapping } from "../import/mapping.ts";
import type { Import } from "../import/report.ts";
import type { RecordBody } from "../storage/records.ts";
import type { SourceSummary } from "../storage/sources.ts";
import { listAttributeNames } from "./career.ts";
import type { SourceFile } from "./jobs.ts";

const NAME = /^[a-z\d][a-z\d._-]{0,63}$/;
/** It may be tomorrow already where the file was made. */
const MAX_AHEAD_S = 86_400;

/**
 * Checks what an import states about its source's file.
 *
 * @throws FatalError `IMPORT_INVALID`, `MAPPING_INVALID`
 */
export function describeFile(input: Import, previous: SourceSummary | undefined): SourceFile {
  const { sourceName: source = "", mapping, now } = input;
  const { definition } = input.dataset;
  if (!NAME.test(source))
    throw invalid("A source's name has up to 64 lowercase letters, digits, dots, hyphens and underscores");
  if (mapping.papers === undefined)
    throw mappingError("a source's file needs each person's ID details, by which their other jobs are found");

  const asOf = parseDay(input.asOf);
  if (previous !== undefined && asOf < previous.asOf)
    throw invalid(
      `This file is older than the last one of ${source}, which is as of ${formatDay(previous.asOf)}. ` +
        "It would bring leavers back, and end new jobs",
    );

  const mapped = listMappedAttributes(mapping, definition);
  if (previous !== undefined && !previous.attributes.some((name) => mapped.includes(name)))
    throw invalid(
      `This file would replace the ${previous.attributes.join(" and ")} of ${source} with other attributes. ` +
        "Put all of them in one mapping, or give this file a source of its own",
    );

  const hasFormerStatus = Object.values(mapping.columns ?? {}).some(
    (role) => typeof role === "object" && Boolean(role.former?.length),
  );
  const marksLeavers = listLastDays(mapping).length > 0 || hasFormerStatus;
  // An attribute that leaves the mapping becomes unknown, rather than zero.
  const attributes = [...new Set([...(previous?.attributes ?? []), ...mapped])];
  const starts = mapping.records.map(({ validFrom }) =>
    typeof validFrom === "string" ? parseMoment(validFrom, "validFrom", false) : 0,
  );
  const fixedStart = Math.max(...starts);
  const listsEveryone = mapping.lists !== "changes";
  return {
    source,
    definition,
    asOf,
    previousAsOf: previous?.asOf,
    marksLeavers,
    fixedStart,
    listsEveryone,
    attributes,
    now,
  };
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

/** The names of the attributes that a mapping imports, including scorecards' fields. */
export function listMappedAttributes(mapping: ImportMapping, definition: DatasetDefinition): readonly string[] {
  const topics = listMappedTopics(mapping, definition);
  const attributes = [
    ...definition.attributes.filter((attribute) => topics.has(attributeOf(attribute))),
    ...definition.scorecards.filter((scorecard) => topics.has(schemaOf(scorecard))).flatMap(({ fields }) => fields),
  ];
  return [...new Set(attributes.map(({ name }) => name))];
}

/** Whether a source has any of a record's attributes. */
export function sharesAttribute({ definition, attributes }: SourceFile, body: RecordBody): boolean {
  return listAttributeNames(definition, body).some((name) => attributes.includes(name));
}

/** The error for a source's file that can't be taken as stated. */
export function invalid(why: string): FatalError {
  return new FatalError("IMPORT_INVALID", `${why}. Nothing was imported.`, { docsPath: "operate/sources.md" });
}
