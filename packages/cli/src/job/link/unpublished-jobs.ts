// The jobs that were requested for a link, and aren't on it yet. Only `job run LINK` checks and publishes them.
import { existsSync, rmSync } from "node:fs";
import { join } from "node:path";
import type { Hex } from "@quorate/core/internal";
import { safeWriteFile } from "../../state/atomic-write.ts";

/** The state folder never has a link's key, so it can't spell out the command. */
export const RUN_LINK = "job run LINK --data FILE";

export function noteUnpublished(home: string, jobId: Hex, linkHash: Hex): void {
  safeWriteFile(join(getFolder(home), jobId), linkHash);
}

export function forgetUnpublished(home: string, jobId: Hex): void {
  rmSync(join(getFolder(home), jobId), { force: true });
}

export function isUnpublished(home: string, jobId: Hex): boolean {
  return existsSync(join(getFolder(home), jobId));
}

/** The command that continues a job: its link's, or else the usual one. */
export function chooseCommand(home: string, jobId: Hex, usual: string): string {
  return isUnpublished(home, jobId) ? RUN_LINK : usual;
}

function getFolder(home: string): string {
  return join(home, "links", "unpublished");
}
