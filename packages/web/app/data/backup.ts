import { checkRunKey, EVIDENCE_PREFIX, parseRun, parseSavedEvidence, RUN_PREFIX } from "@quorate/sdk/internal";
import { decodeQueryRecord, decodeSubjectState } from "@quorate/sdk/internal/queries";
import { decodeJobRecord } from "@quorate/sdk/internal/steps";
import { type Database, notify, openDatabase, unavailable } from "./db.ts";
import { decodePayingKey, readPayingKeyRecords, writePayingKeyRecord } from "./paying-keys.ts";
import { decodeRecoveryRecord, readRecoveryRecords, writeRecoveryRecord } from "./recovery-keys.ts";
import { runStore } from "./stores.ts";

/** The stores that a backup includes. */
export const backedUp = ["jobs", "runs", "evidence", "queries", "subjects", "purses", "recoveryKeys"] as const;

/** One of {@link backedUp}. */
export type BackedUp = (typeof backedUp)[number];

/** Serialized records, by store and key. */
export type Records = Readonly<Record<BackedUp, Readonly<Record<string, string>>>>;

/** Shorter passphrases are too easy to guess. */
export const MIN_PASSPHRASE_LENGTH = 10;

/** Parses a record, and returns its storage key. */
const getId: Readonly<Record<BackedUp, (text: string, key: string) => string | undefined>> = {
  runs: (text, key) => (key.startsWith(RUN_PREFIX) ? parseRun(text, checkRunKey(key))?.key : undefined),
  evidence: (text, key) => (key.startsWith(EVIDENCE_PREFIX) && parseSavedEvidence(text) ? checkRunKey(key) : undefined),
  jobs: (text) => decodeJobRecord(text).jobId,
  queries: (text) => decodeQueryRecord(text).queryId,
  subjects: (text) => decodeSubjectState(text).stateId,
  purses: (text) => decodePayingKey(text)?.address,
  recoveryKeys: (text) => decodeRecoveryRecord(text)?.id,
};

/** Reads everything that a backup holds. */
export async function readRecords(): Promise<Records> {
  const database = await openDatabase();
  const read = async (store: "jobs" | "queries" | "subjects"): Promise<Record<string, string>> => {
    const transaction = database.transaction(store);
    const [keys, values] = await Promise.all([transaction.store.getAllKeys(), transaction.store.getAll()]);
    return Object.fromEntries(keys.map((key, index) => [key, values[index] ?? ""]));
  };
  const readRunStore = async (prefix: string): Promise<Record<string, string>> => {
    const texts: Record<string, string> = {};
    for (const key of await runStore.keys(prefix)) texts[key] = (await runStore.get(key)) ?? "";
    return texts;
  };
  return {
    jobs: await read("jobs"),
    runs: await readRunStore(RUN_PREFIX),
    evidence: await readRunStore(EVIDENCE_PREFIX),
    queries: await read("queries"),
    subjects: await read("subjects"),
    purses: await readPayingKeyRecords(),
    recoveryKeys: await readRecoveryRecords(),
  };
}

/** Ids of entries that cannot be read, by store. */
export function damagedRecords(records: Records): Readonly<Record<BackedUp, readonly string[]>> {
  const damaged = (store: BackedUp): string[] =>
    Object.entries(records[store]).flatMap(([key, text]) => (isReadable(store, key, text) ? [] : [key]));
  return {
    jobs: damaged("jobs"),
    runs: damaged("runs"),
    evidence: damaged("evidence"),
    queries: damaged("queries"),
    subjects: damaged("subjects"),
    purses: damaged("purses"),
    recoveryKeys: damaged("recoveryKeys"),
  };
}

function isReadable(store: BackedUp, key: string, text: unknown): text is string {
  try {
    return typeof text === "string" && getId[store](text, key)?.toLowerCase() === key;
  } catch {
    return false;
  }
}

/** What a backup would change here. */
export type ImportPlan = {
  readonly add: readonly ImportEntry[];
  /** Records that are already stored, and runs that are further along in this browser. */
  readonly same: readonly ImportEntry[];
  /** Records that are stored with other content. They're replaced only if the user chooses that. */
  readonly differs: readonly ImportEntry[];
  /** Cannot be read, and is left out. */
  readonly damaged: readonly ImportEntry[];
};

/** One record of a backup. */
export type ImportEntry = { readonly store: BackedUp; readonly key: string; readonly text: string };

/** Compares a backup with the stored records. */
export function planImport(backup: Records, here: Records): ImportPlan {
  const plan = {
    add: [] as ImportEntry[],
    same: [] as ImportEntry[],
    differs: [] as ImportEntry[],
    damaged: [] as ImportEntry[],
  };
  for (const store of backedUp) {
    for (const [key, text] of Object.entries(backup[store])) {
      const entry = { store, key, text };
      const present = here[store][key];
      if (!isReadable(store, key, text)) plan.damaged.push(entry);
      else if (present === undefined) plan.add.push(entry);
      else if (present === text || (store === "runs" && countSteps(present, key) >= countSteps(text, key)))
        plan.same.push(entry);
      else plan.differs.push(entry);
    }
  }
  return plan;
}

/** How far a run has come. Going back would forget a second panel, and pay for it again. */
function countSteps(text: string, key: string): number {
  return parseRun(text, key)?.attempts.reduce((steps, { end }) => steps + (end === undefined ? 1 : 2), 0) ?? 0;
}

/**
 * Durably writes a backup's records: first the keys, atomically, and then the runs that need them.
 *
 * @throws FatalError `STORAGE_UNAVAILABLE`.
 */
export async function importRecords(entries: readonly ImportEntry[]): Promise<void> {
  const database: Database = await openDatabase();
  try {
    const transaction = database.transaction(["jobs", "queries", "subjects"], "readwrite", { durability: "strict" });
    await Promise.all(
      entries.map(
        ({ store, key, text }) =>
          (store === "jobs" || store === "queries" || store === "subjects") &&
          transaction.objectStore(store).put(text, key),
      ),
    );
    await transaction.done;
  } catch (cause) {
    throw unavailable(cause);
  }
  for (const { store, key, text } of entries) {
    if (store === "runs" || store === "evidence") await runStore.put(key, text);
    else if (store === "purses") await writePayingKeyRecord(key, text);
    else if (store === "recoveryKeys") await writeRecoveryRecord(text);
    else notify(store, key);
  }
}
