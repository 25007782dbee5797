import { join } from "node:path";
import type { RunStore } from "@quorate/sdk/jobs";
import { fileRunStore } from "@quorate/sdk/node";

/** The progress of the state folder's runs, batches and series. Reading it needs no passphrase. */
export function getRunStore(home: string): RunStore {
  return fileRunStore({ directory: join(home, "workflows") });
}
