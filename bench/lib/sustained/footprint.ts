// What is in a relay's database. The relay may be running.
import { DatabaseSync, type SQLOutputValue } from "node:sqlite";

type Row = Readonly<Record<string, SQLOutputValue>> & { readonly source: string; readonly expiry: number };

export type MessageRow = Row & {
  readonly topic: string;
  readonly kind: string;
  readonly sender: string;
  readonly json: string;
};

export type BlockRow = Row & { readonly size: number; readonly is_trusted: number };

/** The rows that one job has left on a relay. */
export type Footprint = {
  readonly messages: readonly MessageRow[];
  readonly blocks: readonly BlockRow[];
  readonly requester: { readonly job: string; readonly account: string };
};

function select<T>(file: string, sql: string): T[] {
  using db = new DatabaseSync(file, { readOnly: true, timeout: 30_000 });
  return db.prepare(sql).all() as T[];
}

/** Reads a relay that has had one job. Returns undefined until that many providers have delivered its result. */
export function findFootprint(file: string, providers: number): Footprint | undefined {
  const messages = select<MessageRow>(file, "SELECT * FROM messages ORDER BY seq");
  const [requester] = select<Footprint["requester"]>(file, "SELECT job, account FROM requesters");
  if (requester === undefined || messages.filter(({ kind }) => kind === "delivery").length < providers)
    return undefined;

  return { messages, blocks: select(file, "SELECT * FROM blocks"), requester };
}

export type Entries = { readonly messages: number; readonly blocks: number };

/** Returns a function that counts how many of the present entries are still there. */
export function trackEntries(file: string): () => Entries {
  const track = (table: string): (() => number) => {
    const last = selectNumber(file, `SELECT max(rowid) AS n FROM ${table}`);
    return () => selectNumber(file, `SELECT count(*) AS n FROM ${table} WHERE rowid <= ${last}`);
  };

  const [countMessages, countBlocks] = [track("messages"), track("blocks")];
  return () => ({ messages: countMessages(), blocks: countBlocks() });
}

function selectNumber(file: string, sql: string): number {
  return select<{ n: number }>(file, sql)[0]?.n ?? 0;
}
