// A market that the command line has launched or joined. Its files are only read here.
import { existsSync } from "node:fs";
import { join } from "node:path";
import { FatalError } from "@quorate/core";
import * as z from "zod";
import type { Membership } from "../market/directory/apply-news.ts";
import { directorySchema } from "../market/directory/directory.ts";
import { readJsonFile } from "./find-network.ts";

const choicesSchema = z.object({ version: z.literal(1), declined: z.int().optional() });

/**
 * Reads a network's directory from a state folder. Undefined if the network was added by hand.
 *
 * @throws FatalError `USAGE_FILE`, `CONFIG_INVALID`
 */
export function findJoined(home: string, name: string): Pick<Membership, "directory" | "declined"> | undefined {
  const folder = join(home, "markets", name);
  const directory = readMarketFile(join(folder, "directory.json"), directorySchema);
  return directory && { directory, declined: readMarketFile(join(folder, "membership.json"), choicesSchema)?.declined };
}

/**
 * Reads a file of a joined market, if it exists.
 *
 * @throws FatalError `USAGE_FILE`, `CONFIG_INVALID`
 */
export function readMarketFile<T>(file: string, schema: z.ZodType<T, unknown>): T | undefined {
  if (!existsSync(file)) return undefined;

  const { data } = schema.safeParse(readJsonFile(file));
  if (data !== undefined) return data;
  throw new FatalError(
    "CONFIG_INVALID",
    `${file} is damaged, or from a newer version. Upgrade, or move it away and run quorate join LINK again.`,
  );
}
