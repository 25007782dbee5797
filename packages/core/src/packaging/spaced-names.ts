import { type Engine, isSafeFileName } from "./manifest.ts";

/** Providers without these versions reject such names, so on any other version every provider has to. */
const VERSIONS_WITH_SPACES: readonly string[] = ["1.5.0", "0.32.0+10"];

/** Whether a file name is safe except for spaces or parentheses, as `sales (1).csv` is. */
export function isSpacedFileName(name: string): boolean {
  return !isSafeFileName(name) && !/(^|\/)[ ()]| (\/|$)/.test(name) && isSafeFileName(toUnderscores(name));
}

/** Whether a package for this engine can have a data file of this name. */
export function isDataFileName(name: string, { version }: Engine): boolean {
  return isSafeFileName(name) || (isSpacedFileName(name) && VERSIONS_WITH_SPACES.includes(version));
}

/** Spells a name without spaces and parentheses. */
function toUnderscores(name: string): string {
  return name.replaceAll(/[ ()]/g, "_");
}
