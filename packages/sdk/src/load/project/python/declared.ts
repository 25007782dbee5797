// The dependencies that a Python project declares, to name one that's missing. Nothing here changes a package.
import { readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { shellWord } from "@quorate/core/internal";
import { parse } from "smol-toml";
import type { OptionSpelling } from "../../types.ts";
import type { MissingDependency } from "../collected.ts";
import { type Disk, isInside, listAncestors, toRelative } from "../disk.ts";
import { stat } from "../local-files.ts";
import { type Environment, normalizeName, parseRequirement } from "./environment.ts";
import { findModule } from "./find-module.ts";

type Layout = Readonly<Record<"entry" | "cwd" | "top", string>> & { readonly disk: Disk };

/** `install` is undefined if pip can install the requirement by itself. */
type Declared = { readonly requirement: string; readonly file: string; readonly install?: string | undefined };

type Toml = {
  readonly dependencies?: unknown;
  readonly packages?: object;
  readonly project?: { readonly dependencies?: unknown };
  readonly tool?: { readonly poetry?: { readonly dependencies?: object } };
};

/** Well-known distributions that aren't named after their module. */
const DISTRIBUTIONS: ReadonlyMap<string, string> = new Map([
  ["bs4", "beautifulsoup4"],
  ["crypto", "pycryptodome"],
  ["pil", "pillow"],
  ["sklearn", "scikit-learn"],
]);

/** @param modules The top-level names that the project imports, and that weren't found. */
export function findMissing(
  layout: Layout,
  environment: Environment | undefined,
  modules: readonly string[],
  spelling: OptionSpelling,
): readonly MissingDependency[] {
  if (modules.length === 0) return [];

  const folder = environment === undefined ? ".venv" : toRelative(layout.cwd, environment.folder);
  const create = environment === undefined ? "python3 -m venv .venv && " : "";
  const pip = `${create}${shellWord(`${folder}/${process.platform === "win32" ? "Scripts" : "bin"}/python`)} -m pip install`;
  const declared = listDeclared(layout, pip);

  return modules.flatMap((imported) => {
    const outside = environment?.outsidePaths.find((path) => findModule(layout.disk, imported, [path])?.file);
    if (outside !== undefined) {
      const option = spelling.option("env", `PYTHONPATH=${toRelative(layout.cwd, outside)}`);
      return [
        { imported, message: `${imported} is an editable install outside the project. To send it, add ${option}.` },
      ];
    }

    const name = normalizeName(imported);
    const names = [name, `py${name}`, `python-${name}`, `${name}-py`, DISTRIBUTIONS.get(name)];
    const found = declared.find(({ requirement }) => names.includes(parseRequirement(requirement) ?? ""));
    if (found === undefined) return [];

    const { requirement, file, install = `${pip} ${shellWord(requirement)}` } = found;
    const message =
      `${parseRequirement(requirement)} is declared in ${toRelative(layout.cwd, file)}, but isn't installed in the ` +
      `project's virtual environment. Install it with: ${install}`;
    return [{ imported, message }];
  });
}

function listDeclared({ entry, cwd, top, disk }: Layout, pip: string): readonly Declared[] {
  const header = /^# \/\/\/ script\r?\n((?:#.*\r?\n)*?)# \/\/\/\r?$/m.exec(disk.readText(entry) ?? "")?.[1] ?? "";
  const inHeader = toStrings(parseToml(header.replaceAll(/^#/gm, "")).dependencies).map((requirement) => ({
    requirement,
    file: entry,
  }));

  const folders = new Set(
    [...listAncestors(cwd), ...listAncestors(dirname(entry))].filter((each) => isInside(top, each)),
  );
  const inFiles = [...folders].flatMap((folder) => {
    const read = (name: string): string =>
      stat(join(folder, name))?.isFile() ? readFileSync(join(folder, name), "utf8") : "";
    const declare = (name: string, requirements: readonly string[], install?: string): Declared[] =>
      requirements.map((requirement) => ({ requirement, file: join(folder, name), install }));

    const { project, tool } = parseToml(read("pyproject.toml"));
    const poetry = "POETRY_VIRTUALENVS_IN_PROJECT=true poetry install";
    const requirements = shellWord(toRelative(cwd, join(folder, "requirements.txt")));
    return [
      ...declare("requirements.txt", read("requirements.txt").split(/\r?\n/), `${pip} -r ${requirements}`),
      ...declare("pyproject.toml", toStrings(project?.dependencies), stat(join(folder, "uv.lock")) && "uv sync"),
      ...declare("pyproject.toml", Object.keys(tool?.poetry?.dependencies ?? {}), poetry),
      ...declare(
        "Pipfile",
        Object.keys(parseToml(read("Pipfile")).packages ?? {}),
        "PIPENV_VENV_IN_PROJECT=1 pipenv install",
      ),
    ];
  });
  return [...inHeader, ...inFiles];
}

/** Python runs a script whatever these files hold, so one that can't be read declares nothing. */
function parseToml(text: string): Toml {
  try {
    return parse(text);
  } catch {
    return {};
  }
}

function toStrings(value: unknown): readonly string[] {
  return Array.isArray(value) ? value.map(String) : [];
}
