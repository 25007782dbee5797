// A check takes minutes, so a state folder remembers the closed ceremonies that passed one, by their content.
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { readConstraints } from "@quorate/proofs/internal/node";
import { CIRCUITS } from "@quorate/receipt-check/internal/questions";
import { safeWriteFile } from "../state/atomic-write.ts";
import { getFinalPath } from "./folder.ts";
import { identifyPhase1 } from "./phase1.ts";
import { sha256 } from "./transcript.ts";

/** Whether exactly these files have passed a check against this version's circuits. */
export async function hasPassed(home: string, folder: string): Promise<boolean> {
  return existsSync(await getRecordPath(home, folder));
}

/** Records that a closed ceremony has passed its check. */
export async function recordPass(home: string, folder: string): Promise<void> {
  safeWriteFile(await getRecordPath(home, folder), "");
}

async function getRecordPath(home: string, folder: string): Promise<string> {
  const constraints = await Promise.all(CIRCUITS.map(async (circuit) => sha256(await readConstraints(circuit))));
  const files = readdirSync(getFinalPath(folder, ""), { withFileTypes: true })
    .filter((entry) => !entry.isDirectory())
    .map(({ name }) => `${name} ${sha256(readFileSync(getFinalPath(folder, name)))}`);
  const id = sha256(JSON.stringify([constraints, identifyPhase1(folder).blake2b, files.sort()]));
  return join(home, "cache", "checked-ceremonies", id);
}
