// The SDK's stores, on this site's store. Every tab hears of a change.
import { openSection, sealSection } from "@quorate/sdk/internal";
import { type RequesterKeyStore, sortRecords, toKeyStore } from "@quorate/sdk/internal/steps";
import type { RunStore } from "@quorate/sdk/jobs";
import type { Hex } from "viem";
import { notify, type Section, store } from "./db.ts";
import { skipUnreadable } from "./value-records.ts";

type Writable<Id> = { put(id: Id, text: string): Promise<void>; delete(id: Id): Promise<void> };

/** Makes a section's writes tell every tab. It stores nothing in the clear beside a record, not even a job's name. */
export function withNotices<Id extends string, Records extends Writable<Id>>(
  section: Section,
  records: Records & Writable<Id>,
): Records {
  return {
    ...records,
    put: (id: Id, text: string) => records.put(id, text).then(() => notify(section, id.toLowerCase())),
    delete: (id: Id) => records.delete(id).then(() => notify(section, id.toLowerCase())),
  };
}

/** Reads records, and leaves out damaged ones, which the account page reports. */
export async function listReadable<T>(ids: readonly Hex[], read: (id: Hex) => Promise<T | undefined>): Promise<T[]> {
  const found = await Promise.all(ids.map((id) => read(id).catch(skipUnreadable)));
  return found.filter((record) => record !== undefined);
}

const jobRecords = withNotices("jobs", sealSection(store, "jobs", "job"));
const jobs = toKeyStore(jobRecords);

/** The requester's key store. */
export const jobStore: RequesterKeyStore = {
  ...jobs,
  list: async () => sortRecords(await listReadable(await jobRecords.ids(), jobs.get)),
};

/** The progress of runs and batches. */
export const runStore: RunStore = withNotices("runs", openSection(store, "runs"));
