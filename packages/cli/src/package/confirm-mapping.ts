import { FatalError, shellWord } from "@quorate/core/internal";
import { addSecretFile, type ConfirmMapping } from "@quorate/sdk/internal/node";
import type { Context } from "../framework/context.ts";
import { confirmOnScreen } from "../input/mapping-screen.ts";
import { createAsk, reportTables } from "../input/table-prompts.ts";
import { safeWriteFile } from "../state/atomic-write.ts";
import { completeFilters, completeTotal } from "./complete-mapping.ts";
import { type LoadedPackage, type LoadHooks, loadPackage, type ProgramOptions } from "./load-package.ts";
import { createEditor } from "./mapping-editor.ts";
import { isAboutBallots } from "./mapping-questions.ts";
import { findDefaultMapping, findOtherReading, getMappingPath } from "./saved-readings.ts";

/**
 * Loads a package, and reports its tables. In a terminal, a table's mapping is confirmed once, and saved for tables
 * with the same headings. Scripts never get a saved mapping unless they pass it.
 *
 * @throws FatalError `USAGE_PROGRAM` with `isPaying`, if the user confirmed another reading of a table and passed none.
 */
export async function loadAndConfirm(
  context: Context,
  program: string,
  options: ProgramOptions & { readonly preview?: boolean | undefined },
  mayRehearse: boolean,
  { isPaying = false, ...hooks }: Pick<LoadHooks, "tasks"> & { readonly isPaying?: boolean } = {},
): Promise<LoadedPackage> {
  const { home, output } = context;
  const unsaved = new Map<string, string | undefined>();

  const confirmMapping: ConfirmMapping = async (file, review) => {
    // Options are for one job, and tables without headings only have their width in common.
    const hasHeadings = review.headings.some((name, n) => name !== `Column ${n + 1}`);
    const isReusable = hasHeadings && (options.column ?? options.where ?? options.mapping) === undefined;
    const { path, mapping: saved } = (isReusable && findDefaultMapping(home, program, review.headings)) || {};
    const { problem, questions = [] } = saved === undefined ? {} : review.view(saved);
    const fits = saved !== undefined && problem === undefined;

    const savePath = isReusable ? getMappingPath(home, program, review.headings.toSorted()) : undefined;
    if (fits && !questions.some(isAboutBallots)) {
      output.step(`using the mapping that you confirmed for these headings. To choose again, delete ${path}`);
      if (!questions.some(({ kind }) => kind === "public")) return saved;

      unsaved.set(file, path);
      return await completeFilters(context, review, saved, true);
    }

    unsaved.set(file, savePath);
    // Another election has other candidates.
    const proposal = fits ? saved : (saved && { ...saved, spellings: undefined }) || review.proposal;
    const editor = createEditor(file, review, fits || options.mapping !== undefined);
    const accepted = await confirmOnScreen(context, editor, proposal);
    return await completeTotal(context, review, await completeFilters(context, review, accepted, saved !== undefined));
  };

  const ask = createAsk(context, options);
  if (context.passphraseFile !== undefined) addSecretFile(context.passphraseFile);
  const preview = options.preview !== false;
  const pkg = await loadPackage(program, options, home, mayRehearse, {
    ...(ask && { ask, confirmMapping: options.isAnnounced ? undefined : confirmMapping }),
    preview,
    ...hooks,
  });
  if (pkg.sends !== undefined) output.step(pkg.sends);
  reportTables(output, pkg.tables);

  for (const table of pkg.tables ?? []) {
    const { file, mapping } = table;
    const isSettled = unsaved.has(file) || options.isAnnounced === true;
    const other = isSettled ? undefined : findOtherReading(home, program, table, options);
    if (other !== undefined && isPaying) throw new FatalError("USAGE_PROGRAM", `Nothing was locked or paid. ${other}`);
    if (other !== undefined) output.warn(other);
    if (!unsaved.has(file)) continue;

    const path = unsaved.get(file) ?? getMappingPath(home, program, mapping);
    safeWriteFile(path, `${JSON.stringify(mapping, null, 2)}\n`);
    output.step(
      `saved the mapping. For scripts, timers, --yes and job rules, copy it or add: --mapping ${shellWord(path)}`,
    );
  }
  return pkg;
}
