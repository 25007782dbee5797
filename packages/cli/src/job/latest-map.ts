import { join } from "node:path";
import { FatalError } from "@quorate/core";
import * as z from "zod";
import { parseFile } from "../json-file.ts";
import { writeWhole } from "../write-whole.ts";

/** A saved command. Its file names are relative to `cwd`. */
type Latest = {
  readonly cwd: string;
  readonly program: string;
  readonly options: Readonly<Record<string, string | boolean | readonly string[]>>;
};
const schema: z.ZodType<Latest> = z.strictObject({
  cwd: z.string(),
  program: z.string(),
  options: z.record(z.string(), z.union([z.string(), z.boolean(), z.array(z.string())])),
});

const fileIn = (home: string): string => join(home, "maps", "latest.json");

/** Saves a new batch's command for `quorate job map --resume`. */
export function keepLatest(home: string, program: string, options: object): void {
  writeWhole(fileIn(home), `${JSON.stringify({ cwd: process.cwd(), program, options })}\n`);
}

/**
 * Reads the command that {@link keepLatest} last saved.
 *
 * @throws FatalError `USAGE_TASKS` if there is none
 */
export function readLatest(home: string): Latest {
  try {
    return schema.parse(parseFile(fileIn(home)));
  } catch (cause) {
    throw new FatalError("USAGE_TASKS", "There's no earlier run here. Type its whole command again to continue.", {
      cause,
    });
  }
}
