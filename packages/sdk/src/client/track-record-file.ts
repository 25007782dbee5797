import { mkdir, readFile } from "node:fs/promises";
import { dirname, join } from "node:path";
import { writeFileAtomic } from "@quorate/core/internal/node";
import type { MarketClient } from "../chain/clients/market-client.ts";
import type { TrackRecordStore } from "../market/trust/read-track-record.ts";

/** Saves a market's search for track records in a state folder's cache. If it can't, the search lasts for this process. */
export function openTrackRecordFile(
  home: string,
  { chainId, market }: Pick<MarketClient, "chainId" | "market">,
  onProgress: TrackRecordStore["onProgress"],
): TrackRecordStore {
  const path = join(home, "cache", "track-records", `${chainId}-${market.toLowerCase()}.jsonl`);
  let unsaved: string | undefined;

  return {
    onProgress,
    read: async () => unsaved ?? (await readFile(path, "utf8").catch(() => undefined)),
    async write(text) {
      unsaved = text;
      await mkdir(dirname(path), { recursive: true, mode: 0o700 });
      await writeFileAtomic(path, text, { durable: false });
      unsaved = undefined;
    },
  };
}
