import { join } from "node:path";
import { isDeepStrictEqual } from "node:util";
import { FatalError } from "@quorate/core";
import * as z from "zod";
import { parseFile } from "../../input/json-file.ts";
import { safeWriteFile } from "../../state/atomic-write.ts";

/** A saved command. Its file names are relative to `cwd`. */
type LatestBatch = {
  readonly cwd: string;
  readonly program: string;
  readonly options: Readonly<Record<string, string | boolean | readonly string[]>>;
  /** Set if resuming declares that this call began an unhashed batch. */
  readonly claimedCall?: string | undefined;
};
const schema: z.ZodType<LatestBatch> = z.strictObject({
  cwd: z.string(),
  program: z.string(),
  options: z.record(z.string(), z.union([z.string(), z.boolean(), z.array(z.string())])),
  claimedCall: z.string().optional(),
});

const getFilePath = (home: string): string => join(home, "maps", "latest.json");

/** Saves a new batch's command for `quorate job map --resume`. */
export function saveLatest(home: string, program: string, options: object, claimedCall?: string): void {
  safeWriteFile(getFilePath(home), `${JSON.stringify({ cwd: process.cwd(), program, options, claimedCall })}\n`);
}

/**
 * Reads the command that {@link saveLatest} last saved.
 *
 * @throws FatalError `USAGE_TASKS` if there is none
 */
export function readLatest(home: string): LatestBatch {
  try {
    return schema.parse(parseFile(getFilePath(home)));
  } catch (cause) {
    throw new FatalError("USAGE_TASKS", "There's no earlier run here. Type its whole command again to continue.", {
      cause,
    });
  }
}

/** @throws FatalError `USAGE_TASKS` if an option beside `--resume` differs from the saved one. */
export function requireUnchanged(saved: LatestBatch["options"], typed: object): void {
  const changed = Object.entries(typed).filter(
    ([name, value]) => name !== "resume" && value !== undefined && !isDeepStrictEqual(value, saved[name]),
  );
  if (changed.length === 0) return;

  throw new FatalError(
    "USAGE_TASKS",
    `--resume keeps the last run's options, and these differ: ${changed.map(([name]) => name).join(", ")}. ` +
      "Nothing was paid. Leave them out, or type the whole command.",
  );
}
