import { FatalError } from "@quorate/core";
import type { OptionSpelling } from "../types.ts";
import { collectProject } from "./collect-project.ts";
import { writeProject } from "./pack-project.ts";
import { readLayout } from "./read-layout.ts";

/**
 * Makes one file of a JavaScript or TypeScript program and all that it imports. It runs wherever a script does.
 *
 * @param folder Where the program starts. Default: the working directory.
 * @throws FatalError `BUILD_FAILED`, `USAGE_FILE`, `PROGRAM_UNUSABLE`
 */
export async function buildScript(program: string, spelling: OptionSpelling, folder?: string): Promise<Uint8Array> {
  const collected = await collectProject(readLayout({ program, runtime: "js" }, { spelling, folder }), spelling);

  // Only code that catches errors can do without a module.
  const { code, layout, notFound } = collected;
  const catches = [...code].some((file) => layout.disk.readText(file)?.includes("catch"));
  const [missing] = [...collected.missing, ...(catches ? [] : notFound)];
  if (missing !== undefined) throw new FatalError("BUILD_FAILED", `${missing.message}\nNothing was changed.`);
  return writeProject(collected);
}
