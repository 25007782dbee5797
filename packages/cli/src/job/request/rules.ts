import { existsSync } from "node:fs";
import { basename, extname } from "node:path";
import { type Address, FatalError, isQuorateError } from "@quorate/core/internal";
import { isPattern } from "@quorate/core/internal/node";
import { extraFiles, findProgram, type Program, settingsOf } from "@quorate/programs/internal";
import { describeVersions } from "@quorate/runtimes/internal";
import { decodeName } from "@quorate/sandbox/internal/project";
import { type AnnouncedDraw, hashRules, identifyProgram } from "@quorate/sdk/internal/certificates";
import { placeInputs } from "@quorate/sdk/internal/node";
import type { Context } from "../../framework/context.ts";
import { parseTableOptions, withoutTableOptions } from "../../input/table-options.ts";
import { type LoadedPackage, loadPackage, type ProgramOptions } from "../../package/load-package.ts";
import { findProject } from "../../package/project.ts";
import { PERIOD } from "../series/period-files.ts";
import { checkDrawOptions } from "./draw.ts";

type RulesOptions = ProgramOptions & { readonly announce?: string };

const WORKBOOK = /\.(xlsx|ods)$/i;

const UNFILLED_PERIOD =
  `This hash covers the text ${PERIOD}, which a series replaces, so none of its jobs will match. Give each period's ` +
  `file one name, as in --data list.csv=lists/${PERIOD}.csv, and keep the period out of the arguments.`;

/** `quorate job rules`: prints the hash that an organizer publishes before a job. */
export async function showRules(context: Context, program: string, options: RulesOptions): Promise<void> {
  if (options.origin !== undefined) {
    throw new FatalError(
      "USAGE_PROGRAM",
      "The rules hash doesn't cover data or its origin. Leave out --origin, and publish the recipe with the hash. " +
        "For custom code, name the recipe's file with --data.",
    );
  }

  const ready =
    existsSync(program) || options.project ? undefined : findProgram(program, settingsOf(options.set ?? []));
  const inputs = ready === undefined ? withPlaceholders(program, options) : withoutData(ready, options);
  const pkg = await loadInputs(program, inputs, context);
  checkDrawOptions(pkg, options);
  if (pkg.sends !== undefined) context.output.step(pkg.sends);
  for (const note of pkg.notes ?? []) context.output.warn(note);

  const named = [...Object.keys(inputs.files ?? {}), ...(options.arg ?? [])];
  if (named.some((text) => text.includes(PERIOD))) context.output.warn(UNFILLED_PERIOD);

  const draw = options.announce === undefined ? undefined : getDraw(context, options.announce);
  const { hash, ...files } = hashRules(pkg, { draw });
  const [dataFiles, runnableData] = [files.dataFiles.map(decodeName), files.runnableData.map(decodeName)];

  const missing = Object.keys(inputs.files ?? {}).find((name) => !dataFiles.includes(name));
  if (missing !== undefined) {
    throw new FatalError(
      "USAGE_FILE",
      `${missing} could be code, so the hash needs its content, but the file isn't there. ` +
        "Check the path. If it's data, use an extension such as .csv, .json or .txt.",
    );
  }

  const language = describeLanguage(pkg);

  const requester = draw?.requester ?? findOwnAddress(context);
  const required =
    draw === undefined ? `--requester ${requester ?? "ACCOUNT"}` : `--requester ${requester} --not-before TIME`;

  const data = dataFiles.length === 0 ? "the data" : `the content of ${dataFiles.join(", ")}`;
  context.output.result({ rules: hash, dataFiles, runnableData, draw, requester, language }, [
    hash,
    `It covers everything that can change the result, except ${data}${pkg.isRehearsal ? " and the seed" : ""}.`,
    ...(language === undefined ? [] : [`It requires that the program runs as ${language}.`]),
    ...(draw === undefined ? [] : [`It names the draw "${draw.name}" by ${draw.requester} on chain ${draw.chainId}.`]),
    ...(draw === undefined && pkg.isRehearsal
      ? ["To cover the draw's name and account too, add --announce NAME."]
      : []),
    ...(ready === undefined ? ["It also covers the limits. If job preview raises them, give them here too."] : []),
    ...describeTables(ready, options),
    ...(runnableData.length === 0 ? [] : [describeRunnable(runnableData)]),
    "Publish it with this command before the job runs. Readers then check the certificate with",
    `  quorate check FILE --rules ${hash} ${required}`,
    ...(draw === undefined ? [describeRequester(requester)] : []),
  ]);
}

