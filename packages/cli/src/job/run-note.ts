// `job run` notes its job before it pays, so that the same command finds it again after a stop.
import { createHash } from "node:crypto";
import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync, statSync } from "node:fs";
import { join } from "node:path";
import { type Hex, isQuorateError, type Package } from "@quorate/core";
import { lockState } from "@quorate/service";
import { writeWhole } from "../write-whole.ts";

/** Later, the same command means a new job: a daily script mustn't get yesterday's. */
const KEPT_MS = 12 * 3_600_000;

/** The note of one command, held until it ends. */
export type RunNote = {
  /** The job of the same command, if that ended before it had the result. */
  readonly earlier: Hex | undefined;
  write(jobId: Hex): void;
  /** Lets the next command take over whatever is still noted. */
  close(): void;
};

/**
 * Takes the note of a command.
 *
 * @param home - State folder.
 * @param pkg - Program and data.
 * @param terms - All else that tells this job from others.
 * @returns Undefined while the same command runs beside this one: whoever starts two wants two jobs.
 */
export function takeRunNote(home: string, { manifest, files }: Package, terms: unknown): RunNote | undefined {
  const sizes = [...files].map(([name, bytes]) => [name, bytes.length]);
  const hash = createHash("sha256").update(
    JSON.stringify([manifest, terms, sizes], (_, value) => (typeof value === "bigint" ? String(value) : value)),
  );
  for (const bytes of files.values()) hash.update(bytes);
  mkdirSync(join(home, "runs"), { recursive: true, mode: 0o700 });
  const path = join(home, "runs", hash.digest("hex").slice(0, 32));
  let lock: ReturnType<typeof lockState>;
  try {
    lock = lockState(path);
  } catch (error) {
    if (isQuorateError(error, "ALREADY_RUNNING")) return undefined;
    throw error;
  }
  const file = `${path}.job`;
  const isRecent = Date.now() - (statSync(file, { throwIfNoEntry: false })?.mtimeMs ?? 0) < KEPT_MS;
  return {
    earlier: isRecent ? jobIn(file) : undefined,
    write: (jobId) => writeWhole(file, jobId),
    close() {
      lock.close();
      if (jobIn(file) !== undefined) return;
      // A command that was killed leaves the lock's journal too.
      for (const ending of ["lock-journal", "lock"]) rmSync(`${path}.${ending}`, { force: true });
    },
  };
}

/**
 * Forgets a job whose end was seen, by whichever command.
 *
 * @param home - State folder.
 * @param jobId - Job.
 */
export function forgetRun(home: string, jobId: Hex): void {
  const folder = join(home, "runs");
  for (const name of existsSync(folder) ? readdirSync(folder) : [])
    if (name.endsWith(".job") && jobIn(join(folder, name)) === jobId) rmSync(join(folder, name), { force: true });
}

function jobIn(file: string): Hex | undefined {
  try {
    return /^0x[0-9a-f]{64}$/.exec(readFileSync(file, "utf8"))?.[0] as Hex | undefined;
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === "ENOENT") return undefined;
    throw error;
  }
}
