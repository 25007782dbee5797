import { createHash } from "node:crypto";
import { existsSync, statSync } from "node:fs";
import { join } from "node:path";
import type { ImportMapping, StateSummary } from "@quorate/domain/internal";
import { setJsonMembers } from "@quorate/service/internal";
import type { Context } from "../framework/context.ts";
import { readTextFile } from "../input/json-file.ts";
import { SHARED, safeWriteFile } from "../state/atomic-write.ts";
import { loadDataProvider } from "./access.ts";
import { dataProviderFolder } from "./settings.ts";

/** Each source has its own saved mapping, and so has each further attribute of the default source. */
export async function findMappingPath(
  home: string,
  { dataset, definition }: StateSummary["datasets"][number],
  { source, attribute }: { readonly source?: string; readonly attribute?: string },
): Promise<string> {
  // A name is hashed, so that it can't choose a path.
  const toPath = (name: string | undefined): string => {
    const suffix = name === undefined ? "" : `-${createHash("sha256").update(name).digest("hex").slice(0, 16)}`;
    return join(dataProviderFolder(home), `mapping-${dataset.slice(2, 10)}${suffix}.jsonc`);
  };

  const first = toPath(source);
  const isOneOfSeveral = attribute !== undefined && definition.attributes.some(({ name }) => name !== attribute);
  if (source !== undefined || !isOneOfSeveral || !existsSync(first)) return first;

  const { parseImportMapping } = await loadDataProvider();
  const mapped = listAttributes(parseImportMapping(readTextFile(first, "mapping")));
  return mapped.includes(attribute) ? first : toPath(`:${attribute}`);
}

/** The names of the attributes that a mapping imports. */
export function listAttributes({ records }: ImportMapping): readonly string[] {
  return records.flatMap((record) => ("attribute" in record ? record.attribute : []));
}

/** Saves the mapping and the file's format for the next import. The records are stored even if this fails. */
export function saveMapping({ output }: Context, file: string, text: string, answers: object): void {
  if (statSync(file, { throwIfNoEntry: false })?.isFile() === false) return;
  const names = Object.keys(answers).join(", ");
  const what = names === "" ? "the mapping" : `the mapping with your choice of ${names}`;
  try {
    safeWriteFile(file, names === "" ? text : setJsonMembers(text, answers), SHARED);
    output.step(`saved ${what} for next time: ${file}`);
  } catch {
    output.warn(`Can't save ${what} in ${file}. You'll have to choose again next time.`);
  }
}
