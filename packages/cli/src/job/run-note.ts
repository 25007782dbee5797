// `job run` notes its job before it pays, so that the same command finds it again after a stop.
import { createHash } from "node:crypto";
import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { encodePackage, type Hex, isQuorateError, type Package } from "@quorate/core";
import { type FileLock, lockFile } from "@quorate/service";
import * as z from "zod";
import { toJson } from "../output.ts";
import { writeWhole } from "../write-whole.ts";
import { asReleased } from "./as-released.ts";

/** Later, the same command means a new job: a daily script mustn't get yesterday's. */
const KEPT_MS = 12 * 3_600_000;

const noteSchema = z.object({ jobId: z.templateLiteral(["0x", z.string().regex(/^[0-9a-f]{64}$/)]), at: z.number() });

/** The note of one command, held until it ends. */
export type RunNote = {
  /** The job of the same command, if that ended before it had the result. */
  readonly earlier: Hex | undefined;
  write(jobId: Hex): void;
  /** Lets the next command take over whatever is still noted. */
  close(): void;
};

/**
 * Takes the note of a command. The same command may run several times at once, for a job each, so notes are numbered.
 *
 * @param home - State folder.
 * @param pkg - Program and data.
 * @param terms - All else that tells this job from others.
 * @param now - Unix ms.
 */
export function takeRunNote(home: string, pkg: Package, terms: unknown, now: number = Date.now()): RunNote {
  const folder = join(home, "runs");
  mkdirSync(folder, { recursive: true, mode: 0o700 });
  const hash = createHash("sha256").update(toJson(terms));
  const command = hash
    .update(encodePackage(asReleased(pkg)))
    .digest("hex")
    .slice(0, 32);
  const noted = notesIn(folder).filter((name) => name.startsWith(command));
  for (let number = 0; ; ) {
    const file = join(folder, noted.shift() ?? `${command}-${number++}.json`);
    const lock = lockIfFree(file);
    if (lock === undefined) continue;
    const note = readNote(file);
    return {
      earlier: note !== undefined && now - note.at < KEPT_MS ? note.jobId : undefined,
      write: (jobId) => writeWhole(file, JSON.stringify({ jobId, at: now })),
      close: () => lock.close({ remove: !existsSync(file) }),
    };
  }
}

/**
 * Forgets a job whose end was seen, by whichever command.
 *
 * @param home - State folder.
 * @param jobId - Job.
 */
export function forgetRun(home: string, jobId: Hex): void {
  const folder = join(home, "runs");
  for (const name of notesIn(folder))
    if (readNote(join(folder, name))?.jobId === jobId) rmSync(join(folder, name), { force: true });
}

function lockIfFree(file: string): FileLock | undefined {
  try {
    return lockFile(file);
  } catch (error) {
    if (isQuorateError(error, "ALREADY_RUNNING")) return undefined;
    throw error;
  }
}

function notesIn(folder: string): string[] {
  return existsSync(folder) ? readdirSync(folder).filter((name) => name.endsWith(".json")) : [];
}

/** Undefined for one that's gone or damaged. */
function readNote(file: string): z.infer<typeof noteSchema> | undefined {
  try {
    return noteSchema.safeParse(JSON.parse(readFileSync(file, "utf8"))).data;
  } catch (error) {
    if (error instanceof SyntaxError || (error as NodeJS.ErrnoException).code === "ENOENT") return undefined;
    throw error;
  }
}
