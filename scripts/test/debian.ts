// Debian packages that the tests need beyond Node: the one list of them, and how they come onto the machine.
import { spawnSync } from "node:child_process";
import { existsSync } from "node:fs";
import { delimiter, join } from "node:path";

/** A Debian package and the program by which it is recognised. */
export type DebianPackage = { readonly name: string; readonly program: string; readonly why: string };

/** Everything that `npm test` needs from Debian. */
export const debianPackages: readonly DebianPackage[] = [
  { name: "bubblewrap", program: "bwrap", why: "the stronger isolation of the sandbox" },
  { name: "postgresql", program: "pg_ctlcluster", why: "imports, workers and standbys on a real server" },
  { name: "chromium-headless-shell", program: "chromium-headless-shell", why: "the tests of the web app" },
];

/** What {@link ensureDebianPackages} uses of the machine; tests put their own in. */
export type Machine = {
  readonly path: string;
  readonly isRoot: boolean;
  /** Runs a program; true if it exits with 0. */
  run(argv: readonly string[]): boolean;
};

/** The machine that this process runs on. */
export const thisMachine: Machine = {
  path: process.env.PATH ?? "",
  isRoot: process.getuid?.() === 0,
  run: ([program = "", ...args]) => {
    const env = { ...process.env, DEBIAN_FRONTEND: "noninteractive" };
    // Its words go to standard error: standard output may be read by a program.
    return spawnSync(program, args, { env, stdio: ["ignore", 2, 2] }).status === 0;
  },
};

function has(machine: Machine, program: string): boolean {
  // /usr/sbin and the like are on root's path only, and that is where some tools live.
  const folders = [...machine.path.split(delimiter), "/usr/sbin", "/sbin"];
  return folders.some((folder) => existsSync(join(folder, program)));
}

/**
 * Installs the missing Debian packages if this process may, by `apt-get` as root or through a sudo that asks for no password. Returns
 * undefined when all are there, else the line to paste into a shell.
 */
export function ensureDebianPackages(
  machine: Machine,
  say: (line: string) => void,
  packages: readonly DebianPackage[] = debianPackages,
): string | undefined {
  const missing = packages.filter(({ program }) => !has(machine, program));
  if (missing.length === 0) return undefined;
  const names = missing.map(({ name }) => name);
  const prefix = machine.isRoot ? [] : ["sudo", "-n"];
  const maySudo = (): boolean => has(machine, "sudo") && machine.run(["sudo", "-n", "true"]);
  if (has(machine, "apt-get") && (machine.isRoot || maySudo())) {
    say(`Installing from Debian: ${missing.map(({ name, why }) => `${name} (${why})`).join(", ")}`);
    // A new machine often updates itself just then, and apt-get would fail at once instead of waiting for it.
    const wait = ["-o", "DPkg::Lock::Timeout=300"];
    const install = [...prefix, "apt-get", "install", "-y", "-qq", ...wait, "--no-install-recommends", ...names];
    // The package lists of a fresh container are empty; those of a used machine mostly do.
    if (machine.run(install)) return undefined;
    if (machine.run([...prefix, "apt-get", "update", "-qq"]) && machine.run(install)) return undefined;
  }
  const sudo = machine.isRoot ? "" : "sudo ";
  return `${sudo}apt-get update && ${sudo}apt-get install -y ${names.join(" ")}`;
}
