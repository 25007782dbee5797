// The folder that contributors pass on: `phase1.ptau`, `<circuit>/<number>.zkey`, and `final` once it's closed.
import { existsSync, readdirSync } from "node:fs";
import { join } from "node:path";
import { FatalError } from "@quorate/core";
import { TRANSCRIPT } from "./transcript.ts";

/** An error about a ceremony's files. */
export function ceremonyError(message: string): FatalError {
  return new FatalError("USAGE_CEREMONY", message, { docsPath: "operate/trusted-setup.md" });
}

/** The path of the phase 1 file. */
export function getPhase1Path(folder: string): string {
  return join(folder, "phase1.ptau");
}

/** The path of a file that a closed ceremony publishes. */
export function getFinalPath(folder: string, name: string): string {
  return join(folder, "final", name);
}

/** The path of a circuit's key after this many contributions. */
export function getKeyPath(folder: string, circuit: string, number: number): string {
  return join(folder, circuit, `${String(number).padStart(4, "0")}.zkey`);
}

/** The number of a circuit's newest key: 0 before the first contribution. */
export function getKeyNumber(folder: string, circuit: string): number {
  const files = existsSync(join(folder, circuit)) ? readdirSync(join(folder, circuit)) : [];
  return Math.max(0, ...files.filter((file) => /^\d{4}\.zkey$/.test(file)).map((file) => Number.parseInt(file, 10)));
}

/** The path of a circuit's newest key. Throws if nobody has contributed. */
export function requireNewestKey(folder: string, circuit: string): string {
  const number = getKeyNumber(folder, circuit);
  if (number === 0) throw ceremonyError(`${folder} has no key of ${circuit}. Is it the ceremony's folder?`);
  return getKeyPath(folder, circuit, number);
}

/** Whether the final files are complete. */
export function isClosed(folder: string): boolean {
  return existsSync(getFinalPath(folder, TRANSCRIPT));
}

/** Refuses to change a closed ceremony. */
export function requireOpen(folder: string): void {
  if (isClosed(folder)) throw ceremonyError(`The ceremony in ${folder} is closed, and its keys may be in use.`);
}
