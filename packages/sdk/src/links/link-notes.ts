// What an organizer's store remembers about their links. It never has a link's key, or any data.
import { concatBytes, FatalError, type Package, readJson, utf8 } from "@quorate/core/internal";
import { type Hex, sha256 } from "viem";
import * as z from "zod";
import { getRecordKey } from "../chain/result-registry.ts";
import { hexSchema } from "../common/schemas.ts";
import type { RunStore } from "../store/run-store.ts";
import type { Link } from "../verify/parse/link.ts";
import type { OpenedLink } from "../verify/read/read-link.ts";

/** The notes of one link. */
export type LinkNotes = Pick<RunStore, "get" | "put" | "keys">;

/** The job that was last requested for a link with some data. */
export type JobNote = { readonly jobId: Hex; readonly showsData: boolean };

/** Where the chain and the organizer's account stood when a link was announced. Its jobs come later. */
export type Announced = { readonly block: number; readonly nonce: number };

type NamedLink = Pick<OpenedLink, "announcement"> & { readonly link: Pick<Link, "hash"> };

const JOB_KEY = /^[0-9a-f]{64}$/;
const PRIVATE_FILTERS_KEY = "private-filters";

const nameNoteSchema = z.object({ version: z.literal(1), block: z.int(), nonce: z.int() });
const jobNoteSchema = z.object({ version: z.literal(1), jobId: hexSchema(32), showsData: z.boolean() });

export function getLinkKey({ hash }: Pick<Link, "hash">): string {
  return `link-${hash.slice(2)}`;
}

/** A link's part of a run store. */
export function openLinkNotes(store: RunStore, link: Pick<Link, "hash">): LinkNotes {
  const prefix = `${getLinkKey(link)}-`;
  return {
    get: (key) => store.get(prefix + key),
    put: (key, value) => store.put(prefix + key, value),
    keys: async (start) => (await store.keys(prefix + start)).map((key) => key.slice(prefix.length)),
  };
}

/** A link fixes all but the data, so that alone identifies its job. Stored notes depend on this hash. */
export function getJobNoteKey({ files }: Package): string {
  const parts = [...files.values()].flatMap((bytes) => [utf8(`${bytes.length}:`), bytes]);
  return sha256(concatBytes(...parts)).slice(2);
}

/** @throws FatalError `USAGE_FILE` for a damaged note, whose job may be paid for. */
export async function readJobNote(notes: LinkNotes, key: string): Promise<JobNote | undefined> {
  const text = await notes.get(key);
  if (text === undefined) return undefined;

  try {
    return jobNoteSchema.parse(readJson(text));
  } catch (cause) {
    const message = `This link's stored note ${key} is damaged, and its job may be paid for. Restore or delete it.`;
    throw new FatalError("USAGE_FILE", message, { cause });
  }
}

export async function listJobNotes(notes: LinkNotes): Promise<readonly JobNote[]> {
  const keys = (await notes.keys("")).filter((key) => JOB_KEY.test(key));
  return (await Promise.all(keys.map((key) => readJobNote(notes, key)))).flatMap((note) => note ?? []);
}

export function saveJobNote(notes: LinkNotes, key: string, note: JobNote): Promise<void> {
  return notes.put(key, `${JSON.stringify({ version: 1, ...note })}\n`);
}

/** A link leaves out private filters, so a job that only follows the link would count every row. */
export function notePrivateFilters(notes: LinkNotes): Promise<void> {
  return notes.put(PRIVATE_FILTERS_KEY, JSON.stringify({ version: 1 }));
}

/** @throws FatalError `LINK_RULES_DIFFER` for a job that has only the link's own mapping. */
export async function requireNoPrivateFilters(notes: LinkNotes): Promise<void> {
  if ((await notes.get(PRIVATE_FILTERS_KEY)) === undefined) return;
  throw new FatalError(
    "LINK_RULES_DIFFER",
    "You announced this link with private filters, which it leaves out. Nothing was locked or paid. " +
      "Pass your whole mapping to runLink, as table.mapping.",
  );
}

/** The chain only knows a name once it has a result or a locked list. */
export function noteName(store: RunStore, named: NamedLink, announced: Announced): Promise<void> {
  return store.put(getNamePrefix(named) + named.link.hash.slice(2), JSON.stringify({ version: 1, ...announced }));
}

/** Undefined unless this store announced the link. */
export async function readAnnounced(store: RunStore, named: NamedLink): Promise<Announced | undefined> {
  const text = await store.get(getNamePrefix(named) + named.link.hash.slice(2));
  return text === undefined ? undefined : nameNoteSchema.safeParse(readJson(text)).data;
}

/** Whether this store has announced another link with the same account and name. */
export async function hasNamesake(store: RunStore, named: NamedLink): Promise<boolean> {
  const keys = await store.keys(getNamePrefix(named));
  return keys.some((key) => !key.endsWith(named.link.hash.slice(2)));
}

function getNamePrefix({ announcement: { chainId, requester, name } }: NamedLink): string {
  return `link-name-${sha256(utf8(`${chainId} ${requester} ${getRecordKey(name, 0)}`)).slice(2)}-`;
}
