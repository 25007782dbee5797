import { findRuntime } from "../catalog.ts";
import type { Runtime } from "../runtime.ts";

/** A version of Python. Each has a plain interpreter, and a larger one with numpy and pandas. */
export type Python = {
  /** The value of the `runtime` option that chooses it. */
  readonly name: "python-3.11" | "python-3.13";
  readonly version: string;
  /** What the larger interpreter adds, by name on PyPI. choose-runtime.test.ts asks the interpreters. */
  readonly libraries: ReadonlyMap<string, string>;
};

/** For scripts that ask for it. Its numpy overflows at 32 bits. */
const OLDER_PYTHON: Python = {
  name: "python-3.11",
  version: "3.11.2",
  libraries: new Map([
    ["numpy", "1.24.1"],
    ["pandas", "1.5.3"],
    ["python-dateutil", "2.8.2"],
    ["pytz", "2022.7.1"],
    ["six", "1.16.0"],
  ]),
};

export const CURRENT_PYTHON: Python = {
  name: "python-3.13",
  version: "3.13.5",
  libraries: new Map([
    ["numpy", "2.6.0"],
    ["pandas", "3.1.2"],
    ["python-dateutil", "4.0.0"],
    ["pytz", "2026.6"],
  ]),
};

/** Oldest first. */
export const PYTHONS: readonly Python[] = [OLDER_PYTHON, CURRENT_PYTHON];

/** Undefined for the interpreter of another language. */
export function getPython({ endings, version }: Runtime): Python | undefined {
  return PYTHONS.find((python) => python.version === version && endings.includes(".py"));
}

/** The version that a runtime's name chooses. `python` and `python-pandas` only name the language. */
export function findNamedPython(name: string | undefined): Python | undefined {
  return PYTHONS.find((python) => python.name === name?.replace(/-pandas$/, ""));
}

export function getCurrentRuntime(hasPandas: boolean): Runtime {
  return findRuntime(hasPandas ? `${CURRENT_PYTHON.name}-pandas` : CURRENT_PYTHON.name) as Runtime;
}

/** Such as `Python 3.11.2, pandas 1.5.3, numpy 1.24.1`. */
export function listVersions({ version, libraries }: Python, hasPandas: boolean): string {
  const shown = hasPandas ? ["pandas", "numpy"].map((name) => `${name} ${libraries.get(name)}`) : [];
  return [`Python ${version}`, ...shown].join(", ");
}