/** Computing a hash needs no key. */
function findOwnAddress(context: Context): Address | undefined {
  try {
    return context.address();
  } catch (error) {
    if (isQuorateError(error)) return undefined;
    throw error;
  }
}

function describeRequester(requester: Address | undefined): string {
  return requester === undefined
    ? "Anyone can run a job with these rules, so replace ACCOUNT with the address that will request yours."
    : "That's your key's address. If another account will request the job, name that one instead.";
}

function describeLanguage(pkg: LoadedPackage): string | undefined {
  const program = identifyProgram(pkg);
  return program.kind === "custom" ? (describeVersions(pkg) ?? program.language) : undefined;
}

function describeTables(ready: Program | undefined, options: RulesOptions): readonly string[] {
  if (ready === undefined) {
    const isConverted =
      Object.keys(parseTableOptions(options)).length > 0 || (options.mapping ?? options.column ?? options.where);
    return isConverted
      ? ["For custom code, converting a table counts as data. Publish the CSV that the program gets."]
      : [];
  }

  const hasTickets = ready.columns.some(({ name }) => name === "tickets");
  return [
    ...(hasTickets
      ? ["A list with a column named tickets will be amber. Announce a weighted draw with job announce."]
      : []),
    options.mapping === undefined
      ? "It has no mapping, so a table whose headings aren't exactly the program's own needs --mapping to be green."
      : "It covers the mapping and your table options, so only a certificate that shows everything can meet it.",
  ];
}

function describeRunnable(files: readonly string[]): string {
  return (
    `The program could run ${files.join(", ")} as code, so its certificates will have a caveat. ` +
    "Read data as files, load modules by fixed names, and avoid eval."
  );
}

/** A placeholder is already converted, so the options for workbooks only apply if a real one remains. */
async function loadInputs(program: string, inputs: ProgramOptions, context: Context): Promise<LoadedPackage> {
  const load = (options: ProgramOptions): Promise<LoadedPackage> => loadPackage(program, options, context.home, true);

  const hasPlaceholders = Object.keys(inputs.files ?? {}).length > 0;
  if (hasPlaceholders && inputs.sheet !== undefined) {
    const pkg = await load({ ...withoutTableOptions(inputs), encoding: inputs.encoding });
    if (![...pkg.files.keys()].some((name) => WORKBOOK.test(name))) return pkg;
  }

  return await load(inputs);
}

function getDraw(context: Context, name: string): AnnouncedDraw {
  return { chainId: context.network().network.chainId, requester: context.address(), name };
}

/** A job renames the file that a setting names, so the hash has to expect that name. */
function withoutData(ready: Program, options: ProgramOptions): ProgramOptions {
  const { set = [], data = [] } = options;
  const isAlias = (file: string): boolean =>
    !existsSync(file) && data.some((text) => text !== file && parseFile(text).name === file);
  const renamed = extraFiles(ready, settingsOf(set))
    .filter(({ file }) => !isAlias(file))
    .map(({ option, file }) => `${option}=${option}${extname(file) || ".csv"}`);
  return { ...options, data: [], set: [...set, ...renamed] };
}

/** Replaces the files that don't exist yet with empty ones, under the names that a job gives them. */
function withPlaceholders(program: string, options: ProgramOptions): ProgramOptions {
  const { data, stdin, sheet, runtime } = options;
  const project = findProject(program);
  const place = project
    ? placeInputs({ program: project.program, runtime: runtime ?? project.runtime }, program)
    : placeInputs({ program, runtime });
  const asConverted = (name: string): string => (sheet === undefined ? name : name.replace(WORKBOOK, ".csv"));

  const isMissing = (text: string): boolean => !isPattern(text) && !existsSync(parseFile(text).path);
  const placeholders = (data ?? []).filter(isMissing).map(place.data).map(asConverted);
  const stdinName = stdin !== undefined && isMissing(stdin) ? asConverted(place.stdin(stdin)) : undefined;
  return {
    ...options,
    ...(data !== undefined && { data: data.filter((text) => !isMissing(text)) }),
    ...(stdinName && { stdin: stdinName }),
    files: Object.fromEntries([placeholders, stdinName ?? []].flat().map((name) => [name, ""])),
  };
}

function parseFile(text: string): { readonly name: string; readonly path: string } {
  const at = existsSync(text) ? -1 : text.indexOf("=");
  return { name: at < 1 ? basename(text) : text.slice(0, at), path: text.slice(at + 1) };
}
