import { ownFiles, type Package } from "@quorate/core/internal";
import { runtimeOf, runtimes } from "./catalog.ts";
import { readOwnCode } from "./own-code.ts";

/** Calls that take a folder, in any of the languages. */
const FOLDER_CALL =
  /\b(Path|Pathname(\.new)?|path\.join|File\.join|make_?dirs|mkdir\w*|listdir|scandir|readdir\w*|walk|children|entries|chdir|rmtree|rm_rf)[( ]\s*/;
/** Comes before a folder's name in `base / "data"`, `join(base, "data")` and `DATA_DIR = "data"`. */
const FOLDER_CONTEXT = /\s\/\s*|\)\/|\b(path|File)\.join\([^"'\n]*|(dir|folder|path)\w*\s*=\s*/;

/** How a script asks for the current date, by file extension. */
const TODAY: Readonly<Record<string, RegExp>> = {
  ".py":
    /\.(today|now|utcnow)\(|\b(to_datetime|Timestamp|datetime64)\(["'](today|now)["']|\btime\.(localtime|gmtime|ctime|asctime)\(\)|\btime\.strftime\(["'][^"']*["']\)/,
  ".rb": /\b(Date|DateTime|Time)\.(today|now)\b/,
  ".lua": /\bos\.(time\(\)|date\((["'][^"']*["'])?\))/,
  ".sql": /'now'|\bcurrent_(date|timestamp)\b/i,
  // Not after a bundler's annotation: libraries have many that don't matter.
  ".js": /(?<!\*\/ )\bnew Date\(\)/,
};

function namesFolder(text: string, name: string): boolean {
  const whole = `(${FOLDER_CALL.source}|${FOLDER_CONTEXT.source})["'](\\./)?${name}["']`;
  return new RegExp(`["'\`](\\./)?${name}/|${whole}`, "i").test(text);
}

/**
 * Finds where a script relies on directories or clocks that differ in the sandbox. The package's program may be the
 * script or its interpreter.
 */
export function findEnvironmentWarnings(pkg: Package): string[] {
  const { program, args, env } = pkg.manifest;
  const runtime = runtimes.find((each) => each.program === program) ?? runtimeOf(program, pkg.files);
  const ending = runtime?.endings[0] ?? (/\.[cm]?js$/.test(program) ? ".js" : undefined);
  if (ending === undefined) return [];
  const script = runtime?.program === program ? args[runtime.args.length] : program;
  const names = ownFiles(pkg);
  const project = readOwnCode(pkg);
  const scripts = names.filter((name) => name === script || name.endsWith(ending));
  const text = (project?.sources ?? scripts.map((name) => new TextDecoder().decode(pkg.files.get(name)))).join("\n");

  // A project has ordinary folders.
  return [
    ...(project === undefined ? findFolderWarnings(text, ending, names) : []),
    ...findClockWarnings(text, ending, env),
  ];
}

function findFolderWarnings(text: string, ending: string, names: readonly string[]): string[] {
  const has = (folder: string): boolean => names.some((name) => name === folder || name.startsWith(`${folder}/`));
  const warnings: string[] = [];
  if (!has("data") && namesFolder(text, "data"))
    warnings.push(
      "No folder named data was sent, so data/ is another name for the folder with all your files: a listing " +
        "has them all, and new files land next to them. " +
        "Send the whole folder, or give it another name in your script.",
    );
  if (namesFolder(text, "tmp"))
    warnings.push("Files that are written to tmp/ don't come back. To keep them, give the folder another name.");
  const startsBelow =
    /chdir/.test(text) ||
    (/__file__|__dir__|require_relative/i.test(text) &&
      names.some((name) => name.endsWith(ending) && name.includes("/")));
  if (
    ending !== ".js" &&
    !startsBelow &&
    /["']\/?\.\.\/|(Path|listdir|walk|join)\(([^"'\n]*, *)?["']\.\.["']/.test(text)
  )
    warnings.push(
      "There's nothing above the working folder, so a pattern such as ../input/*.csv finds no files. " +
        "Leave out the ../ in your script.",
    );
  if (ending === ".rb" && has("usr"))
    warnings.push("Ruby's library hides your folder usr, so the script won't find its files. Give it another name.");
  return warnings;
}

function findClockWarnings(text: string, ending: string, env: Readonly<Record<string, string>>): string[] {
  const warnings: string[] = [];
  if (TODAY[ending]?.test(text))
    warnings.push("Today is always 1 January 2000 here. If your result depends on the date, pass it as an argument.");
  if (/\b(get[mc]time|st_[mc]time(_ns)?)\b|\.mtime(Ms)?\b/.test(text))
    warnings.push("Files have no real times here, so a script can't tell which is the newest. Go by their names.");
  const zone = env.TZ ?? (/\bENV\[["']TZ["']\]\s*=/.test(text) ? "set" : "UTC");
  if (ending !== ".py" && ending !== ".js" && !/^(Etc\/)?(UTC|GMT)0?$/.test(zone))
    warnings.push("Only Python and JavaScript follow TZ here. This script's local time is always UTC.");
  if (ending === ".lua" && /\bos\.setlocale\s*\(?\s*["'](?!C["'.])\w/.test(text))
    warnings.push("os.setlocale reports success here, but dates, numbers and sorting stay as in the C locale.");
  return warnings;
}
