import type { Hex } from "viem";
import type { RunStore } from "../../store/run-store.ts";

/** A record of a run store. `jobIds` has every hash that could be the ID of a job that it's about. */
export type RunRecord = {
  readonly key: string;
  readonly text: string;
  readonly jobIds: readonly Hex[];
  /** Set for an index entry. */
  readonly runKey: string | undefined;
};

/** The run or batch that an index entry's key ends with. */
const INDEXED_RUN = /-((?:job|batch)-(?:id-)?[0-9a-f]{32}(?:-[0-9a-f]+)?)$/;

/** Reads a run store, to split it by job. Nothing is parsed, so that a damaged record still goes where its jobs go. */
export async function readRunRecords(store: Pick<RunStore, "keys" | "get">): Promise<readonly RunRecord[]> {
  const texts = new Map<string, string>();
  for (const key of await store.keys("")) {
    const text = await store.get(key);
    if (text !== undefined) texts.set(key, text);
  }

  return Array.from(texts, ([key, text]) => {
    const runKey = INDEXED_RUN.exec(key)?.[1];
    const run = texts.get(runKey ?? "") ?? "";
    return { key, text, runKey, jobIds: (`${key} ${text} ${run}`.match(/0x[0-9a-f]{64}/g) ?? []) as Hex[] };
  });
}
