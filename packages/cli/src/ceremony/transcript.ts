import { createHash } from "node:crypto";
import * as z from "zod";

/** The file that lists a closed ceremony's contributions and hashes. It's written last. */
export const TRANSCRIPT = "transcript.json";

/** A circuit's contributions. A beacon's value is public, so it adds no secret. */
type Contributions = readonly { readonly name: string; readonly beacon?: string | undefined }[];

/** What a transcript records for a circuit. The hash of a file is under `<file> SHA-256`. */
export type CircuitRecord = { readonly contributions: Contributions; readonly [name: string]: unknown };

const contributions = z.array(z.object({ name: z.string(), beacon: z.string().optional() }));
const transcriptSchema = z.object({
  circuits: z.record(z.enum(["sealed-answer", "scorecard"]), z.looseObject({ contributions })),
});

/** A transcript's records by circuit. Undefined if it isn't a transcript of this version's circuits. */
export function parseTranscript(json: unknown): Readonly<Record<string, CircuitRecord>> | undefined {
  return transcriptSchema.safeParse(json).data?.circuits;
}

/** The names of those who added a secret. */
export function listContributors(all: Contributions): readonly string[] {
  return all.filter(({ beacon }) => beacon === undefined).map(({ name }) => name);
}

/** Quotes a self-reported name, so that it can't pass for two names or for a line of ours. */
export function quoteName(name: string): string {
  return JSON.stringify(name.slice(0, 64).replaceAll(/[\p{C}\p{Zl}\p{Zp}]/gu, " "));
}

/** A hash as transcripts have it. */
export function sha256(content: Uint8Array | string): string {
  return createHash("sha256").update(content).digest("hex");
}
