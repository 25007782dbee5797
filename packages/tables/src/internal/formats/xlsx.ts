import { TableProblem } from "./split-csv.ts";
import { HEAD_ROWS, type Merge, RowBuilder, type Sheet, type Usage, type Workbook } from "./workbook.ts";
import { readFormats } from "./xlsx-formats.ts";
import { readMerges, readRows, readSharedStrings, type Shared, unescapeText } from "./xlsx-sheet.ts";
import { getAttribute, isTrue, parseXml } from "./xml.ts";
import { type Archive, damaged } from "./zip.ts";

/** A link from one part to another. `type` is the last word of its URI, which transitional and strict OOXML share. */
type Relationship = { readonly id: string; readonly type: string; readonly path: string };

/**
 * Opens an Office Open XML workbook. Other archives have no sheets.
 *
 * @throws TableProblem
 */
export function openXlsx(archive: Archive): Workbook {
  const main = readRelationships(archive, "").find(({ type }) => type === "officeDocument")?.path ?? "xl/workbook.xml";
  if (/\.bin$/i.test(main)) throw new TableProblem("it's a binary Excel workbook (.xlsb); save it as .xlsx");
  if (!archive.has(main)) return { format: "xlsx", sheets: [] };
  const relationships = readRelationships(archive, main);
  const byId = new Map(relationships.map((relationship) => [relationship.id, relationship]));
  const listed: { readonly name: string; readonly isHidden: boolean; readonly path: string }[] = [];
  let is1904 = false;
  let isUncalculated = false;
  parseXml(archive.read(main), {
    open(name, attributes, parent) {
      if (name === "workbookPr") is1904 ||= isTrue(attributes.date1904);
      if (name === "calcPr") isUncalculated = isTrue(attributes.fullCalcOnLoad);
      // Macro modules are listed as sheets without a part.
      const id = name === "sheet" && parent === "sheets" ? getAttribute(attributes, "id") : undefined;
      if (id) {
        const path = byId.get(id)?.path;
        if (path === undefined) throw damaged("a sheet is missing");
        listed.push({
          name: unescapeText(attributes.name ?? ""),
          isHidden: /hidden/i.test(attributes.state ?? ""),
          path,
        });
      }
      return parent !== undefined || name === "workbook";
    },
  });
  const readPart = <T>(type: string, read: (part: Iterable<Uint8Array>) => readonly T[]): readonly T[] => {
    const path = relationships.find((one) => one.type === type)?.path ?? resolvePath(main, `${type}.xml`);
    return archive.has(path) ? read(archive.read(path)) : [];
  };
  const shared: Shared = {
    strings: readPart("sharedStrings", readSharedStrings),
    formats: readPart("styles", readFormats),
    is1904,
    isUncalculated,
  };
  const usage: Usage = { impliedCells: 0, characters: 0 };
  const sheets = listed.map(({ name, isHidden, path }): Sheet => {
    let merges: readonly Merge[] | undefined;
    return {
      name,
      isHidden,
      head: [...readRows(archive.read(path), shared, new RowBuilder(HEAD_ROWS, usage))].flat(),
      rows() {
        const builder = new RowBuilder();
        merges ??= readMerges(() => archive.read(path));
        for (const merge of merges) builder.merge(merge);
        return readRows(archive.read(path), shared, builder);
      },
    };
  });
  return { format: "xlsx", sheets };
}

/** The links of a part, or of the whole package if `source` is empty. */
function readRelationships(archive: Archive, source: string): readonly Relationship[] {
  const part = resolvePath(source, `_rels/${source.split("/").at(-1)}.rels`);
  const relationships: Relationship[] = [];
  if (!archive.has(part)) return relationships;
  parseXml(archive.read(part), {
    open(name, { Id: id = "", Type: type = "", Target: target = "" }) {
      if (name !== "Relationship") return true;
      // A target is a URI, but archives differ on whether a part's name keeps the escapes.
      const path = resolvePath(source, target);
      relationships.push({ id, type: type.split("/").at(-1) ?? "", path: archive.has(path) ? path : decodePath(path) });
      return false;
    },
  });
  return relationships;
}

function resolvePath(source: string, target: string): string {
  const steps = /^[/\\]/.test(target) ? [] : source.split("/").slice(0, -1);
  for (const step of target.split(/[/\\]/)) {
    if (step === "..") steps.pop();
    else if (step !== "." && step !== "") steps.push(step);
  }
  return steps.join("/");
}

function decodePath(path: string): string {
  try {
    return decodeURIComponent(path);
  } catch {
    return path;
  }
}
