// What an organizer's state folder remembers about their links. It never has a link's key.
import { createHash } from "node:crypto";
import { existsSync } from "node:fs";
import { join } from "node:path";
import type { Hex, Package } from "@quorate/core/internal";
import type { Link } from "@quorate/sdk/internal/links";
import * as z from "zod";
import { readJsonFile } from "../../input/json-file.ts";
import { safeWriteFile } from "../../state/atomic-write.ts";

/** The job that was last requested for a link with some data. */
export type JobNote = { readonly jobId: Hex; readonly showsData: boolean };

const jobNoteSchema = z.object({
  version: z.literal(1),
  jobId: z.templateLiteral(["0x", z.string().regex(/^[0-9a-f]{64}$/)]),
  showsData: z.boolean(),
});

/** Where the organizer's whole mapping is, if it has private filters, which a link leaves out. */
export function getPrivateMappingPath(home: string, { hash }: Link): string {
  return join(home, "links", hash, "mapping.json");
}

export function getJobNotePath(home: string, { hash }: Link, { files }: Package): string {
  const data = createHash("sha256");
  for (const bytes of files.values()) data.update(`${bytes.length}:`).update(bytes);
  return join(home, "links", hash, `${data.digest("hex")}.json`);
}

export function readJobNote(path: string): JobNote | undefined {
  return existsSync(path) ? readJsonFile(path, "note of a job", (json) => jobNoteSchema.parse(json)) : undefined;
}

export function writeJobNote(path: string, note: JobNote): void {
  safeWriteFile(path, `${JSON.stringify({ version: 1, ...note })}\n`);
}
