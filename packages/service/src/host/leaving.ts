// An empty file marks a service that is leaving the market, so the decision survives a restart.
import { existsSync, mkdirSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";

const MARKER = "leaving";

/** Whether the service in a data folder should finish its work and take no more. */
export function isLeaving(dataDir: string): boolean {
  return existsSync(join(dataDir, MARKER));
}

/** Tells the service in a data folder to take no more work, or to take work again. It may be running. */
export function setLeaving(dataDir: string, leaving: boolean): void {
  if (leaving) {
    mkdirSync(dataDir, { recursive: true, mode: 0o700 });
    writeFileSync(join(dataDir, MARKER), "", { mode: 0o600 });
  } else {
    rmSync(join(dataDir, MARKER), { force: true });
  }
}

/** Something that a service has to finish before it leaves. */
export type OpenWork = {
  readonly kind: "offer" | "job" | "order" | "quote" | "question";
  readonly id: string;
  /** Its last deadline in Unix seconds, if that's known. */
  readonly until?: number | undefined;
};
