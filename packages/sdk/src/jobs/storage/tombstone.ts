// What stays of an erased run. It takes the run's key, so that no release pays for that idempotency key again.
import type { Hex } from "viem";
import * as z from "zod";
import { hexSchema } from "../../common/schemas.ts";
import type { RunStore } from "../../store/run-store.ts";

/** `jobs` are those whose keys have yet to be deleted. */
export type Tombstone = { readonly jobs: readonly Hex[] };

const schema = z.strictObject({ version: z.literal(2), isErased: z.literal(true), jobs: z.array(hexSchema(32)) });

export async function saveTombstone(store: RunStore, key: string, { jobs }: Tombstone): Promise<void> {
  await store.put(key, JSON.stringify({ version: 2, isErased: true, jobs }));
}

/** Undefined for anything else. */
export function parseTombstone(text: string | undefined): Tombstone | undefined {
  try {
    return schema.parse(JSON.parse(text ?? ""));
  } catch {
    return undefined;
  }
}
