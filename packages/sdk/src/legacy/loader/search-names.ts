import { findSpacedNamesInUse, ownFiles, type Package, stripComments, utf8 } from "@quorate/core/internal";
import type { MapTask } from "../../tasks/package-tasks.ts";

type Names = ReadonlyMap<string, string>;
type Language = Parameters<typeof stripComments>[1];

/** The names whose spaces 0.4.0 kept, because the program's text or arguments mention them. */
export function searchSpacedNames(pkg: Package, names: Names): Names {
  const { args, env } = pkg.manifest;
  const own = ownFiles(pkg);
  // An interpreter gets its script as an argument.
  const program = [pkg.manifest.program, ...args].find((name) => own.includes(name)) ?? pkg.manifest.program;
  const ownArgs = program === pkg.manifest.program ? args : args.slice(args.indexOf(program) + 1);

  const job = { program, files: pkg.files, args: [...ownArgs, ...Object.values(env)] };
  const inUse = findSpacedNamesInUse([...names.values()], job);
  return new Map([...names].filter(([, spaced]) => inUse.includes(spaced)));
}

/** That search without comments. Where no preview can tell, it keeps the programs of 0.4.0 working. */
export function guessSpacedNames(pkg: Package, names: Names, tasks: readonly MapTask[] = []): Names {
  if (names.size === 0) return names;

  const files = new Map(pkg.files);
  for (const name of ownFiles(pkg)) {
    const language = /\.[cm]?(js|py|rb|lua|sql)$/.exec(name.toLowerCase())?.[1] as Language | undefined;
    if (language !== undefined)
      files.set(name, utf8(stripComments(new TextDecoder().decode(files.get(name)), language)));
  }

  const args = [...pkg.manifest.args, ...tasks.flatMap((task) => task.args)];
  return searchSpacedNames({ manifest: { ...pkg.manifest, args }, files }, names);
}
