// What a program would get in the caller's shell, and may or may not need. A second local run with it decides.
import { basename, dirname, join, resolve } from "node:path";
import { isSafeFileName, MAX_FILES, type Package, utf8 } from "@quorate/core/internal";
import { encodeName } from "@quorate/sandbox/internal/project";
import type { Doubt } from "../../jobs/project-check.ts";
import { isDataFile } from "../../programs/identify/data-files.ts";
import { isHidden, isSecretFile } from "../secrets.ts";
import { spellData } from "../spell-data.ts";
import type { OptionSpelling } from "../types.ts";
import type { CollectedProject } from "./collect-project.ts";
import { formatNames } from "./describe-gaps.ts";
import { isInside, toRelative } from "./disk.ts";
import type { Gap } from "./find-gaps.ts";
import type { Layout } from "./layout.ts";
import { listNames, readStart, stat } from "./local-files.ts";
import { toPackagePath } from "./package-path.ts";

const READS_VARIABLES = /\b(environ|getenv|ENV)\b|\b(process|quorate)\.env\b|\benv\b[^;\n]*= *process\b/;
/** These describe this computer, which no job has. */
const PLACES = ["HOME", "PATH", "PWD", "TMPDIR"];
const STANDARD_INPUT =
  /\b(sys|process)\.stdin\b|(?<![.\w])input\(|\breadFileSync\(\s*0\b|\/dev\/stdin|\binput\.(text|bytes)\(|\bio\.(read|lines)\(|\bSTDIN\b|\$stdin\b|\bgets\b/;
/** A file's start is enough to show whether a program reads it. */
const SAMPLE_BYTES = 131_072;
const MAX_SAMPLES = 200;

/** Whether a gap is a folder that the program listed, or a hidden file, that a package could have. */
export function isDoubtful({ kind, path }: Gap, { top, language }: Layout): boolean {
  // A launcher has one folder above the project.
  const reach = language === "other" ? top : dirname(top);
  return (kind === "listed" || (kind === "unsent" && isHidden(path))) && isInside(reach, resolve(path));
}

/** @param gaps Those that are {@link isDoubtful}. */
export function findFileDoubts(gaps: readonly Gap[], layout: Layout, spelling: OptionSpelling): readonly Doubt[] {
  const unsent = gaps.flatMap(({ path, names = [] }) => names.map((name) => join(path, name)));
  const isKeptBack = (path: string): boolean =>
    layout.leftOut.has(resolve(path)) || isHidden(basename(path)) || isSecretFile(basename(path), path);
  const listed = unsent.filter((path) => !isKeptBack(path) && !describesFolder(path));
  const leftOut = unsent.filter((path) => isKeptBack(path) && (layout.leftOut.has(resolve(path)) || isDataFile(path)));
  const hidden = gaps.flatMap(({ kind, path }) => (kind === "unsent" ? path : []));

  const toDoubt = (paths: readonly string[], describe: (names: string) => string, more = {}): readonly Doubt[] =>
    paths.length === 0
      ? []
      : [{ message: describe(formatNames(paths)), supply: (pkg) => withSamples(pkg, paths, layout), ...more }];

  return [
    ...toDoubt(
      listed,
      (names) =>
        `The program lists a folder, where it doesn't find ${names}. ` +
        `Send what it should read, as with ${spellData(listed[0] ?? "", spelling)}, and move the rest away.`,
    ),
    ...toDoubt(
      leftOut,
      (names) =>
        `The program would read ${names}, which may hold a secret and wasn't sent. ` +
        "Move that away. If it's no secret, send it by naming the file itself.",
      // Such a name may be missing from a listing. Only its content counts.
      { control: (pkg: Package) => withSamples(pkg, leftOut, layout, 0) },
    ),
    ...toDoubt(
      hidden,
      (names) =>
        `The program looks for ${names}, which is hidden, and so wasn't sent. Providers can read all that they get, ` +
        `so pass only what is no secret, with ${spelling.option("env")} or ${spelling.option("args")}.`,
    ),
  ];
}

/** The variables and the standard input that the program's own code mentions, and that its package lacks. */
export function findShellDoubts(
  { layout, code, isBuilt }: CollectedProject,
  { manifest }: Package,
  spelling: OptionSpelling,
): readonly Doubt[] {
  const isCompiled = layout.language === "other" && manifest.shared === undefined;
  if (isCompiled || isBuilt) return [];

  const own = [...code].filter((file) => file !== layout.helper && !file.endsWith(".json"));
  const text = own.map((file) => layout.disk.readText(file)).join("\n");
  const doubts: Doubt[] = [];

  // biome-ignore lint/plugin: only a local run gets them, to show whether the program needs what this shell has.
  const shell = process.env;
  const words = READS_VARIABLES.test(text) ? (text.match(/\b[A-Za-z]\w*/g) ?? []) : [];
  const usesZone = layout.language !== "other" && /date|time/i.test(text) && !/UTC/.test(shell.TZ ?? "");
  const names = [...new Set([...words, ...(usesZone ? ["TZ"] : [])])];
  const lost = names.filter(
    (name) => Object.hasOwn(shell, name) && !Object.hasOwn(manifest.env, name) && !PLACES.includes(name),
  );
  if (lost.length > 0) {
    const env = { ...manifest.env, ...Object.fromEntries(lost.map((name) => [name, shell[name] as string])) };
    doubts.push({
      message: `Your shell sets ${formatNames(lost)}, but a job only gets the variables of ${spelling.option("env")}.`,
      supply: (pkg) => ({ ...pkg, manifest: { ...pkg.manifest, env } }),
    });
  }

  const hasInput = manifest.stdin !== undefined || manifest.tasks?.some((task) => task.stdin !== undefined);
  if (!hasInput && STANDARD_INPUT.test(text)) {
    const stdin = "quorate-stdin";
    doubts.push({
      message: `The program reads standard input, which is empty without ${spelling.option("stdin")}.`,
      supply: (pkg) => ({ manifest: { ...pkg.manifest, stdin }, files: new Map(pkg.files).set(stdin, utf8("1\n2\n")) }),
    });
  }
  return doubts;
}

/** A program folder's settings and its expected result are no input. */
function describesFolder(path: string): boolean {
  return /^(quorate\.json|expected\.\w+)$/.test(basename(path)) && stat(join(path, "../quorate.json")) !== undefined;
}

/** Adds the start of each file, and of the first ones in each folder. */
function withSamples(pkg: Package, paths: readonly string[], { cwd, language }: Layout, bytes = SAMPLE_BYTES): Package {
  const files = new Map(pkg.files);
  const most = Math.min(MAX_FILES, files.size + MAX_SAMPLES);

  const waiting = paths.map((path) => resolve(path));
  for (const path of waiting) {
    if (files.size >= most) break;

    const found = stat(path);
    if (found?.isDirectory() && waiting.length < 10 * MAX_SAMPLES)
      waiting.push(...listNames(path).map((name) => join(path, name)));

    const name = toRelative(cwd, path);
    const fits = isSafeFileName(language === "other" ? name : encodeName(name));
    const sample = found?.isFile() && fits ? readSample(path, bytes) : undefined;
    if (sample !== undefined) files.set(language === "other" ? name : toPackagePath(name), sample);
  }
  return { manifest: pkg.manifest, files };
}

/** Undefined for a file that can't be read, which a native run couldn't read either. */
function readSample(path: string, bytes: number): Uint8Array | undefined {
  try {
    return new Uint8Array(readStart(path, bytes));
  } catch {
    return undefined;
  }
}
