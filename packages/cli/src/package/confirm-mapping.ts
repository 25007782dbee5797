import { FatalError, shellWord } from "@quorate/core/internal";
import { readTableRecord } from "@quorate/sdk/internal";
import { addSecretFile, type ConfirmMapping } from "@quorate/sdk/internal/node";
import type { MappingReview, TableMapping } from "@quorate/tables/internal";
import type { Context } from "../framework/context.ts";
import { confirmOnScreen, type MappingEditor } from "../input/mapping-screen.ts";
import { createAsk, reportTables } from "../input/table-prompts.ts";
import { safeWriteFile } from "../state/atomic-write.ts";
import { completeMapping, describeFilter } from "./complete-mapping.ts";
import { type LoadedPackage, type LoadHooks, loadPackage, type ProgramOptions } from "./load-package.ts";
import { findDefaultMapping, findOtherReading, getMappingPath, saveLineAnswers } from "./saved-readings.ts";

const MEANINGS = new Map([
  ["1", "the first choices"],
  ["ranks", "a candidate, and 1 is the best rank"],
  ["reversed", "a candidate, and 1 is the worst rank"],
  ["list", "whole ballots, such as Ada;Ben;"],
  ["unique", "no value may appear twice"],
]);

/** For a count that settles second votes. */
const VOTER_MEANINGS = new Map([
  ["unique", "identifies the voter, who has one vote. Their conflicting ballots are void"],
  ["time", "when the ballot was cast, so that a voter's latest one counts instead"],
]);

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
    const isReusable = hasHeadings && options.column === undefined && options.where === undefined;
    const { path, mapping: saved } = (isReusable && findDefaultMapping(home, program, review.headings)) || {};
    if (saved !== undefined && review.view(saved).problem === undefined) {
      output.step(`using the mapping that you confirmed for these headings. To choose again, delete ${path}`);
      return saved;
    }

    unsaved.set(file, isReusable ? getMappingPath(home, program, review.headings.toSorted()) : undefined);
    const proposal = saved ?? review.proposal;
    const accepted = await confirmOnScreen(context, createEditor(file, review), proposal);
    return await completeMapping(context, review, { proposal, accepted });
  };

  const askUser = createAsk(context, options);
  const askedAboutLines = new Set<string>();
  const ask: typeof askUser =
    askUser &&
    ((file, doubt) => {
      if (doubt.option === "lines") askedAboutLines.add(file);
      return askUser(file, doubt);
    });

  if (context.passphraseFile !== undefined) addSecretFile(context.passphraseFile);
  const preview = options.preview !== false;
  const pkg = await loadPackage(program, options, home, mayRehearse, {
    ...(ask && { ask, confirmMapping: options.isAnnounced ? undefined : confirmMapping }),
    preview,
    ...hooks,
  });
  if (pkg.sends !== undefined) output.step(pkg.sends);
  reportTables(output, pkg.tables);

  const withheld = readTableRecord(pkg)?.tables.flatMap(({ choices }) => Object.keys(choices.privateFilters ?? {}));
  for (const table of pkg.tables ?? []) {
    const { file, mapping } = table;
    if (askedAboutLines.has(file)) saveLineAnswers(home, table);

    const isSettled = unsaved.has(file) || options.isAnnounced === true;
    const other = isSettled ? undefined : findOtherReading(home, program, { ...table, withheld }, options);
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

function createEditor(file: string, review: MappingReview): MappingEditor<TableMapping> {
  return {
    show(mapping) {
      const { roles, open, ...view } = review.view(mapping);
      const meanings =
        roles.includes("time") && roles.includes("ranks") ? new Map([...MEANINGS, ...VOTER_MEANINGS]) : MEANINGS;
      const explained = roles.flatMap((role) => {
        const meaning = role.startsWith("+") ? `joined to the ${role.slice(1)}` : meanings.get(role);
        return meaning === undefined ? [] : `  ${role}: ${meaning}`;
      });
      const optional = open.flatMap(({ name, about, isOptional }) =>
        isOptional ? `  ${name} (optional): ${about}` : [],
      );
      const help = [
        "2=not A|B leaves out the rows with these values.",
        ...(mapping.endsWithTotal === undefined
          ? []
          : ["total=yes or total=no says whether the file ends in a total."]),
        `Roles: ${roles.join(", ")}`,
        ...explained,
        ...optional,
      ];

      const missing = open.flatMap(({ name, about, isOptional }) =>
        isOptional ? [] : `Choose a column for "${name}". ${about}`,
      );
      return { file, ...view, notes: [...missing, ...view.columns.flatMap(describeFilter)], help };
    },
    setRole: (mapping, { name }, role) =>
      review.view(mapping).roles.includes(role) ? review.setRole(mapping, name, role) : undefined,
    setFilter: (mapping, { name }, keep) => review.setFilter(mapping, name, keep),
    exclude: (mapping, { name }, values) => review.exclude(mapping, name, values),
    setOption: (mapping, name, value) =>
      name === "total" && ["yes", "no"].includes(value) ? { ...mapping, endsWithTotal: value === "yes" } : undefined,
  };
}
