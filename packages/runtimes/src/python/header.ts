// Inline script metadata, PEP 723.
import { satisfies } from "./specifiers.ts";
import type { Python } from "./versions.ts";

type Script = { readonly source: string; readonly python: Python; readonly hasPandas: boolean };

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

/** Says why a Python doesn't meet a header. Packages that aren't built in don't count. */
export function findHeaderConflicts(script: Script): readonly string[] {
  const source = script.source.replaceAll("\r\n", "\n");
  const block = BLOCK.exec(source)?.[1];
  if (block === undefined) return OPENING.test(source) ? ["it isn't closed by # ///, or has a line without #"] : [];

  const toml = block.replace(/^#/gm, "").replace(new RegExp(`(${STRING.source})|#.*`, "g"), "$1");
  const [topLevel = ""] = toml.split(/^ *\[/m);

  const check = (key: string, findConflicts: (value: string) => readonly string[]): readonly string[] =>
    readStrings(topLevel, key)?.flatMap(findConflicts) ?? [`${key} can't be read`];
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

function checkDependency({ python, hasPandas }: Script, requirement: string): readonly string[] {
  const [, given = "", specifier = "", marker = ""] = REQUIREMENT.exec(requirement) ?? [];
  const name = normalize(given);
  const version = hasPandas ? python.libraries.get(name) : undefined;
  if (version === undefined || !mayApply(marker, python)) return [];

  return checkVersion(name, version, specifier.startsWith("@") ? "" : specifier.trim());
}

function checkVersion(name: string, version: string, specifier: string): readonly string[] {
  const isMet = satisfies(version, specifier);
  if (isMet === undefined) return [`${name} ${specifier} can't be read`];
  return isMet ? [] : [`it asks for ${name} ${specifier}`];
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
