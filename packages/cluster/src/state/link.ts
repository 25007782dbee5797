import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { decodeText, FatalError } from "@quorate/core/internal";
import { docsPath, postgresSetting } from "@quorate/postgres/internal/driver";
import { parsePolicy } from "@quorate/service/internal";
import * as z from "zod";

/** A bucket of an S3-compatible store. */
export type Bucket = {
  /** Such as `https://s3.example.com/bucket`. */
  readonly url: string;
  readonly region: string;
  /**
   * A permanent key, which is saved in `database.json`. If it's empty, each process gets its credentials from
   * AWS's provider chain: the environment, `~/.aws`, single sign-on, or the role of its container or machine.
   */
  readonly accessKeyId: string;
  /** The secret of `accessKeyId`. */
  readonly secretAccessKey: string;
};

/** A {@link Bucket} whose key may be left out. */
export type BucketOptions = Pick<Bucket, "url" | "region"> & Partial<Bucket>;

/** The content of `database.json` in a folder whose data is in PostgreSQL. */
export type Link = {
  readonly url: string;
  /** The folder's ID in the database. Copies of the folder share it. */
  readonly id: string;
  /** How long a leader may be silent before another takes over. */
  readonly failoverSeconds: number;
  /** Where blocks are kept; in PostgreSQL when absent. */
  readonly bucket?: Bucket | undefined;
  /** Blocks whose bytes were already missing before the migration. */
  readonly lostBlocks?: number | undefined;
  /** An unfinished migration: `there` if it's to PostgreSQL, or the ID of a migration back. */
  readonly moving?: string | undefined;
};

const linkSchema: z.ZodType<Link> = z.strictObject({
  url: postgresSetting,
  id: z.uuid(),
  failoverSeconds: z.int().min(1).max(600),
  bucket: z
    .strictObject({
      url: z.url(),
      region: z.string(),
      accessKeyId: z.string().default(""),
      secretAccessKey: z.string().default(""),
    })
    .refine((bucket) => !bucket.accessKeyId === !bucket.secretAccessKey, "give both parts of the key, or neither")
    .optional(),
  lostBlocks: z.int().min(0).optional(),
  moving: z.union([z.literal("there"), z.uuid()]).optional(),
});

export const linkFile = (folder: string): string => join(folder, "database.json");

/** Reads where a service's data folder keeps its data. Returns undefined if the data is local. */
export function readLink(folder: string): Link | undefined {
  const file = linkFile(folder);
  return existsSync(file) ? parsePolicy(decodeText(readFileSync(file)), file, linkSchema) : undefined;
}

/** Like {@link readLink}, but throws during an unfinished migration. */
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
