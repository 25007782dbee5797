import { checkOptions, type OptionNames } from "@quorate/core/internal";
import { findProgram } from "@quorate/programs";
import { carryIdentities } from "../jobs/to-draft.ts";
import { hashCollected, hashContent, hashLoad, hashNamed, hashPackage, listPaths } from "./hash-source.ts";
import { makeProgram } from "./load-source.ts";
import { recordAnswers } from "./record-answers.ts";
import type { LoadContext, LoadedProgram, LoadOptions, ProgramSource } from "./types.ts";

const LOAD_OPTIONS: OptionNames<LoadContext> = {
  folder: true,
  isPublic: "boolean",
  link: true,
  rehearse: "boolean",
  ask: true,
  confirmMapping: true,
  findProgram: true,
  spelling: true,
  origins: true,
  preview: "boolean",
  tasks: true,
};

/** The members of a job request that `loadProgram` takes. */
export const PROGRAM_SOURCE: OptionNames<ProgramSource> = {
  program: true,
  project: "boolean",
  data: true,
  files: true,
  localFiles: "boolean",
  stdin: true,
  args: true,
  env: true,
  runtime: true,
  limits: true,
  settings: true,
  table: true,
};

/**
 * Makes a job's package from a script, a WebAssembly module or a ready program, and its data. It picks the engine, the
 * interpreter and the limits, and checks a ready program's settings and table. For `holder-rewards`, it also asks the
 * endpoints that `origins` came from for the token's balances. It never runs the program: `runJob` and `runBatch`
 * check in their local run that it gets the files it looks for.
 *
 * Pass the program on as it is, or as a shallow copy. `runJob` and `runBatch` then find its run by its source, even
 * if an update changes the package.
 *
 * @throws FatalError `USAGE_PROGRAM`, `USAGE_FILE`, `USAGE_RUNTIME`, `RUNTIMES_NOT_INSTALLED`, `TABLE_UNREADABLE`,
 *   `MANIFEST_MALFORMED`, `ORIGIN_INVALID`, `ORIGIN_MISMATCH`
 */
export async function loadProgram(source: ProgramSource, options: LoadOptions = {}): Promise<LoadedProgram> {
  checkOptions("loadProgram", source, PROGRAM_SOURCE);
  checkOptions("loadProgram", options, LOAD_OPTIONS);
  const named = await hashNamed(source, options);
  const { prompts, answers } = recordAnswers(options);
  const { loadOtherLists, collected, ...pkg } = await makeProgram(source, { ...options, ...prompts });

  // A file can change at any time, and mustn't get the run of its other content. Collected ones are read only once.
  const sourceHash = await hashCollected(source, named, collected);
  const isSameSource = sourceHash !== named || (named !== undefined && named === (await hashNamed(source, options)));

  const inputs = JSON.stringify([sourceHash, answers, (options.origins ?? []).map(({ origin }) => origin)]);
  const inputsHash = isSameSource ? hashContent(inputs) : undefined;
  const loadHash = inputsHash && (await hashLoad(inputsHash, source, options));

  const packageHash = hashPackage(pkg);
  carryIdentities(pkg, {
    inputsHash,
    loadHash,
    loadOtherLists,
    paths: collected ? [...collected.layout.disk.reads.keys()] : await listNamedPaths(source, options),
    isUnmodified: (other) => hashPackage(other) === packageHash,
  });
  return pkg;
}

async function listNamedPaths(source: ProgramSource, options: LoadOptions): Promise<readonly string[]> {
  if (source.localFiles === false) return [];
  return listPaths(source, await (options.findProgram ?? findProgram)(source.program));
}
