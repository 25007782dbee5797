// Finds the scripts and tables of the tests, docs and examples, so that a new one is compared without being listed.
import { existsSync, readFileSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { newestPrograms, programs } from "@quorate/programs";
import type { ProgramSource } from "@quorate/sdk/node";
import { isTestFile, repositoryFiles } from "../../../../scripts/lib/files.ts";
import { root } from "../../../../scripts/lib/workspace.ts";
import { type Call, EXAMPLE, withTable } from "./call.ts";
import { type Literal, listLiterals } from "./literals.ts";

const SCRIPT_FILE = /\.([cm]?js|py|rb|lua|sql)$/;
const TABLE_FILE = /\.(csv|tsv|xlsx?|ods|blt)$/;

/** How to tell the language of a script that has no file name. The first match counts. */
const LANGUAGES: Readonly<Record<string, RegExp>> = {
  "main.js": /\bexport default\b|\bconsole\.log\(|\bprocess\.stdout\b|^(?=.*\bprint\().*(\bconst |=>|\);$)/s,
  "main.lua": /^local \w|\bio\.(write|lines)\(/m,
  "main.rb": /^\s*(puts |require ["'])/m,
  "main.py": /^import [\w.]+(,| as |;|$)|^from [\w.]+ import |\bprint\(/m,
  "main.sql": /^\s*(select|with)\b[^$?]*;\s*$/i,
};

/** No release has these versions, so there is nothing to compare them with. */
const UNRELEASED: readonly string[] = ["stv@1.2", "reward-root@1.3"];

const read = (path: string): Buffer => readFileSync(join(root, path));

/** Collects calls from every file of the repository. The same call may be found several times. */
export function collectCalls(): readonly Call[] {
  const released = programs.filter(({ name, version }) => !UNRELEASED.includes(`${name}@${version}`));
  const examples = [...released, ...newestPrograms.map((program) => ({ ...program, version: undefined }))].map(
    ({ name, version, example }) => withTable(version ? `${name}@${version}` : name, example.text, example.file),
  );

  return [
    ...repositoryFiles().flatMap((origin) => findSources(origin).map((source) => ({ origin, source }))),
    ...examples.map((source) => ({ origin: EXAMPLE, source })),
  ];
}

function findSources(path: string): readonly ProgramSource[] {
  if (/^(scripts|test\/integration\/releases\/compare)\b/.test(path)) return [];
  if (basename(path) === "quorate.json") return readExample(path);
  if (path.endsWith(".md")) return toSources(listSnippets(path, read(path).toString()));
  if (!isTestFile(path) && !/^examples\/|\/request\/programs\//.test(path)) return [];

  if (path.endsWith(".ts")) return toSources(listLiterals(path, read(path).toString()));
  if (TABLE_FILE.test(path)) return newestPrograms.map(({ name }) => withTable(name, read(path), basename(path)));
  if (SCRIPT_FILE.test(path)) return [{ program: basename(path), files: { [basename(path)]: read(path) } }];
  return [];
}

function readExample(path: string): readonly ProgramSource[] {
  const { program, data = [], args, stdin, build } = JSON.parse(read(path).toString());
  if (build !== undefined && !existsSync(join(root, dirname(path), program))) return [];

  const names: readonly string[] = [program, ...data, ...(stdin === undefined ? [] : [stdin])];
  const files = Object.fromEntries(names.map((name) => [name, read(join(dirname(path), name))]));
  return [{ program, files, args, stdin }];
}

/** A page's code blocks, the strings in them, and the files that its shell commands write. */
function listSnippets(path: string, page: string): readonly Literal[] {
  const scopes = [page];
  const blocks = [...page.matchAll(/^```(js|ts|python|sql|csv)\n(.*?)^```/gms)].flatMap(([, language, text = ""]) =>
    language === "ts" || text.includes("quorate") ? listLiterals(path, text) : { text, scopes },
  );
  const printed = [...page.matchAll(/(?:printf|echo) '(.*)' > ?(\S+)/g)].map(([, text = "", file]) => ({
    text: text.replaceAll("\\n", "\n"),
    file,
    scopes,
  }));
  const typed = [...page.matchAll(/cat > (\S+) <<'(\w+)'\n(.*?)^\2/gms)].map(([, file, , text = ""]) => ({
    text,
    file,
    scopes,
  }));
  return [...blocks, ...printed, ...typed];
}

function toSources(literals: readonly Literal[]): readonly ProgramSource[] {
  return literals.flatMap((literal) => {
    const program = nameScript(literal);
    if (program !== undefined) return { program, files: { ...findData(literal, literals), [program]: literal.text } };
    return isTable(literal.text) ? findReaders(literal).map((name) => withTable(name, literal.text)) : [];
  });
}

function nameScript({ text, file = "" }: Literal): string | undefined {
  if (SCRIPT_FILE.test(file) && /\w[ (]/.test(text)) return file;
  return Object.entries(LANGUAGES).find(([, pattern]) => pattern.test(text))?.[0];
}

/** The files that a script names, each from the nearest place that has it. */
function findData(script: Literal, literals: readonly Literal[]): Record<string, string> {
  const words = new Set(script.text.match(/[a-z]+/gi));
  const named = literals.filter(({ file }) => words.has(file?.match(/[a-z]+/i)?.[0] ?? ""));
  const nearestLast = script.scopes
    .toReversed()
    .flatMap((scope) => named.filter((each) => each.scopes.includes(scope)));
  return Object.fromEntries(nearestLast.map(({ file, text }) => [file, text]));
}

/** Two lines in a row with the same delimiters, or a list under a short heading. */
function isTable(text: string): boolean {
  const lines = text.trim().split(/\r?\n/);
  if (lines.length < 2 || /[{}]|=>|;\s*$/.test(lines[0] ?? "")) return false;

  const hasColumns = [",", ";", "\t"].some((delimiter) => {
    const widths = lines.map((line) => line.replaceAll(/"[^"]*"/g, "").split(delimiter).length);
    return widths.some((width, index) => width > 1 && width === widths[index + 1]);
  });
  return hasColumns || (/^\p{L}+( \p{L}+)?$/u.test(lines[0] ?? "") && lines.every((line) => line.length < 50));
}

/** The ready programs that the nearest code names. `totals` takes almost any table, so it gets them all. */
function findReaders({ scopes }: Literal): readonly string[] {
  const names = newestPrograms.map(({ name }) => name);
  const nearest = scopes
    .map((scope) => names.filter((name) => new RegExp(`(^|["\`]|run )${name}["\`@: ]`).test(scope)))
    .find((found) => found.length > 0);
  return ["totals", ...(nearest ?? [])];
}
