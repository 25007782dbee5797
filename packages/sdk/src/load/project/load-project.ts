import { FatalError, shellWord } from "@quorate/core/internal";
import { carryProjectCheck, NOT_CHECKED } from "../../jobs/project-check.ts";
import { cacheFolder } from "../cache-folder.ts";
import { convertTables } from "../convert-tables.ts";
import type { LoadContext, LoadedProgram, OptionSpelling, ProgramSource } from "../types.ts";
import { checkRun, type Findings, type SeenRun } from "./check-run.ts";
import { chooseInterpreter } from "./choose-interpreter.ts";
import { type CollectedProject, collectProject, hasUnnamedCode, listUnnamedModules } from "./collect-project.ts";
import { compareWithDisk } from "./compare-with-disk.ts";
import { describeSent } from "./describe-sent.ts";
import { toRelative } from "./disk.ts";
import { packGivenFiles } from "./pack-given-files.ts";
import { packProject } from "./pack-project.ts";
import { findProjectWarnings } from "./project-warnings.ts";
import { readLayout } from "./read-layout.ts";

/** A user's own program, with what was found of it on this computer. */
export type LoadedProject = LoadedProgram & { readonly collected?: CollectedProject };

/**
 * Loads a program in any language, with its data.
 *
 * @throws FatalError `USAGE_FILE`, `USAGE_PROGRAM`, `USAGE_RUNTIME`, `PROGRAM_UNUSABLE`, `RUNTIMES_NOT_INSTALLED`
 */
export async function loadProject(source: ProgramSource, context: LoadContext): Promise<LoadedProject> {
  const { spelling, tasks, preview } = context;
  const options = { spelling, cache: cacheFolder() };
  if (source.localFiles === false) return await convertTables(await packGivenFiles(source, options), source, context);

  const collected = await collectProject(readLayout(source, context), spelling);
  if (context.isPublic) requireNamed(collected, spelling);
  const interpreter = await chooseInterpreter(collected, source, options);
  const { pkg, program } = packProject(collected, source, { interpreter, spelling });

  // A user who names every file needs no list of them.
  const isListed = source.project === true || hasUnnamedCode(collected);
  const unchecked = isListed ? NOT_CHECKED : undefined;
  const compare = (seen: SeenRun): Findings => compareWithDisk(seen, collected, { spelling, tasks });
  carryProjectCheck(program, (run) => checkRun(run, collected, { unchecked, compare }));

  const warnings = findProjectWarnings(collected, source, context);
  const notes = preview === false && unchecked !== undefined ? [...warnings, unchecked] : warnings;
  return {
    ...(await convertTables({ ...pkg, notes }, source, context)),
    ...(isListed && { sends: describeSent(collected, tasks) }),
    collected,
  };
}

function requireNamed(collected: CollectedProject, spelling: OptionSpelling): void {
  const names = listUnnamedModules(collected).map((file) => shellWord(toRelative(process.cwd(), file)));
  if (names.length === 0) return;

  throw new FatalError(
    "USAGE_FILE",
    "Everyone could read the modules that the program imports, forever. Nothing was published. " +
      `If they hold no secret, add ${spelling.option("data", names.sort().join(" "))}.`,
  );
}
