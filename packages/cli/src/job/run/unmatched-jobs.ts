// Stops `job run` once for a paid job that an earlier release saved, and that it can't match.
import { existsSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { FatalError, type Hex, isQuorateError, systemClock } from "@quorate/core/internal";
import { isUnpaid } from "@quorate/sdk/internal";
import { findRun, type JobClient } from "@quorate/sdk/internal/jobs";
import * as z from "zod";
import type { Context } from "../../framework/context.ts";

/** After this, the relays have dropped the job, so its result can't be had. */
const NOTE_TTL_MS = 30 * 86_400_000;

/** State folders of format 2 have one of these in `runs/` for each unfinished `job run`, and no run store. */
const noteSchema = z.object({ jobId: z.templateLiteral(["0x", z.string().regex(/^[0-9a-f]{64}$/)]), at: z.number() });

type Note = z.infer<typeof noteSchema> & { readonly file: string };

/** @param isSame - Whether they have the command's data, so that they stop it every time. */
export function jobsUnmatched({ next }: Pick<Context, "next">, jobIds: readonly string[], isSame = false): FatalError {
  return new FatalError(
    "RUN_UNMATCHED",
    "This command may repeat a job that you paid for, which an earlier release saved. " +
      `Nothing was locked or paid now. To get its result:\n${jobIds.map((id) => `  ${next(`job resume ${id}`)}\n`).join("")}` +
      `To pay for a new job, ${isSame ? "add another --label" : "run this command again"}.`,
    { details: { jobIds: jobIds.join(" ") } },
  );
}

/**
 * Names the paid jobs that only have a note, and deletes their notes.
 *
 * @throws FatalError `RUN_UNMATCHED`
 */
export async function stopForNotedJobs(
  { home, signal, next }: Pick<Context, "home" | "signal" | "next">,
  client: JobClient,
): Promise<void> {
  const mayBeRepeated = async (jobId: Hex): Promise<boolean> => {
    if ((await findRun(client.runStore, jobId))?.finishedAt !== undefined) return false;
    // A payment that can't be ruled out counts.
    return !(await isUnpaid(client, { jobId }, signal).catch((error) => isQuorateError(error, "JOB_OF_OTHER_MARKET")));
  };

  const paid: Note[] = [];
  for (const note of readNotes(join(home, "runs")))
    if (systemClock.now() - note.at < NOTE_TTL_MS && (await mayBeRepeated(note.jobId))) paid.push(note);
  signal.throwIfAborted();
  if (paid.length === 0) return;

  for (const { file } of paid) rmSync(file, { force: true });
  const jobIds = paid.map(({ jobId }) => jobId);
  throw jobsUnmatched({ next }, jobIds);
}

/** Skips notes that are missing or damaged. */
function readNotes(folder: string): readonly Note[] {
  const names = existsSync(folder) ? readdirSync(folder).filter((name) => name.endsWith(".json")) : [];
  return names.flatMap((name) => {
    const file = join(folder, name);
    try {
      const note = noteSchema.safeParse(JSON.parse(readFileSync(file, "utf8"))).data;
      return note === undefined ? [] : { ...note, file };
    } catch (error) {
      if (error instanceof SyntaxError || (error as NodeJS.ErrnoException).code === "ENOENT") return [];
      throw error;
    }
  });
}
