// Inline script metadata, PEP 723. Tools write the author's own versions there, so one that no interpreter has is no error.
import { needsNewer, satisfies } from "./specifiers.ts";
import { CURRENT_PYTHON, DEFAULT_PYTHON, PYTHONS, type Python } from "./versions.ts";
import { describeMissingPackage, describeUnmetVersion, describeUnreadableHeader, UNCLOSED_HEADER } from "./wording.ts";

type Script = {
  readonly source: string;
  readonly python: Python;
  readonly fileNames: readonly string[];
  readonly hasPandas: boolean;
  readonly isProject?: boolean;
};

type Problem = {
  readonly warning: string;
  readonly conflict: string;
  readonly isUnmetVersion?: true;
  readonly isTooOld?: boolean;
};

const OPENING = /^# \/\/\/ script *$/m;
const BLOCK = /^# \/\/\/ script *\n((?:#(?: .*)?\n)*?)# \/\/\/ *$/m;
const STRING = /"(?:[^"\\\n]|\\.)*"|'[^'\n]*'/g;
const REQUIREMENT = /^\s*([\w.-]+)\s*(?:\[[^\]]*\])?\s*\(?([^;()]*)\)?\s*(?:;(.*))?$/;
const COMPARISON = /^\s*(\w+)\s*([<>=!~]+)\s*["']([^"']*)["']\s*$/;

const MARKERS: ReadonlyMap<string, string> = new Map([
  ["implementation_name", "cpython"],
  ["os_name", "posix"],
  ["platform_system", "wasi"],
  ["sys_platform", "wasi"],
]);

/** Lists what a script's header asks for and the sandbox doesn't have. */
export function findHeaderWarnings(script: Script): readonly string[] {
  return checkHeader(script).map(({ warning }) => warning);
}

/** Says why a Python doesn't meet a header. Packages that aren't built in don't count. */
export function findHeaderConflicts(script: Pick<Script, "source" | "python" | "hasPandas">): readonly string[] {
  return checkHeader({ ...script, fileNames: [], isProject: true }).map(({ conflict }) => conflict);
}

/** Lists the Pythons with the versions that a header asks for, oldest first. Packages that aren't built in don't count. */
export function listFittingPythons(script: Pick<Script, "source" | "hasPandas">): readonly Python[] {
  const fits = (python: Python): boolean =>
    !checkHeader({ ...script, python, fileNames: [] }).some(({ isUnmetVersion }) => isUnmetVersion);
  return PYTHONS.filter(fits);
}

/**
 * The oldest Python that meets a header. If none does, the current one if the default is too old for any part of it.
 * Published rules hashes depend on this choice.
 */
export function choosePython(script: Pick<Script, "source" | "hasPandas">): Python {
  const problems = checkHeader({ ...script, python: DEFAULT_PYTHON, fileNames: [] });
  return listFittingPythons(script)[0] ?? (problems.some(({ isTooOld }) => isTooOld) ? CURRENT_PYTHON : DEFAULT_PYTHON);
}

function checkHeader(script: Script): readonly Problem[] {
  const source = script.source.replaceAll("\r\n", "\n");
  const block = BLOCK.exec(source)?.[1];
  if (block === undefined)
    return OPENING.test(source)
      ? [{ warning: UNCLOSED_HEADER, conflict: "it isn't closed by # ///, or has a line without #" }]
      : [];

  const toml = block.replace(/^#/gm, "").replace(new RegExp(`(${STRING.source})|#.*`, "g"), "$1");
  const [topLevel = ""] = toml.split(/^ *\[/m);

  const check = (key: string, findUnmet: (value: string) => readonly Problem[]): readonly Problem[] =>
    readStrings(topLevel, key)?.flatMap(findUnmet) ?? [
      { warning: describeUnreadableHeader(key), conflict: `${key} can't be read` },
    ];
  return [
    ...check("requires-python", (specifier) => checkVersion("Python", script.python.version, specifier)),
    ...check("dependencies", (requirement) => checkDependency(script, requirement)),
  ];
}

/** Reads a TOML key whose value is a string or an array of strings. Undefined for any other value. */
function readStrings(toml: string, key: string): readonly string[] | undefined {
  const [, rest] = toml.split(new RegExp(`^ *["']?${key}["']? *= *`, "m"));
  if (rest === undefined) return [];

  const value = new RegExp(`^(${STRING.source}|\\[(${STRING.source}|[\\s,])*\\]) *\\n`).exec(rest)?.[0];
  if (value === undefined) return undefined;
  return (value.match(STRING) ?? []).map((text) => text.slice(1, -1).replaceAll('\\"', '"'));
}

function checkDependency({ python, fileNames, hasPandas, isProject }: Script, requirement: string): readonly Problem[] {
  const [, given, specifier = "", marker = ""] = REQUIREMENT.exec(requirement) ?? [];
  if (given === undefined)
    return [{ warning: describeUnreadableHeader(requirement), conflict: `${requirement} can't be read` }];
  if (!mayApply(marker, python)) return [];

  const name = normalize(given);
  const wheels = fileNames.map((file) => /([^/-]+)-([^/-]+)-[^/]*\.whl$/.exec(file) ?? []);
  const wheel = wheels.find(([, project = ""]) => normalize(project) === name);
  const version = (hasPandas ? python.libraries.get(name) : undefined) ?? wheel?.[2];
  if (version !== undefined) return checkVersion(name, version, specifier.startsWith("@") ? "" : specifier.trim());

  const isSentAsSource = fileNames.some((file) => normalize(file.replace(/(\/.*)?\.py$/, "")) === name);
  // The interpreters have the time zone database.
  return isProject || isSentAsSource || name === "tzdata"
    ? []
    : [{ warning: describeMissingPackage(name), conflict: name }];
}

function checkVersion(name: string, version: string, specifier: string): readonly Problem[] {
  const isMet = satisfies(version, specifier);
  if (isMet === undefined)
    return [
      { warning: describeUnreadableHeader(`${name} ${specifier}`), conflict: `${name} ${specifier} can't be read` },
    ];
  if (isMet) return [];

  const warning = describeUnmetVersion(`${name} ${specifier}`, `${name} ${version}`);
  return [
    {
      warning,
      conflict: `it asks for ${name} ${specifier}`,
      isUnmetVersion: true,
      isTooOld: needsNewer(version, specifier),
    },
  ];
}

/** False only for an environment marker that surely excludes the sandbox. */
function mayApply(marker: string, { version }: Python): boolean {
  const markers = new Map([
    ...MARKERS,
    ["python_version", version.replace(/\.\d+$/, "")],
    ["python_full_version", version],
  ]);
  const mayHold = (comparison: string): boolean => {
    const [, variable = "", operator, wanted] = COMPARISON.exec(comparison) ?? [];
    const value = markers.get(variable);
    if (value === undefined) return true;
    return satisfies(value, `${operator}${wanted}`) ?? (value === wanted) === (operator === "==");
  };
  return marker.includes("(") || marker.split(" or ").some((choice) => choice.split(" and ").every(mayHold));
}

function normalize(name: string): string {
  return name.toLowerCase().replace(/[-_.]+/g, "-");
}
