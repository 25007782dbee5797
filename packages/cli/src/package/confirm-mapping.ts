import { createHash } from "node:crypto";
import { existsSync } from "node:fs";
import { basename, join } from "node:path";
import { shellWord } from "@quorate/core";
import type { MapTask } from "@quorate/sdk";
import { parseTableMapping } from "@quorate/sdk/internal";
import type { ConfirmMapping, FileReport } from "@quorate/sdk/node";
import type { MappingReview, TableMapping } from "@quorate/tables";
import type { Context } from "../framework/context.ts";
import { readJsonFile } from "../input/json-file.ts";
import { confirmOnScreen, type MappingEditor } from "../input/mapping-screen.ts";
import { createAsk, reportTables } from "../input/table-prompts.ts";
import { safeWriteFile } from "../state/atomic-write.ts";
import { type LoadedPackage, type LoadHooks, loadPackage, type ProgramOptions } from "./load-package.ts";
import { createNamePreview } from "./preview.ts";
import type { Inputs } from "./track-inputs.ts";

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
  options: ProgramOptions & { readonly preview?: boolean | undefined },
  mayRehearse: boolean,
  hooks?: Pick<LoadHooks, "tasks" | "onInputs">,
): Promise<LoadedPackage> {
  const { home, output } = context;
  const unsaved = new Map<string, string | undefined>();

  const confirmMapping: ConfirmMapping = async (file, review) => {
    const path = getMappingPath(home, program, review.headings.toSorted());
    // Options are for one job, and tables without headings only have their width in common.
    const hasHeadings = review.headings.some((name, n) => name !== `Column ${n + 1}`);
    const isReusable = hasHeadings && options.column === undefined && options.where === undefined;
    const saved = isReusable && existsSync(path) ? readRoles(path) : undefined;
    if (saved !== undefined && review.view(saved).problem === undefined) {
      output.step(`using the mapping that you confirmed for these headings. To choose again, delete ${path}`);
      return saved;
    }

    unsaved.set(file, isReusable ? path : undefined);
    return await confirmOnScreen(context, createEditor(file, review), saved ?? review.proposal);
  };

  const ask = createAsk(context, options);
  const preview = options.preview !== false && createNamePreview(context);
  const pkg = await loadPackage(program, options, home, mayRehearse, {
    ...(ask && { ask, confirmMapping }),
    preview,
    ...hooks,
  });
  reportTables(output, pkg.tables);

  for (const table of pkg.tables ?? []) {
    const { file, mapping, unconfirmed } = table;
    if (unconfirmed !== undefined) warnIfSaved(context, program, table);
    if (!unsaved.has(file)) continue;

    const path = unsaved.get(file) ?? getMappingPath(home, program, mapping);
    safeWriteFile(path, `${JSON.stringify(mapping, null, 2)}\n`);
    output.step(
      `saved the mapping. For scripts, timers, --yes and job rules, copy it or add: --mapping ${shellWord(path)}`,
    );
  }
  return pkg;
}

/** {@link loadAndConfirm} for a command that pays. */
export async function loadWithInputs(
  context: Context,
  program: string,
  options: ProgramOptions,
  mayRehearse: boolean,
  tasks?: readonly MapTask[],
): Promise<{ readonly pkg: LoadedPackage; readonly inputs: Inputs }> {
  const inputs: Inputs = {};
  const onInputs = (found: Inputs): void => void Object.assign(inputs, found);
  return { pkg: await loadAndConfirm(context, program, options, mayRehearse, { tasks, onInputs }), inputs };
}

/** A timer may repeat a command whose first run was confirmed in a terminal. */
function warnIfSaved({ home, output }: Context, program: string, { file, used, mapping }: FileReport): void {
  const { ignore = [], where = {} } = mapping ?? {};
  const headings = new Set([...used.map(({ column }) => column), ...ignore, ...Object.keys(where)]);
  const path = getMappingPath(home, program, [...headings].sort());
  if (existsSync(path))
    output.warn(
      `The mapping that you confirmed isn't applied to ${file}. To apply it, add: --mapping ${shellWord(path)}`,
    );
}

function getMappingPath(home: string, program: string, key: unknown): string {
  const [name] = basename(program).split("@");
  const hash = createHash("sha256").update(JSON.stringify(key)).digest("hex");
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
