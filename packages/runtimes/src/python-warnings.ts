import { ownFiles, type Package } from "@quorate/core";
import { runtimeOf, runtimes } from "./catalog.ts";

/**
 * Finds what a Python script would get wrong without an error. The package's program may be the script or its
 * interpreter.
 */
export function findPythonWarnings(pkg: Package): string[] {
  const { program, args, env } = pkg.manifest;
  const runtime = runtimes.find((each) => each.program === program) ?? runtimeOf(program, pkg.files);
  if (!runtime?.endings.includes(".py")) return [];
  const names = ownFiles(pkg);
  // With --runtime, the script can have any name.
  const script = runtime.program === program ? args[runtime.args.length] : program;
  const text = names
    .filter((name) => name === script || name.endsWith(".py"))
    .map((name) => new TextDecoder().decode(pkg.files.get(name)))
    .join("\n");
  const warnings: string[] = [];
  // That interpreter always has numpy loaded, and one int64 in a script says nothing about its other arrays.
  if (runtime.modules?.includes("numpy")) {
    warnings.push(
      "numpy's default integer has 32 bits here, and silently wraps around above 2,147,483,647. That includes " +
        "columns of pandas that come from numpy, such as by np.where or np.arange. " +
        'Use "int64" as the dtype wherever numbers can get that large.',
    );
    for (const name of names.filter((each) => /(^|\/)(numpy|pandas)-[^/]*\.whl$/.test(each)))
      warnings.push(`${name} isn't used: scripts get the built-in numpy 1.24 and pandas 1.5. Leave it out.`);
  }
  if (/\bsys\.maxsize\b|\bfrom sys import .*\bmaxsize\b/.test(text))
    warnings.push(
      "sys.maxsize is only 2,147,483,647 here. If it stands for a very large number, use math.inf or 2**63 - 1.",
    );
  if (/["']localtime\\?["']/.test(text) && /\bsqlite3\b/.test(text) && (env.TZ !== undefined || /\bTZ\b/.test(text)))
    warnings.push("SQLite's 'localtime' ignores TZ here, and is always UTC. Convert times with zoneinfo instead.");
  if (text.includes("\0"))
    warnings.push("A script seems to be saved as UTF-16, which Python can't read. Save it as UTF-8.");
  return warnings;
}
