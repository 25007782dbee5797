import { appendFileSync, existsSync } from "node:fs";
import { FatalError } from "@quorate/core";
import { writeForSpreadsheets } from "@quorate/tables/internal";
import type { Command } from "commander";
import { action } from "../framework/action.ts";
import type { Context } from "../framework/context.ts";
import { parseDuration } from "../input/units.ts";
import { safeWriteFile } from "../state/atomic-write.ts";
import { getDataAccess, loadDataProvider } from "./access.ts";

/** Registers `data-provider codes`. */
export function codesCommand(command: Command): void {
  command
    .command("codes <file>")
    .description("write a new CSV file with enrollment codes for everyone who needs one")
    .option("--code-life <duration>", "how long the codes are valid", "30d")
    .option("--all", "replace everyone's code, which signs out the browsers that used one")
    .action(action(writeCodes));
}

async function writeCodes(context: Context, file: string, options: { codeLife: string; all?: boolean }): Promise<void> {
  const codeLifeS = parseDuration(options.codeLife, "--code-life");
  const { createEnrollmentCodes } = await loadDataProvider();
  const access = await getDataAccess(context);

  // Codes can't be read again, so the file must be new and writable before the first one is made.
  if (existsSync(file))
    throw new FatalError("FILE_EXISTS", `${file} exists, and may hold valid codes. Name a new file.`);
  safeWriteFile(file, writeForSpreadsheets([["reference", "code", "valid until"]]));

  let count = 0;
  for await (const { reference, code, expiry } of createEnrollmentCodes({ ...access, codeLifeS, all: options.all })) {
    appendFileSync(file, writeForSpreadsheets([[reference, code, new Date(expiry * 1_000).toISOString()]]));
    count += 1;
  }
  context.output.result({ file, count }, [
    count === 0
      ? `Nobody needs a first code. To replace everyone's, add --all. For one person: ${context.next("data-provider register REFERENCE")}`
      : `${file} has ${count === 1 ? "1 code" : `${count} codes`}. Give each to its person only, then delete the file.`,
  ]);
}
