// Finds scripts that could run a data file, whose content no requirement covers. It searches their text, comments
// included, and matches too much rather than too little. The rules hash doesn't depend on it, so it can be refined.
import { isDataFile } from "../identify/data-files.ts";
import { isLauncher } from "../identify/interpreters.ts";
import { type IdentifiedJob, listDataFiles } from "./coverage.ts";
import { listProjectCode } from "./project-code.ts";

/** A way to run a file. If `pattern` captures no `path`, it could be any file that `spares` doesn't match. */
type Loader = { readonly pattern: string; readonly spares?: RegExp };

const { raw } = String;

const COMMENT = raw`//.*$|/\*(?:[^*]|\*(?!/))*\*/`;
const GAP = raw`(?:\s|${COMMENT})*`;
const STRING = raw`"(?:[^"\\\n]|\\[^])*"|'(?:[^'\\\n]|\\[^])*'`;
/** A string without escapes or interpolation. */
const PATH = raw`(?<quote>["'\x60])(?<path>[\w./:@ -]*)\k<quote>`;
const CALL = raw`${GAP}\((?:${GAP}${PATH}${GAP}[,)])?`;
const BINDINGS = raw`(?:${COMMENT}|${STRING}|[^;()=/"'])*?`;
/** Starts a name that isn't a method's, such as `json.load`, and isn't being defined. */
const GLOBAL = raw`(?<![\w.:]|\b(?:def|function) )`;

const EVAL: Loader = { pattern: raw`\b(?:eval|Function)${GAP}\((?!["']return this["']\))|\beval\)` };

/** By the first word of a program's language. */
const LOADERS: Readonly<Record<string, readonly Loader[]>> = {
  JavaScript: [
    // The engine ignores import attributes, so it runs JSON and text too.
    { pattern: raw`\bimport${GAP}(?:${PATH}|["'][^"'\n]*(?:\\|\.\w))` },
    { pattern: raw`\b(?:import|export)\b(?=${BINDINGS}\bfrom${GAP}(?:${PATH}|["']))` },
    { pattern: raw`\bimport${CALL}` },
    // Without a call, it's an alias, unless it's a feature test or a word in a sentence.
    { pattern: raw`(?<!typeof )\brequire\b(?!\.main\b| +\w)(?:${CALL})?`, spares: /\.json$/ },
    EVAL,
  ],
  Lua: [
    { pattern: raw`\b(?:dofile|loadfile)\b(?:\s*${PATH})?(?!\s*\()` },
    { pattern: raw`\b(?:dofile|loadfile)${CALL}` },
    { pattern: raw`${GLOBAL}load\s*\(` },
    { pattern: raw`\bpackage\.path\b.*\?(?!(?:/init)?\.lua)` },
  ],
  Python: [
    { pattern: raw`${GLOBAL}(?:exec|eval)\s*\(` },
    { pattern: raw`\b(?:run_path|SourceFileLoader|zipimporter|read_pickle|(?:pickle|marshal)\.loads?)\b` },
  ],
  Ruby: [
    { pattern: raw`(?:${GLOBAL}|Kernel\.)load${CALL}` },
    { pattern: raw`(?:^|[;{|]|Kernel\.)[ \t]*load +(?:${PATH} *$|[\w"'@$])` },
    { pattern: raw`\b(?:(?:instance_|class_|module_)?eval|Marshal\.load|ERB\.new)\b` },
  ],
  SQLite: [{ pattern: raw`^[ \t]*\.read?\b(?: +(?<path>[\w./-]+) *$)?` }],
};

/** Environment variables that tell an interpreter what to load. */
const LOADER_VARIABLE = /^(LUA_(INIT|PATH)|PYTHON(PATH|STARTUP|INSPECT)|RUBYOPT)/;

/** How esbuild hands `require` to a bundle. */
const BUNDLED_REQUIRE = `var __require = /* @__PURE__ */ ((x) => typeof require !== "undefined" ? require : typeof Proxy !== "undefined" ? new Proxy(x, {
  get: (a, b) => (typeof require !== "undefined" ? require : a)[b]
}) : x)(function(x) {
  if (typeof require !== "undefined") return require.apply(this, arguments);
  throw Error('Dynamic require of "' + x + '" is not supported');
});`;

/** Lists the data files that custom code could run. Only call it for a program that the user chose or requires. */
export function listRunnableData(job: IdentifiedJob): readonly string[] {
  const { manifest, files, program } = job;
  const data = listDataFiles(job);
  if (program.kind === "ready" || data.length === 0) return [];

  // In a project, no import reaches a data file.
  const projectCode = program.file.startsWith("quorate-project.") ? listProjectCode(job) : undefined;
  if (projectCode === undefined && Object.keys(manifest.env).some((name) => LOADER_VARIABLE.test(name))) return data;

  const language = program.language.split(" ")[0] as string;
  const isLaunched = projectCode !== undefined || isLauncher(manifest.shared?.[manifest.program]?.cid ?? "");
  const loaders = isLaunched && language === "JavaScript" ? [EVAL] : LOADERS[language];
  if (loaders === undefined) return [];

  const read = (name: string): string => new TextDecoder().decode(files.get(name));
  const scripts = [
    ...(projectCode ?? [read(program.file)]),
    ...(program.loadsModules ? program.otherCode.map(read) : []),
  ];
  const sources = scripts.map((script) => unwrapRequire(decodeLetters(script)));
  const loaded = new Set(sources.flatMap((source) => loaders.flatMap((loader) => listLoaded(source, loader, data))));
  return data.filter((name) => loaded.has(name));
}

function listLoaded(source: string, { pattern, spares }: Loader, data: readonly string[]): readonly string[] {
  const paths = [...source.matchAll(new RegExp(pattern, "gm"))].map(({ groups }) => groups?.path);
  return data.filter((name) => !spares?.test(name) && paths.some((path) => mayOpen(path, name)));
}

/** Any segment counts, because `a.txt/b/..` is `a.txt`. */
function mayOpen(path: string | undefined, name: string): boolean {
  if (path === undefined || path.endsWith("dev/stdin")) return true;
  return path.split("/").some((segment) => isDataFile(segment) && `/${name}`.endsWith(`/${segment}`));
}

/** That alias is known, so its uses count as those of `require`. esbuild names each module's wrapper like it. */
function unwrapRequire(source: string): string {
  if (!source.includes(BUNDLED_REQUIRE)) return source;
  return source.replace(BUNDLED_REQUIRE, ";").replaceAll(/(?<!=> function )\b__require\b/g, "require");
}

/** JavaScript allows escapes in names. */
function decodeLetters(source: string): string {
  return source.replaceAll(/\\u(?:00([4-7][\da-f])|\{0*([4-7][\da-f])\})/gi, (escaped, fixed, braced) => {
    const character = String.fromCharCode(Number.parseInt(fixed ?? braced, 16));
    return /\w/.test(character) ? character : escaped;
  });
}
