import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { decodeText, FatalError } from "@quorate/core";
import { parsePolicy } from "@quorate/service";
import * as z from "zod";
import { docsPath, postgresSetting } from "../url.ts";

/** A bucket of an S3-compatible store. */
export type Bucket = {
  /** Such as `https://s3.example.com/bucket`. */
  readonly url: string;
  readonly region: string;
  readonly accessKeyId: string;
  readonly secretAccessKey: string;
};

/** What `database.json` says in a folder whose data is in PostgreSQL. */
export type Link = {
  readonly url: string;
  /** Of the folder in the database. Copies of the folder have the same. */
  readonly id: string;
  /** How long a leader may be silent before another takes over. */
  readonly failoverSeconds: number;
  /** Where blocks are kept; in PostgreSQL when absent. */
  readonly bucket?: Bucket | undefined;
  /** Blocks that had a record and no bytes before the move already. */
  readonly lostBlocks?: number | undefined;
  /** A move that has begun and not ended: `there`, or the id of a move back. */
  readonly moving?: string | undefined;
};

const linkSchema: z.ZodType<Link> = z.strictObject({
  url: postgresSetting,
  id: z.uuid(),
  failoverSeconds: z.int().min(1).max(600),
  bucket: z
    .strictObject({ url: z.url(), region: z.string(), accessKeyId: z.string(), secretAccessKey: z.string() })
    .optional(),
  lostBlocks: z.int().min(0).optional(),
  moving: z.union([z.literal("there"), z.uuid()]).optional(),
});

export const linkFile = (folder: string): string => join(folder, "database.json");

/**
 * Where the data of a folder is.
 *
 * @param folder Of an agent, a data provider or a relay.
 * @returns Undefined for a folder that keeps its data itself.
 */
export function readLink(folder: string): Link | undefined {
  const file = linkFile(folder);
  return existsSync(file) ? parsePolicy(decodeText(readFileSync(file)), file, linkSchema) : undefined;
}

/** As {@link readLink}, for whoever wants to use the data. */
export function readUsableLink(folder: string): Link | undefined {
  const link = readLink(folder);
  if (link?.moving !== undefined) throw unfinished(folder, link);
  return link;
}

export function unfinished(folder: string, { moving }: Link): FatalError {
  const to = moving === "there" ? "postgres://…" : "sqlite";
  return new FatalError(
    "MOVE_UNFINISHED",
    `The data of ${folder} is only half moved. Nothing is lost. Run quorate migrate --to ${to} again.`,
    { docsPath },
  );
}
