import type { Package } from "@quorate/core";
import { readProject, toText } from "@quorate/sandbox/internal/project";

/** A project's own code, without its launcher and its dependencies. */
export type OwnCode = { readonly entry: string; readonly sources: readonly string[] };

/** Undefined for any package but a project's. */
export function readOwnCode(pkg: Package): OwnCode | undefined {
  const { project } = readProject(pkg) ?? {};
  if (project === undefined) return undefined;

  const own = project.files.filter(({ isDependency, path }) => !isDependency && !path.endsWith(".json"));
  const entry = toText(own.find(({ path }) => path === project.entry)?.source);
  return { entry, sources: own.map(({ source }) => toText(source)) };
}
