// Proving keys are copied into the state folder and named relative to it, so a backup restores them anywhere.
import { createHash } from "node:crypto";
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { safeWriteFile } from "../state/atomic-write.ts";
import type { ProverSettings } from "./choose-prover.ts";

const KEY_FILE = /^(transcript\.json|(sealed-answer|scorecard)\.(zkey|wasm|json|verifier\.json))$/;
const OWN_COPY = /^proving-keys\/[0-9a-f]{16}$/;

/** Copies a prover's keys into the data provider's folder, and returns the settings to store. */
export function keepProvingKeys(folder: string, prover: ProverSettings | undefined): ProverSettings | undefined {
  const source = prover?.artifactsDir;
  if (source === undefined || !existsSync(source)) return prover;

  const names = readdirSync(source).filter((name) => KEY_FILE.test(name));
  const files = names.sort().map((name) => ({ name, bytes: readFileSync(join(source, name)) }));
  if (files.length === 0) return prover;

  // Named by content, so that new keys never replace those of a running agent.
  const hash = files.reduce((all, { bytes }) => all.update(bytes), createHash("sha256"));
  const artifactsDir = `proving-keys/${hash.digest("hex").slice(0, 16)}`;
  if (resolve(source) !== resolve(folder, artifactsDir))
    for (const { name, bytes } of files) safeWriteFile(join(folder, artifactsDir, name), bytes);
  return { ...prover, artifactsDir };
}

/** Returns stored prover settings with a usable path to their keys. */
export function locateProvingKeys(folder: string, stored: unknown): ProverSettings | undefined {
  const prover = stored as ProverSettings | undefined;
  const path = prover?.artifactsDir ?? "";
  return OWN_COPY.test(path) ? { ...prover, artifactsDir: resolve(folder, path) } : prover;
}

/** The folder of the keys in stored prover settings, unless it's the data provider's own copy. */
export function findOutsideKeys(stored: unknown): string | undefined {
  const path = (stored as ProverSettings | undefined)?.artifactsDir;
  return path === undefined || OWN_COPY.test(path) ? undefined : path;
}
