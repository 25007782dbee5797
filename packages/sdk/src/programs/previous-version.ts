import { type Package, programHashOf, utf8 } from "@quorate/core/internal";
import { findProgram, programOfHash } from "@quorate/programs";
import { concatBytes } from "viem";

/** The other version that a saved run or a locked draw may have for a ready program's bare name. */
const PREVIOUS_VERSIONS: Readonly<Record<string, string>> = {
  "draw@1.2": "draw@1.1",
  "reward-root@1.2": "reward-root@1.1",
  "totals@1.2": "totals@1.1",
};

/** How a copy for `totals` starts if its groups are currencies, and how it starts for version 1.1. */
const CURRENCY_HEADING = utf8("currency,amount\n");
const GROUP_HEADING = utf8("group,amount\n");

/**
 * Returns the same package with its ready program's previous version, so that what began with that one is finished
 * instead of paid for again. Undefined if there's none.
 */
export async function toPreviousVersion(pkg: Package): Promise<Package | undefined> {
  const { manifest, files } = pkg;
  const isScript = manifest.engine.name === "quickjs" && files.has(manifest.program);
  const current = isScript ? programOfHash(programHashOf(pkg)) : undefined;
  const previous = current && findProgram(PREVIOUS_VERSIONS[`${current.name}@${current.version}`] ?? "");
  if (previous === undefined) return undefined;

  const earlier = new Map(files).set(manifest.program, utf8(await previous.source()));
  for (const [name, bytes] of files) {
    const isByCurrency = previous.name === "totals" && CURRENCY_HEADING.every((byte, at) => bytes[at] === byte);
    if (isByCurrency) earlier.set(name, concatBytes([GROUP_HEADING, bytes.subarray(CURRENCY_HEADING.length)]));
  }
  return { manifest, files: earlier };
}
