import { type Manifest, programHashOf, utf8, withDataNote } from "@quorate/core/internal";
import { programOfHash } from "@quorate/programs";
import { withRequiredEngine } from "@quorate/sandbox";
import type { MapTask } from "@quorate/sdk";
import type { DraftFiles, Parts, RequestDraft } from "./draft.ts";
import { findProgramProblem, getEngineName, getOwnName, hasLauncher } from "./files.ts";
import { getListSettings, withTableArgs } from "./fixed-list.ts";
import { type LimitProblems, parseLimits } from "./limits.ts";

/** A package's parts, or a message for each invalid field. */
export type BuiltParts =
  | (Parts & { readonly problems?: undefined })
  | { readonly manifest?: undefined; readonly problems: PartProblems };

/** What is wrong with the program, its input and its limits. */
export type PartProblems = { program?: string; args?: string; stdin?: string; readonly limits: LimitProblems };

const MAX_ARGUMENT_LENGTH = 4_096;
const MAX_ARGUMENTS = 256;

/**
 * Builds the manifest and the files of a package from the form.
 *
 * @param engines - The exact versions that this build can run.
 */
export function buildParts(
  draft: Pick<RequestDraft, "args" | "later" | "stdin" | "limits" | "source">,
  files: DraftFiles,
  engines: readonly Manifest["engine"][],
): BuiltParts {
  const { program } = files;
  const { limits, problems: limitProblems } = parseLimits(draft.limits);
  const problems: PartProblems = { limits: limitProblems };
  const engine = program && engines.find(({ name }) => name === getEngineName(program.name));
  const problem =
    program === undefined
      ? "Choose what to do with your data."
      : (findProgramProblem(program) ??
        (engine === undefined ? `This version of the app has no engine for ${program.name}.` : undefined) ??
        (program.bytes.length === 0 ? "The program is empty." : undefined));
  if (problem !== undefined) problems.program = problem;

  const typed = withTableArgs(draft.args === "" ? [] : draft.args.replace(/\n$/, "").split("\n"), files.args);
  const later = Object.entries(getListSettings(draft.later, files.data[0]?.bytes, typed));
  const args = [
    ...typed.filter((arg) => !later.some(([name]) => arg.startsWith(`${name}=`))),
    ...later.map(([name, value]) => `${name}=${value}`),
  ];
  if (args.length > MAX_ARGUMENTS) problems.args = `At most ${MAX_ARGUMENTS} arguments.`;
  else if (args.some((arg) => arg.length > MAX_ARGUMENT_LENGTH)) {
    problems.args = `An argument has at most ${MAX_ARGUMENT_LENGTH} characters.`;
  }
  const { stdin } = draft;
  if (stdin !== "" && !files.data.some(({ name }) => name === stdin)) {
    problems.stdin = `${stdin} isn't one of the data files.`;
  }

  const firstProblem = problems.program ?? problems.args ?? problems.stdin ?? Object.values(limitProblems)[0];
  if (program === undefined || engine === undefined || firstProblem !== undefined) return { problems };
  const parts: Parts = {
    manifest: { version: 1, engine, program: program.name, args, env: {}, ...(stdin !== "" && { stdin }), limits },
    files: new Map([program, ...files.data].map(({ name, bytes }) => [name, bytes])),
  };
  const isReady = draft.source === "ready" || programOfHash(programHashOf(parts)) !== undefined;
  return isReady ? withDataNote(withRequiredEngine(parts), files.note) : toOwnParts(parts, files.data, engines);
}

/** Gives each file its own name, and the package the engine that providers are asked for. */
function toOwnParts(
  { manifest, files }: Parts,
  data: DraftFiles["data"],
  engines: readonly Manifest["engine"][],
): Parts {
  const names = new Map(data.map((file) => [file.name, getOwnName(file, manifest.program)]));
  const rename = (name: string): string => names.get(name) ?? name;
  const named = {
    manifest: { ...manifest, ...(manifest.stdin !== undefined && { stdin: rename(manifest.stdin) }) },
    files: new Map([...files].map(([name, bytes]) => [rename(name), bytes])),
  };
  if (!hasLauncher(manifest.program)) return { ...withRequiredEngine(named), isOwn: true };

  const engine = engines.findLast(({ name }) => name === manifest.engine.name) ?? manifest.engine;
  return { ...named, manifest: { ...named.manifest, engine }, isOwn: true };
}

/** Hashes the form's content, to check that the preview ran exactly what would be sent. */
export async function getContentKey(parts: Parts, tasks: readonly MapTask[] = []): Promise<string> {
  const hash = async (bytes: Uint8Array): Promise<string> => {
    const digest = await crypto.subtle.digest("SHA-256", bytes as Uint8Array<ArrayBuffer>);
    return [...new Uint8Array(digest).subarray(0, 12)].join(".");
  };
  const own = tasks.flatMap(({ files = {} }) => Object.entries(files as Readonly<Record<string, Uint8Array>>));
  const digests = await Promise.all([...parts.files, ...own].map(async ([name, bytes]) => [name, await hash(bytes)]));
  const all = await hash(utf8(JSON.stringify(tasks.map(({ args }) => args))));
  return JSON.stringify([
    parts.manifest,
    digests,
    ...(tasks.length === 0 ? [] : [all]),
    ...(parts.isOwn ? ["own"] : []),
  ]);
}
