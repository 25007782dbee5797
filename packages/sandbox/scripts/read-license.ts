import { readFileSync } from "node:fs";

/** Returns an installed package's name and license, for the top of a file that includes its code or data. */
export function readLicense(name: string): string {
  const text = readFileSync(new URL(`../../../node_modules/${name}/LICENSE`, import.meta.url), "utf8");
  return `${name}\n\n${text.trim()}`;
}
