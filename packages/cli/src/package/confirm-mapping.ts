import { createHash } from "node:crypto";
import { existsSync } from "node:fs";
import { basename, join } from "node:path";
import { shellWord } from "@quorate/core";
import { parseTableMapping } from "@quorate/sdk/internal";
import type { ConfirmMapping } from "@quorate/sdk/node";
import type { MappingReview, TableMapping } from "@quorate/tables";
import type { Context } from "../framework/context.ts";
import { readJsonFile } from "../input/json-file.ts";
import { confirmOnScreen, type MappingEditor } from "../input/mapping-screen.ts";
import { createAsk, reportTables } from "../input/table-prompts.ts";
import { safeWriteFile } from "../state/atomic-write.ts";
import { type LoadedPackage, loadPackage, type ProgramOptions } from "./load-package.ts";

const MEANINGS = new Map([
  ["1", "the first choices"],
  ["ranks", "a candidate, and 1 is the best rank"],
  ["reversed", "a candidate, and 1 is the worst rank"],
  ["list", "whole ballots, such as Ada;Ben;"],
  ["unique", "no value may appear twice"],
]);

/**
 * Loads a package, and reports its tables. In a terminal, a table's mapping is confirmed once, and saved for tables
 * with the same headings. Scripts never get a saved mapping unless they pass it.
 */
export async function loadAndConfirm(
  context: Context,
  program: string,
  options: ProgramOptions,
  mayRehearse: boolean,
): Promise<LoadedPackage> {
  const { home, output } = context;
  const unsaved = new Map<string, string>();

  const confirmMapping: ConfirmMapping = async (file, review) => {
    const path = getMappingPath(home, program, review);
    const isReusable = options.column === undefined && options.where === undefined && existsSync(path);
    const saved = isReusable ? readRoles(path) : undefined;
    if (saved !== undefined && review.view(saved).problem === undefined) {
      output.step(`using the mapping that you confirmed for these headings. To choose again, delete ${path}`);
      return saved;
    }

    unsaved.set(file, path);
    return await confirmOnScreen(context, createEditor(file, review), saved ?? review.proposal);
  };

  const ask = createAsk(context, options);
  const pkg = await loadPackage(program, options, home, mayRehearse, ask && { ask, confirmMapping });
  reportTables(output, pkg.tables);

  for (const { file, mapping } of pkg.tables ?? []) {
    const path = unsaved.get(file);
    if (path === undefined) continue;
    safeWriteFile(path, `${JSON.stringify(mapping, null, 2)}\n`);
    output.step(`saved the mapping. For scripts, --yes and job rules, copy it or add: --mapping ${shellWord(path)}`);
  }
  return pkg;
}

function getMappingPath(home: string, program: string, review: MappingReview): string {
  const [name] = basename(program).split("@");
  const hash = createHash("sha256").update(JSON.stringify(review.headings.toSorted())).digest("hex");
  return join(home, "mappings", `${name}-${hash.slice(0, 12)}.json`);
}

/** Another file with the same headings may have another format. */
function readRoles(path: string): TableMapping {
  const { version, columns, ranking, unique, where, ignore } = readJsonFile(path, "mapping", parseTableMapping);
  return { version, columns, ranking, unique, where, ignore };
}

function createEditor(file: string, review: MappingReview): MappingEditor<TableMapping> {
  return {
    show(mapping) {
      const { roles, open, ...view } = review.view(mapping);
      const explained = roles.flatMap((role) => {
        const meaning = role.startsWith("+") ? `joined to the ${role.slice(1)}` : MEANINGS.get(role);
        return meaning === undefined ? [] : `  ${role}: ${meaning}`;
      });
      const notes = open.map(
        ({ name, about, isOptional }) => `No column is "${name}"${isOptional ? ", which is optional" : ""}. ${about}`,
      );
      return { file, ...view, notes, help: [`Roles: ${roles.join(", ")}`, ...explained] };
    },
    setRole: (mapping, { name }, role) =>
      review.view(mapping).roles.includes(role) ? review.setRole(mapping, name, role) : undefined,
    setFilter: (mapping, { name }, keep) => review.setFilter(mapping, name, keep),
  };
}
