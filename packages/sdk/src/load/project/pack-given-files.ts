// The loader without a disk: for `localFiles: false`, and for a browser.
import type { Package } from "@quorate/core";
import { carryProjectCheck } from "../../jobs/project-check.ts";
import { SOURCE_SPELLING } from "../spelling.ts";
import type { OptionSpelling, ProgramSource } from "../types.ts";
import { checkRun } from "./check-run.ts";
import { chooseInterpreter } from "./choose-interpreter.ts";
import { collectProject } from "./collect-project.ts";
import { findLanguage } from "./language.ts";
import { giveLayout } from "./layout.ts";
import { packProject } from "./pack-project.ts";

/** Options of {@link packGivenFiles}. */
export type PackGivenFilesOptions = {
  /** Default: as in the SDK. */
  readonly spelling?: OptionSpelling | undefined;
  /** Where unpacked interpreters are kept. */
  readonly cache?: string | undefined;
  /** Whether the package only names its interpreter, for a worker to add. */
  readonly isNamedOnly?: boolean | undefined;
};

/**
 * Makes the package of a project that is exactly a source's `files`, which have its program and its standard input.
 * The same files on a disk give the same package.
 *
 * @throws FatalError `USAGE_FILE`, `USAGE_RUNTIME`, `PROGRAM_UNUSABLE`, `RUNTIMES_NOT_INSTALLED`, `MANIFEST_MALFORMED`
 */
export async function packGivenFiles(
  source: ProgramSource,
  options: PackGivenFilesOptions,
): Promise<Package & { readonly notes: readonly string[] }> {
  const { spelling = SOURCE_SPELLING } = options;
  const collected = await collectProject(giveLayout(source, findLanguage(source)), spelling);
  const interpreter = await chooseInterpreter(collected, source, { ...options, spelling });
  const { pkg, program } = packProject(collected, source, { interpreter, spelling });

  carryProjectCheck(program, (run) => checkRun(run, collected));
  return { ...pkg, notes: collected.warnings };
}
