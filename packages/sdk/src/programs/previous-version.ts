import { type Package, programHashOf, utf8 } from "@quorate/core/internal";
import { findProgram, type Program, programOfHash } from "@quorate/programs";
import { concatBytes } from "viem";

/** The other versions that a saved run or a locked draw may have for a ready program's bare name, newest first. */
const PREVIOUS_VERSIONS: Readonly<Record<string, readonly string[]>> = {
  "draw@1.2": ["1.1"],
  "draw@1.3": ["1.2", "1.1"],
  "reward-root@1.2": ["1.1"],
  "totals@1.2": ["1.1"],
  "totals@1.3": ["1.2", "1.1"],
};

/** The version whose result a program gives for all data that the earlier one takes, and with all of its settings. */
const EXTENDED_VERSIONS: Readonly<Record<string, string>> = { "draw@1.3": "1.2", "totals@1.3": "1.2" };

/** How a copy for `totals` starts if its groups are currencies, and how it starts for version 1.1. */
const CURRENCY_HEADING = utf8("currency,amount\n");
const GROUP_HEADING = utf8("group,amount\n");

/**
 * Returns the same package with each of its ready program's previous versions, so that what began with one of them is
 * finished instead of paid for again.
 */
export async function listPreviousVersions(pkg: Package): Promise<readonly Package[]> {
  const { manifest, files } = pkg;
  const isScript = manifest.engine.name === "quickjs" && files.has(manifest.program);
  const current = isScript ? programOfHash(programHashOf(pkg)) : undefined;
  if (current === undefined) return [];

  const versions = PREVIOUS_VERSIONS[`${current.name}@${current.version}`] ?? [];
  const previous = versions.flatMap((version) => findProgram(`${current.name}@${version}`) ?? []);
  return await Promise.all(previous.map((program) => withProgram(pkg, program)));
}

/** Finds the earlier version whose announced rules a ready program keeps, because it only takes more data. */
export function findExtendedVersion(sha256: string): Program | undefined {
  const { name, version } = programOfHash(sha256) ?? {};
  const earlier = EXTENDED_VERSIONS[`${name}@${version}`];
  return earlier === undefined ? undefined : findProgram(`${name}@${earlier}`);
}

async function withProgram({ manifest, files }: Package, program: Program): Promise<Package> {
  const earlier = new Map(files).set(manifest.program, utf8(await program.source()));
  const readsOnlyGroups = program.name === "totals" && program.version === "1.1";
  for (const [name, bytes] of files) {
    const isByCurrency = readsOnlyGroups && CURRENCY_HEADING.every((byte, at) => bytes[at] === byte);
    if (isByCurrency) earlier.set(name, concatBytes([GROUP_HEADING, bytes.subarray(CURRENCY_HEADING.length)]));
  }
  return { manifest, files: earlier };
}
