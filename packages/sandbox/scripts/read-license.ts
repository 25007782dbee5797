import { existsSync, readFileSync } from "node:fs";

/** Returns an installed package's name and license, for the top of a file that includes its code or data. */
export function readLicense(name: string): string {
  const files = ["LICENSE", "LICENSE.md"].map(
    (file) => new URL(`../../../node_modules/${name}/${file}`, import.meta.url),
  );
  const file = files.find(existsSync);
  if (file === undefined) throw new Error(`${name} has no license file.`);
  return `${name}\n\n${readFileSync(file, "utf8").trim()}`;
}
