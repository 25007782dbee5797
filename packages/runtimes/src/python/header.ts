// Inline script metadata, PEP 723. Tools write the author's own versions there, so a script often runs all the same.
import type { PythonScript } from "./script.ts";
import { BUILT_IN, PYTHON_VERSION, satisfies } from "./versions.ts";
import { describeMissingPackage, describeUnmetVersion, describeUnreadableHeader } from "./wording.ts";

const BLOCK = /^# \/\/\/ script *\n((?:#(?: .*)?\n)*?)# \/\/\/ *$/m;
const STRING = /"(?:[^"\\\n]|\\.)*"|'[^'\n]*'/g;
const REQUIREMENT = /^\s*([\w.-]+)\s*(?:\[[^\]]*\])?\s*\(?([^;()]*)\)?\s*(?:;(.*))?$/;
const COMPARISON = /^\s*(\w+)\s*([<>=!~]+)\s*["']([^"']*)["']\s*$/;

const MARKERS: ReadonlyMap<string, string> = new Map([
  ["python_version", PYTHON_VERSION.replace(/\.\d+$/, "")],
  ["python_full_version", PYTHON_VERSION],
  ["implementation_name", "cpython"],
  ["os_name", "posix"],
  ["platform_system", "wasi"],
  ["sys_platform", "wasi"],
]);

/** Lists what a script's header asks for and the sandbox doesn't have. */
export function findHeaderWarnings(script: PythonScript): readonly string[] {
  const block = BLOCK.exec(script.source.replaceAll("\r\n", "\n"))?.[1] ?? "";
  const toml = block.replace(/^#/gm, "").replace(new RegExp(`(${STRING.source})|#.*`, "g"), "$1");
  const [topLevel = ""] = toml.split(/^ *\[/m);

  const check = (key: string, findUnmet: (value: string) => readonly string[]): readonly string[] =>
    readStrings(topLevel, key)?.flatMap(findUnmet) ?? [describeUnreadableHeader(key)];
  return [
    ...check("requires-python", (specifier) => checkVersion("Python", PYTHON_VERSION, specifier)),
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

function checkDependency({ fileNames, hasPandas }: PythonScript, requirement: string): readonly string[] {
  const [, given, specifier = "", marker = ""] = REQUIREMENT.exec(requirement) ?? [];
  if (given === undefined) return [describeUnreadableHeader(requirement)];
  if (!mayApply(marker)) return [];

  const name = normalize(given);
  const wheels = fileNames.map((file) => /([^/-]+)-([^/-]+)-[^/]*\.whl$/.exec(file) ?? []);
  const wheel = wheels.find(([, project = ""]) => normalize(project) === name);
  const version = (hasPandas ? BUILT_IN.get(name) : undefined) ?? wheel?.[2];
  if (version !== undefined) return checkVersion(name, version, specifier.startsWith("@") ? "" : specifier.trim());

  const isSentAsSource = fileNames.some((file) => normalize(file.replace(/(\/.*)?\.py$/, "")) === name);
  // The interpreters have the time zone database.
  return isSentAsSource || name === "tzdata" ? [] : [describeMissingPackage(name)];
}

function checkVersion(name: string, version: string, specifier: string): readonly string[] {
  const isMet = satisfies(version, specifier);
  if (isMet === undefined) return [describeUnreadableHeader(`${name} ${specifier}`)];
  return isMet ? [] : [describeUnmetVersion(`${name} ${specifier}`, `${name} ${version}`)];
}

/** False only for an environment marker that surely excludes the sandbox. */
function mayApply(marker: string): boolean {
  const mayHold = (comparison: string): boolean => {
    const [, variable = "", operator, wanted] = COMPARISON.exec(comparison) ?? [];
    const value = MARKERS.get(variable);
    if (value === undefined) return true;
    return satisfies(value, `${operator}${wanted}`) ?? (value === wanted) === (operator === "==");
  };
  return marker.includes("(") || marker.split(" or ").some((choice) => choice.split(" and ").every(mayHold));
}

function normalize(name: string): string {
  return name.toLowerCase().replace(/[-_.]+/g, "-");
}
