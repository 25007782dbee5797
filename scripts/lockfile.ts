// Keeps package-lock.json complete. npm omits an optional package that the registry doesn't carry (such as a mirror
// with only one platform's builds), and `npm ci` then rejects that lockfile. Such packages get an entry, which is
// skipped here because of its os and cpu. `--write` adds the integrity hashes that the registry has.
import { checkMain, keepFiles, prettyJson } from "./lib/check.ts";
import { type Lockfile, readLockfile } from "./lib/lockfile.ts";
import { npmRegistry, type Registry } from "./lib/registry.ts";
import { NODE_PACKAGES } from "./setup/platform.mjs";

const SYSTEMS = ["aix", "android", "darwin", "freebsd", "linux", "netbsd", "openbsd", "sunos", "win32"];
const PROCESSORS = ["x64", "arm64", "arm", "ia32"];

/**
 * Adds an entry for each platform-specific optional package. Throws if a missing package's name doesn't reveal its
 * platform, or if it's Node, whose entries only raise-node.ts changes.
 */
export function completeLockfile(lockfile: Lockfile): Lockfile {
  const packages = { ...lockfile.packages };
  for (const [path, entry] of Object.entries(lockfile.packages)) {
    for (const [name, version] of Object.entries(entry.optionalDependencies ?? {})) {
      if (packages[`${path}/node_modules/${name}`] ?? packages[`node_modules/${name}`]) continue;
      if (Object.values(NODE_PACKAGES).includes(name))
        throw new Error(`${name}@${version} is not in package-lock.json: restore its entry from git`);
      const words = name.replace("amd64", "x64").split(/[/-]/);
      const [os, cpu] = [SYSTEMS, PROCESSORS].map((known) => words.filter((word) => known.includes(word)));
      const glibc = words.includes("gnu") ? ["glibc"] : undefined;
      const libc = words.includes("musl") ? ["musl"] : glibc;
      if (os?.length !== 1 || cpu?.length !== 1 || !/^\d+\.\d+\.\d+$/.test(version))
        throw new Error(`${name}@${version} of ${path || "package.json"} is not in package-lock.json: run npm install`);
      const dev = entry.dev === true ? { dev: true } : {};
      packages[`node_modules/${name}`] = { version, cpu, ...dev, ...(libc && { libc }), optional: true, os };
    }
  }
  const sorted = Object.entries(packages).sort(([a], [b]) => a.localeCompare(b, "en"));
  return { ...lockfile, packages: Object.fromEntries(sorted) };
}

/** Adds the missing integrity hashes that the registry has. */
export function addHashes(lockfile: Lockfile, registry: Pick<Registry, "findIntegrity">): Lockfile {
  const packages = { ...lockfile.packages };
  for (const [path, { version, ...rest }] of Object.entries(packages)) {
    const folder = /.*node_modules\/(.+)$/.exec(path)?.[1];
    if (folder === undefined || version === undefined || rest.integrity !== undefined) continue;

    const integrity = registry.findIntegrity(rest.name ?? folder, version);
    if (integrity !== undefined) packages[path] = { version, integrity, ...rest };
  }
  return { ...lockfile, packages };
}

await checkMain(
  import.meta.url,
  "Checks that package-lock.json names the optional packages of every platform.",
  (write) => {
    const complete = completeLockfile(readLockfile());
    return keepFiles({ "package-lock.json": prettyJson(write ? addHashes(complete, npmRegistry) : complete) }, write);
  },
);
