import { existsSync } from "node:fs";
import { basename, extname } from "node:path";
import { FatalError } from "@quorate/core";
import { isPattern } from "@quorate/core/node";
import { extraFiles, findProgram, type Program, settingsOf } from "@quorate/programs";
import { type AnnouncedDraw, hashRules } from "@quorate/sdk";
import { nameInPackage } from "@quorate/sdk/node";
import type { Context } from "../framework/context.ts";
import { loadPackage, type ProgramOptions } from "../package/load-package.ts";
import { checkDrawOptions } from "./draw-seed.ts";

type RulesOptions = ProgramOptions & { readonly announce?: string };

/** `quorate job rules`: prints the hash that an organizer publishes before a job. */
export async function showRules(context: Context, program: string, options: RulesOptions): Promise<void> {
  if (options.origin !== undefined) {
    throw new FatalError(
      "USAGE_PROGRAM",
      "The rules hash doesn't cover data or its origin. Leave out --origin, and publish the recipe with the hash. " +
        "For custom code, name the recipe's file with --data.",
    );
  }

  const ready = existsSync(program) ? undefined : findProgram(program);
  const inputs = ready === undefined ? withPlaceholders(options) : withoutData(ready, options);
  const pkg = await loadPackage(program, inputs, context.home, true);
  checkDrawOptions(pkg, options);

  const draw = options.announce === undefined ? undefined : getDraw(context, options.announce);
  const { hash, dataFiles } = hashRules(pkg, { draw });
  const missing = Object.keys(inputs.files ?? {}).find((name) => !dataFiles.includes(name));
  if (missing !== undefined) {
    throw new FatalError(
      "USAGE_FILE",
      `${missing} could be code, so the hash needs its content, but the file isn't there. ` +
        "Check the path. If it's data, use an extension such as .csv, .json or .txt.",
    );
  }

  const data = dataFiles.length === 0 ? "the data" : `the content of ${dataFiles.join(", ")}`;
  context.output.result({ rules: hash, dataFiles, draw }, [
    hash,
    `It covers everything that can change the result, except ${data}${pkg.isRehearsal ? " and the seed" : ""}.`,
    ...(draw === undefined ? [] : [`It names the draw "${draw.name}" by ${draw.requester} on chain ${draw.chainId}.`]),
    "Publish it with this command before the job runs. Readers then check the certificate with",
    `  quorate check FILE --rules ${hash}${draw === undefined ? "" : " --not-before TIME"}`,
  ]);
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

/** Replaces the files that don't exist yet with empty ones. */
function withPlaceholders(options: ProgramOptions): ProgramOptions {
  const { data, stdin } = options;
  const isMissing = (text: string): boolean => !isPattern(text) && !existsSync(parseFile(text).path);
  const missing = [data ?? [], stdin ?? []].flat().filter(isMissing);

  // A job keeps the folders of such files, which it can only do for files that exist.
  const names = [data ?? [], stdin ?? []].flat().map((text) => parseFile(text).name);
  const twin = missing.find((text) => names.filter((name) => name === parseFile(text).name).length > 1);
  if (twin !== undefined)
    throw new FatalError("USAGE_FILE", `Another file has the same name as ${twin}. Give it its own: NAME=${twin}`);

  return {
    ...options,
    ...(data !== undefined && { data: data.filter((text) => !isMissing(text)) }),
    ...(stdin !== undefined && isMissing(stdin) && { stdin: parseFile(stdin).name }),
    files: Object.fromEntries(missing.map((text) => [parseFile(text).name, ""])),
  };
}

function parseFile(text: string): { readonly name: string; readonly path: string } {
  const at = existsSync(text) ? -1 : text.indexOf("=");
  return { name: nameInPackage(at < 1 ? basename(text) : text.slice(0, at)), path: text.slice(at + 1) };
}
