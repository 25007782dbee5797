// The programs of `npm run test:full` that come from conda-forge, because Debian has none or an outdated one.
import { existsSync } from "node:fs";
import { join } from "node:path";
import { root } from "../lib/workspace.ts";
import { findProgram, type Machine, thisMachine } from "./debian.ts";

const PACKAGES = {
  seaweedfs: { program: "weed", why: "the S3 server for the tests of buckets" },
  caddy: { program: "caddy", why: "the TLS proxy of a launched market" },
  "docker-compose": { program: "docker-compose", why: "which validates a market's Compose file" },
  "go-nocgo": { program: "go", why: "which builds the Go template, and Geth" },
} as const;

export type CondaPackage = keyof typeof PACKAGES;

export const condaPackages: readonly CondaPackage[] = Object.keys(PACKAGES) as CondaPackage[];

const getPrefix = (name: CondaPackage): string => join(root, ".cache", name);

/** Returns the path of a package's program: the one on the PATH, or else the one that was installed here. */
export function findCondaProgram(
  name: CondaPackage,
  machine: Machine = thisMachine,
  prefix: string = getPrefix(name),
): string | undefined {
  const { program } = PACKAGES[name];
  const own = join(prefix, "bin", program);
  return findProgram(machine, program) ?? (existsSync(own) ? own : undefined);
}

/** @throws Error that says how to get the program. */
export function getCondaProgram(name: CondaPackage): string {
  const path = findCondaProgram(name);
  if (path === undefined) throw new Error(ensureCondaPackage(name, false));
  return path;
}

/**
 * Checks that a package is there. With `mayInstall` it's installed into `.cache`, if there is a `micromamba`.
 *
 * @returns Undefined if it's there, else a message that says how to get it.
 */
export function ensureCondaPackage(
  name: CondaPackage,
  mayInstall: boolean,
  machine: Machine = thisMachine,
  prefix: string = getPrefix(name),
): string | undefined {
  const install = ["micromamba", "create", "-y", "-p", prefix, "-c", "conda-forge", name];
  const isThere = (): boolean => findCondaProgram(name, machine, prefix) !== undefined;
  if (isThere()) return undefined;
  if (mayInstall && findProgram(machine, "micromamba") !== undefined && machine.run(install) && isThere())
    return undefined;

  const { program, why } = PACKAGES[name];
  return [
    `${name} is missing, ${why}.`,
    `Put its program \`${program}\` on the PATH, or install micromamba and run:`,
    `  ${install.join(" ")}`,
  ].join("\n");
}
