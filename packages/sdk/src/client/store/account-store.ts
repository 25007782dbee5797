// The layout of what one account stores on one market. It's the same in a folder and in a shared store.
import type { JobClient } from "../../jobs/client.ts";
import { toKeyStore } from "../../jobs/steps/storage/key-store.ts";
import { toCheckStore } from "../../queries/checks/check-store.ts";
import type { LifecycleClient } from "../../queries/checks/types.ts";
import { toQueryStore } from "../../queries/storage/file-query-store.ts";
import type { RunStore } from "../../store/run-store.ts";
import type { Peeked, SealedRecords, SealOptions } from "../../store/sealed-records.ts";
import { toSendingStore } from "./sending-store.ts";

/** The sections that hold keys or identity documents. */
export const SEALED_SECTIONS = ["jobs", "queries", "checks", "reported-checks"] as const;

export type SealedSection = (typeof SEALED_SECTIONS)[number];

/** An account's sections. `runs` has no secret, apart from results that are encrypted to their job's key. */
export type AccountStore = Readonly<Record<SealedSection, SealedRecords>> & { readonly runs: RunStore };

type QueryStores = Pick<LifecycleClient, "queryStore" | "checkStore"> & {
  readonly sending: NonNullable<LifecycleClient["sending"]>;
};

export function createAccountStore(
  runs: RunStore,
  openSealed: (name: SealedSection, what: SealOptions["what"]) => SealedRecords,
): AccountStore {
  return {
    runs,
    jobs: openSealed("jobs", "job"),
    queries: openSealed("queries", "query"),
    checks: openSealed("checks", "check"),
    "reported-checks": openSealed("reported-checks", "check"),
  };
}

/** Whether the command line created a record. Those stay in the folder when the others move into a shared store. */
export function isFromCommandLine(record: Peeked | undefined): boolean {
  return record !== undefined && "open" in record && record.open.source === "cli";
}

/** What a job client takes of a store. Its list leaves out the other front end's jobs that it can't unlock. */
export function toJobStores(
  { jobs, runs }: AccountStore,
  { isCommandLine = false }: { readonly isCommandLine?: boolean } = {},
): Pick<JobClient, "keyStore" | "runStore"> {
  const getIfListed: SealedRecords["get"] = (id) =>
    jobs.get(id).catch(async (error: unknown) => {
      if (isFromCommandLine(await jobs.peek(id)) === isCommandLine) throw error;
      return undefined;
    });

  const { list } = toKeyStore({ ...jobs, get: getIfListed });
  return { keyStore: { ...toKeyStore(jobs), list }, runStore: runs };
}

/** What a query client takes of a store. */
export function toQueryStores(store: AccountStore): QueryStores {
  const locks = toSendingStore(store.runs);
  return {
    queryStore: toQueryStore(store.queries),
    checkStore: toCheckStore(store.checks, store["reported-checks"]),
    // Two processes that request a quote at once would encrypt two queries to one single-use key.
    sending: (send, queryId, signal) => locks.alone(queryId, send, signal),
  };
}
