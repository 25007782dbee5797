// Programs may switch over every kind of entry, so the exported types keep to the kinds of 0.5.0. Newer kinds stay
// inside the agent: no exported function creates one.
import * as journal from "../internal/journal/journal-entry.ts";
import type * as reducer from "../internal/journal/reduce.ts";

/** A durable journal entry. The agent never forgets or repeats what it records. */
export type JournalEntry = Exclude<journal.JournalEntry, { readonly kind: "job-checked" }>;

/** Kind of a journal entry. */
export type EntryKind = JournalEntry["kind"];

/** Everything that can happen to the agent. */
export type Message =
  | Exclude<reducer.Message, { readonly type: "journaled" }>
  | { readonly type: "journaled"; readonly entry: JournalEntry };

/** Serializes an entry as JSON. Amounts become `{"$bigint": "…"}`. */
export function encodeEntry(entry: JournalEntry): string {
  return journal.encodeEntry(entry);
}

/** Parses the output of {@link encodeEntry}. */
export function decodeEntry(text: string): JournalEntry {
  return journal.decodeEntry(text) as JournalEntry;
}
