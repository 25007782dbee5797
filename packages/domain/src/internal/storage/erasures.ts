import { randomUUID } from "node:crypto";
import type { IdentityDocument } from "@quorate/proofs/internal";
import { bytesToHex, type Hex, hexToBytes } from "viem";
import type { State } from "./state.ts";
import { getIdentityKey } from "./subjects.ts";

/** What recognizes an erased person. Its tags are portable, so they also fit a backup from another agent key. */
export type StoredErasure = { readonly id: string; readonly tags: readonly Hex[] };

/** Remembers who was erased, as keyed hashes only. */
export type Erasures = {
  /**
   * Whether somebody with these details was ever erased, even if they were brought back since. It takes the same birth
   * date and document number, or the same reference and birth date. If either side has no ID details, the reference is
   * enough.
   */
  has(reference: string, papers: IdentityDocument | undefined): boolean;
  add(references: readonly string[], papers: IdentityDocument | undefined): void;
  /** Stores an erasure that this database doesn't have yet. */
  restore(erasure: StoredErasure): void;
  /** Like {@link Erasures.has}, for erasures that needn't be stored. */
  createMatcher(erasures: readonly StoredErasure[]): Erasures["has"];
  list(): readonly StoredErasure[];
};

const KIND = "erasure";

/** Opens a state's erasures. */
export function createErasures({ db, vault }: State): Erasures {
  const insert = db.prepare("INSERT INTO erasure (id, body) VALUES (?, ?)");
  const insertTag = db.prepare("INSERT INTO erasure_tag (tag) VALUES (?) ON CONFLICT DO NOTHING");
  const selectAny = db.prepare("SELECT 1 FROM erasure_tag LIMIT 1");
  const selectTag = db.prepare("SELECT 1 FROM erasure_tag WHERE tag = ?");
  const selectAll = db.prepare("SELECT id, body FROM erasure ORDER BY id");

  const toPortableTag = (text: string): Hex => bytesToHex(vault.portableTag(KIND, text));
  const restore = ({ id, tags }: StoredErasure): void => {
    insert.run(id, vault.seal(`erasure/${id}`, tags));
    for (const tag of tags) insertTag.run(vault.fromPortableTag(hexToBytes(tag)));
  };

  return {
    has(reference, papers) {
      if (selectAny.get() === undefined) return false;
      return listLookups(reference, papers).some((text) => selectTag.get(vault.tag(KIND, text)) !== undefined);
    },
    add(references, papers) {
      const texts = new Set(references.flatMap((reference) => listTraits(reference, papers)));
      restore({ id: randomUUID(), tags: [...texts].map(toPortableTag) });
    },
    restore,
    createMatcher(erasures) {
      const tags = new Set(erasures.flatMap((erasure) => erasure.tags));
      return (reference, papers) => listLookups(reference, papers).some((text) => tags.has(toPortableTag(text)));
    },
    list: () =>
      selectAll.all().map(({ id, body }) => ({
        id: id as string,
        tags: vault.open<readonly Hex[]>(`erasure/${id}`, body as Uint8Array),
      })),
  };
}

/** What is remembered of an erased person. */
function listTraits(reference: string, papers: IdentityDocument | undefined): readonly string[] {
  const details = papers === undefined ? [`unidentified/${reference}`] : listIdentityTraits(reference, papers);
  return [`reference/${reference}`, ...details];
}

/** The traits that would make this an erased person. */
function listLookups(reference: string, papers: IdentityDocument | undefined): readonly string[] {
  if (papers === undefined) return [`reference/${reference}`];
  return [`unidentified/${reference}`, ...listIdentityTraits(reference, papers)];
}

function listIdentityTraits(reference: string, papers: IdentityDocument): readonly string[] {
  return [`document/${getIdentityKey(papers)}`, `born/${papers.birthDate}/${reference}`];
}
