import type { Package } from "@quorate/core";
import { importRuntimes } from "../import-runtimes.ts";
import type { CollectedProject } from "./collect-project.ts";
import { toRelative } from "./disk.ts";

/** Says how a project runs, and lists all that is sent. */
export function describeSent({ layout, code, dependencies, command, stdin }: CollectedProject): string {
  const toNames = (files: Iterable<string>): string[] => [...files].map((file) => toRelative(layout.cwd, file)).sort();
  const data = toNames([...layout.data].filter((file) => !code.has(file)));

  const groups = {
    code: toNames(code),
    data: stdin === undefined ? data : [...data, "standard input"],
    dependencies: [...new Set(dependencies)].sort(),
  };
  const lines = Object.entries(groups).flatMap(([label, names]) =>
    names.length === 0 ? [] : `  ${label}: ${names.join(", ")}`,
  );
  return [`The project runs as "${command}". A job sends this to its providers:`, ...lines].join("\n");
}

/** Warns if the sandbox has another major version of numpy or pandas than the project. */
export async function findVersionWarnings(
  pkg: Package,
  { installedVersions }: CollectedProject,
): Promise<readonly string[]> {
  if (installedVersions === undefined) return [];

  const versions = (await importRuntimes())?.describeVersions(pkg) ?? "";
  return Array.from(versions.matchAll(/(numpy|pandas) (\d+)[\d.]*/g)).flatMap(([sandbox, name = "", major]) => {
    const installed = installedVersions.get(name);
    if (installed === undefined || installed.split(".")[0] === major) return [];
    return `The project has ${name} ${installed}, but the program gets the sandbox's ${sandbox}. Compare the result with your own.`;
  });
}
