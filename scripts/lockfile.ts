// Keeps package-lock.json complete. npm omits an optional package that the registry doesn't carry (such as a mirror
// with only one platform's builds), and `npm ci` then rejects that lockfile. Such packages get an entry without an
// integrity hash: it's skipped here because of its os and cpu, and resolved by npm on the platform that needs it.
import { checkMain, keepFiles, prettyJson } from "./lib/check.ts";
import { type Lockfile, readLockfile } from "./lib/lockfile.ts";

const SYSTEMS = ["aix", "android", "darwin", "freebsd", "linux", "netbsd", "openbsd", "sunos", "win32"];
const PROCESSORS = ["x64", "arm64", "arm", "ia32"];

/**
 * Adds an entry for each platform-specific optional package. Throws if a missing package's name doesn't reveal its
 * platform.
 */
export function completeLockfile(lockfile: Lockfile): Lockfile {
  const packages = { ...lockfile.packages };
  for (const [path, entry] of Object.entries(lockfile.packages)) {
    for (const [name, version] of Object.entries(entry.optionalDependencies ?? {})) {
      if (packages[`${path}/node_modules/${name}`] ?? packages[`node_modules/${name}`]) continue;
      const words = name.replace("amd64", "x64").split(/[/-]/);
      const [os, cpu] = [SYSTEMS, PROCESSORS].map((known) => words.filter((word) => known.includes(word)));
      const libc = words.includes("musl") ? ["musl"] : words.includes("gnu") ? ["glibc"] : undefined;
      if (os?.length !== 1 || cpu?.length !== 1 || !/^\d+\.\d+\.\d+$/.test(version))
        throw new Error(`${name}@${version} of ${path || "package.json"} is not in package-lock.json: run npm install`);
      const dev = entry.dev === true ? { dev: true } : {};
      // npm links only the commands that the lockfile names.
      const bin = words[0] === "node" ? { bin: { node: "bin/node" } } : {};
      packages[`node_modules/${name}`] = { version, cpu, ...dev, ...(libc && { libc }), optional: true, os, ...bin };
    }
  }
  const sorted = Object.entries(packages).sort(([a], [b]) => a.localeCompare(b, "en"));
  return { ...lockfile, packages: Object.fromEntries(sorted) };
}

await checkMain(
  import.meta.url,
  "Checks that package-lock.json names the optional packages of every platform.",
  (write) => keepFiles({ "package-lock.json": prettyJson(completeLockfile(readLockfile())) }, write),
);
