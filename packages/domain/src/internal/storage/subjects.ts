import { randomBytes } from "node:crypto";
import { isDeepStrictEqual } from "node:util";
import { FatalError } from "@quorate/core";
import {
  compareIdentities,
  type IdentityDocument,
  type IdentityField,
  NOBODY,
  normalizeDocumentNumber,
  type PublicKey,
  personLike,
  personOf,
  subjectIdOf,
} from "@quorate/proofs/internal";
import { romanizeChinese } from "@quorate/proofs/internal/chinese";
import { IS_DEFAULT } from "../sources/names.ts";
import { findLoginOwner } from "./logins.ts";
import type { State } from "./state.ts";
import type { Vault } from "./vault.ts";

/** A person whose records the provider has. */
export type StoredSubject = {
  readonly id: number;
  /** The provider's identifier for the subject, such as a customer or employee number. */
  readonly reference: string;
  /** 0 if no identity document was checked. */
  readonly person: bigint;
  /** The identity document as entered. `person` is derived from it. A stored subject may have only that number. */
  readonly papers?: IdentityDocument | undefined;
  /** Without `papers`: details that match `person` in another spelling. They find the person's other references. */
  readonly otherSpelling?: IdentityDocument | undefined;
  /** Present since the subject enrolled. */
  readonly keys?: SubjectKeys | undefined;
  /** The enrollment from before the identity document was replaced. If that was a mistake, its key is restored. */
  readonly former?: Former | undefined;
  /** An import added them, so `reference` is that of one of their jobs. */
  readonly isSourced?: true | undefined;
};

type Former = { readonly person: bigint; readonly papers?: IdentityDocument | undefined; readonly keys: SubjectKeys };

/** The keys that a subject supplies at enrollment. */
export type SubjectKeys = {
  readonly publicKey: PublicKey;
  readonly nk: bigint;
  readonly subjectId: bigint;
};

/** A one-time code with which a subject enrolls. */
export type EnrollmentCode = {
  readonly code: string;
  /** In Unix seconds. */
  readonly expiry: number;
};

/**
 * Who owns an enrollment's keys. `free`: nobody else has used them. `bound`: the enrolling person holds them, and they
 * belong to other records. `foreign`: the nullifier key is another subject's. `retired`: another key has replaced them.
 */
export type KeyClaim = "free" | "bound" | "foreign" | "retired";

/** A subject that was added or found. */
export type Upserted = {
  readonly subject: StoredSubject;
  readonly isNew: boolean;
  /** The identity document was replaced, so the subject's records need new leaves. */
  readonly hasNewIdentity: boolean;
};

type Correction = { readonly correct?: boolean | undefined; readonly respell?: boolean | undefined };

/** Subjects of a provider. */
export type Subjects = {
  /** Also takes a job's reference or login, which stands for whoever had it last. */
  byReference(reference: string): StoredSubject | undefined;
  /** Like `byReference`, but without the jobs. */
  byOwnReference(reference: string): StoredSubject | undefined;
  /**
   * Like `byReference`, but a number that has ended before a time in Unix seconds doesn't open a person's other jobs. It
   * may be someone else's by then.
   */
  byLogin(login: string, now: number): StoredSubject | undefined;
  /** Finds another subject whose reference differs only in case, hyphens, spaces or leading zeros. */
  near(reference: string): StoredSubject | undefined;
  byKey(publicKey: PublicKey): StoredSubject | undefined;
  byId(id: number): StoredSubject;
  /** All subjects with this one's birth date and number, or its identity hash. That includes itself. */
  withIdentity(subject: StoredSubject): readonly StoredSubject[];
  /** All subjects with this birth date and number, also in one of their jobs, or with this identity hash. */
  byIdentity(person: bigint, papers: IdentityDocument): readonly StoredSubject[];
  /** Every such group of two or more. */
  listSharedIdentities(): readonly (readonly StoredSubject[])[];
  /**
   * Adds or finds a subject. Another spelling of the same identity document changes nothing, unless it's respelled
   * explicitly. If one part differs, as after a passport renewal or a marriage, the other two identify the person.
   *
   * @throws FatalError `PAPERS_INVALID`, or `PAPERS_DIFFER` for a changed document that isn't a correction.
   */
  upsert(reference: string, papers?: IdentityDocument, options?: Correction): Upserted;
  /** Like `upsert`, for a known subject. */
  update(subject: StoredSubject, papers: IdentityDocument, options?: Correction): Upserted;
  /** Adds a subject with an unused ID. The reference of one from a source is only a label, since their jobs find them. */
  add(subject: StoredSubject): void;
  nextId(): number;
  /** Changes a subject's reference to an unused one. */
  rename(subject: StoredSubject, reference: string): void;
  /** Issues a one-time code, and invalidates the subject's earlier codes. */
  createCode(subjectId: number, now: number, lifeS: number): EnrollmentCode;
  /** Finds a code's subject, and whether they enrolled with it. Only an unused code expires, so a late retry works. */
  byCode(code: string, now: number): { readonly subject: StoredSubject; readonly isUsed: boolean } | undefined;
  /**
   * Counts a failed attempt with a code, which is invalidated after a few.
   *
   * @returns The remaining attempts.
   */
  failCode(code: string): number;
  /** Marks a subject's code as used. */
  useCode(subjectId: number): void;
  /** Invalidates a code. */
  dropCode(code: string): void;
  /** Determines who owns the keys presented with a subject's valid code. */
  checkKeyClaim(subjectId: number, publicKey: PublicKey, nk: bigint): KeyClaim;
  /** Assigns unused keys to a subject, consumes their codes, and returns the updated subject. */
  enroll(subjectId: number, publicKey: PublicKey, nk: bigint, papers?: IdentityDocument): StoredSubject;
  /** The next subjects after an ID who need a code: `all`, or those who have no way to use the consent page yet. */
  listForCodes(filter: { afterId: number; now: number; limit: number; all: boolean }): readonly StoredSubject[];
  /** Enrolled subjects whose identity document is now a different person's. Each needs a new code. */
  cutOff(): readonly StoredSubject[];
  /** Groups of stored subjects who share a nullifier key, which enrollment refuses. */
  sharing(): readonly (readonly StoredSubject[])[];
  counts(): { readonly subjects: number; readonly enrolled: number };
};

type Body = Omit<StoredSubject, "id">;

/** Crockford's Base32, which avoids lookalike characters. */
const ALPHABET = "0123456789ABCDEFGHJKMNPQRSTVWXYZ";
/** 80 bits, which can't be guessed before the code expires. */
const CODE_LENGTH = 16;
/** Failed attempts before a code is invalidated. */
const MAX_FAILURES = 5;
/** Short, to keep the indexes of a million people small. */
const IDENTITY_TAG_BYTES = 12;

/** The SQL condition for a subject who still has a reference. */
export const IS_NOT_ERASED = "near_tag IS NOT NULL";

/** Opens a state's subjects. */
export function createSubjects({ db, vault }: State): Subjects {
  const byReference = db.prepare("SELECT id, body FROM subject WHERE reference_tag = ?");
  const byKey = db.prepare("SELECT id, body FROM subject WHERE key_tag = ?");
  const byId = db.prepare("SELECT id, body FROM subject WHERE id = ?");
  const nextId = db.prepare("SELECT coalesce(max(id), 0) + 1 AS id FROM subject");
  const insert = db.prepare(
    "INSERT INTO subject (id, reference_tag, near_tag, body, person_tag, number_tag) VALUES (?, ?, ?, ?, ?, ?)",
  );
  const setReference = db.prepare("UPDATE subject SET reference_tag = ?, near_tag = ? WHERE id = ?");
  const setKey = db.prepare("UPDATE subject SET body = ?, key_tag = ?, person_tag = ?, number_tag = ? WHERE id = ?");
  const dropCodes = db.prepare("DELETE FROM enrolment_code WHERE subject_id = ?");
  const useCodes = db.prepare("UPDATE enrolment_code SET used = 1 WHERE subject_id = ?");
  const insertCode = db.prepare("INSERT INTO enrolment_code (tag, subject_id, expiry) VALUES (?, ?, ?)");
  const selectCode = db.prepare("SELECT subject_id, expiry, used FROM enrolment_code WHERE tag = ?");
  const failCode = db.prepare("UPDATE enrolment_code SET failures = failures + 1 WHERE tag = ? RETURNING failures");
  const voidCode = db.prepare("DELETE FROM enrolment_code WHERE tag = ? AND failures >= ?");
  const dropCode = db.prepare("DELETE FROM enrolment_code WHERE tag = ?");
  const byNear = db.prepare("SELECT id, body FROM subject WHERE near_tag = ? AND reference_tag <> ? LIMIT 1");
  const openCode = db.prepare("SELECT 1 FROM enrolment_code WHERE subject_id = ? AND used = 0");
  const count = db.prepare(
    `SELECT (SELECT n FROM tally WHERE name = 'subjects') AS subjects,
     (SELECT n FROM tally WHERE name = 'enrolled') AS enrolled`,
  );
  const byAlias = db.prepare(
    "SELECT subject_id AS id, ends_at FROM alias WHERE tag = ? ORDER BY ends_at DESC, subject_id DESC",
  );
  const selectNamedJob = db.prepare(`SELECT 1 FROM alias WHERE subject_id = ? AND NOT (${IS_DEFAULT})`);
  const othersWith = db.prepare("SELECT subject_id FROM held_key WHERE tag = ? AND subject_id <> ?");
  const holders = db.prepare("SELECT subject_id FROM held_key WHERE tag = ?");
  const holds = db.prepare("SELECT 1 FROM held_key WHERE tag = ? AND subject_id = ?");
  const hold = db.prepare("INSERT INTO held_key VALUES (?, ?) ON CONFLICT DO NOTHING");
  // A subject who takes a new key leaves a shared one to the others.
  const leaveShared = db.prepare(
    "DELETE FROM held_key WHERE subject_id = ?1 AND tag IN (SELECT tag FROM held_key WHERE subject_id <> ?1)",
  );
  const selectShared = db.prepare(
    `SELECT tag, subject_id FROM held_key WHERE tag IN (SELECT tag FROM held_key GROUP BY tag HAVING count(*) > 1)
     ORDER BY tag, subject_id`,
  );

  const byIdentity = db.prepare("SELECT id, body FROM subject WHERE person_tag = ? OR number_tag = ? ORDER BY id");
  const selectRepeated = db.prepare(
    `SELECT min(id) AS id FROM subject WHERE number_tag IS NOT NULL GROUP BY number_tag HAVING count(*) > 1
     UNION ALL SELECT min(id) FROM subject WHERE person_tag > x'00' GROUP BY person_tag HAVING count(*) > 1`,
  );
  const selectForCodes = db.prepare(
    `SELECT id, body FROM subject WHERE id > ? AND ${IS_NOT_ERASED} AND (? OR hosted_tag IS NULL AND NOT EXISTS
     (SELECT 1 FROM enrolment_code WHERE subject_id = subject.id AND used = 0 AND expiry > ?)) ORDER BY id LIMIT ?`,
  );
  const selectCutOff = db.prepare(
    "SELECT id FROM subject WHERE key_tag IS NULL AND id IN (SELECT subject_id FROM held_key) ORDER BY id",
  );

  const context = (id: number): string => `subject/${id}`;
  const read = (row: Record<string, unknown> | undefined): StoredSubject | undefined =>
    row === undefined
      ? undefined
      : { id: row.id as number, ...vault.open<Body>(context(row.id as number), row.body as Uint8Array) };
  const { keyTag, nkTag } = keyTags(vault);
  const nearTag = (reference: string): Uint8Array => getFuzzyTag(vault, reference);
  const codeTag = (code: string): Uint8Array => vault.tag("code", code.toUpperCase().replaceAll("-", ""));
  const demand = (id: number): StoredSubject => {
    const subject = read(byId.get(id));
    if (subject === undefined) throw new FatalError("STATE_CORRUPT", `There is no subject ${id}. Restore a backup.`);
    return subject;
  };

  const write = ({ id, ...body }: StoredSubject): void => {
    const tag = body.keys === undefined ? null : keyTag(body.keys.publicKey);
    setKey.run(vault.seal(context(id), body), tag, ...getIdentityTags(vault, body), id);
  };

  /** Restores the former keys if the identity document is back to the one that enrolled with them. */
  const restoreFormerKeys = (
    { id, keys, former }: StoredSubject,
    papers: IdentityDocument,
  ): SubjectKeys | undefined => {
    if (keys !== undefined || former === undefined) return undefined;
    const isBack =
      former.papers === undefined
        ? personLike(papers, former.person) === former.person
        : differingParts(former.papers, papers).length === 0;
    const { publicKey, nk } = former.keys;
    const isFree = [keyTag(publicKey), nkTag(nk)].every((tag) => othersWith.get(tag, id) === undefined);
    return isBack && isFree ? former.keys : undefined;
  };

  /** Whether a key's holder has enrolled with another since. A change of identity document alone retires no key. */
  const isRetired = (publicKey: PublicKey): boolean =>
    holders.all(keyTag(publicKey)).some((row) => {
      const { keys, former } = demand(row.subject_id as number);
      const latest = (keys ?? former?.keys)?.publicKey;
      return latest !== undefined && (latest[0] !== publicKey[0] || latest[1] !== publicKey[1]);
    });

  const withIdentity: Subjects["withIdentity"] = (subject) =>
    subject.person === NOBODY
      ? [subject]
      : byIdentity.all(...getIdentityTags(vault, subject)).map((row) => read(row) as StoredSubject);

  const find: Subjects["byReference"] = (reference) => {
    const tag = vault.tag("reference", reference);
    const alias = byAlias.get(tag);
    return read(alias === undefined ? byReference.get(tag) : byId.get(alias.id as number));
  };

  const add: Subjects["add"] = ({ id, ...body }) => {
    const tag = body.isSourced ? randomBytes(32) : vault.tag("reference", body.reference);
    insert.run(id, tag, nearTag(body.reference), vault.seal(context(id), body), ...getIdentityTags(vault, body));
  };

  const update: Subjects["update"] = (existing, papers, { correct = false, respell = false } = {}) => {
    const { reference } = existing;
    const found = unchanged(existing);
    // Most rows repeat the stored details, and hashing them is most of a row's cost.
    if (isDeepStrictEqual(papers, existing.papers)) return found;

    const typed = personOf(papers);
    // If only the derived number is stored, try other spellings.
    const person = existing.papers === undefined ? personLike(papers, existing.person) : typed;
    if (person === existing.person) {
      if (existing.papers === undefined)
        write({ ...existing, ...(typed === person ? { papers } : { otherSpelling: papers }) });
      return found;
    }

    const differing = existing.papers && differingParts(existing.papers, papers);
    // Otherwise, an enrolled subject would have to accept the same document again.
    const isRespelled = respell || (correct && existing.keys === undefined);
    if (differing?.length === 0 && !isRespelled) return found;
    const hasNewIdentity = existing.person !== NOBODY || existing.keys !== undefined;
    if (hasNewIdentity && !correct)
      throw new FatalError(
        "PAPERS_DIFFER",
        `${describeDifference(differing)} not what this person was registered with. Check the reference. If it is the same person, correct their ID details: repeat with --correct.`,
        { docsPath: "operate/import.md#matching-people" },
      );

    const isKnown = differing !== undefined && differing.length <= 1;
    const { id, keys, isSourced } = existing;
    const old = restoreFormerKeys(existing, papers);

    const isCutOff =
      hasNewIdentity && !isKnown && old === undefined && (keys !== undefined || openCode.get(id) !== undefined);
    const kept = old ?? (isKnown ? keys : undefined);
    const former =
      isCutOff && keys !== undefined ? { person: existing.person, papers: existing.papers, keys } : existing.former;
    const subject: StoredSubject = {
      id,
      reference,
      isSourced,
      person,
      papers,
      ...(kept === undefined ? { former } : { keys: { ...kept, subjectId: subjectIdOf(kept.publicKey, person) } }),
    };

    write(subject);
    if (hasNewIdentity && (!isKnown || old !== undefined)) dropCodes.run(id);
    return { subject, isNew: false, hasNewIdentity };
  };

  return {
    byReference: find,
    byOwnReference: (reference) => read(byReference.get(vault.tag("reference", reference))),
    byLogin(login, now) {
      const aliases = byAlias.all(vault.tag("reference", login));
      const jobs = aliases.map((row) => ({ id: row.id as number, endsAt: row.ends_at as number }));
      const id = findLoginOwner(jobs, now, () => {
        // Someone who was only registered, or has left the default source, may still see their history.
        const owner = find(login);
        return owner?.reference === login && selectNamedJob.get(owner.id) === undefined ? owner.id : undefined;
      });
      return id === undefined ? undefined : demand(id);
    },
    byIdentity(person, papers) {
      const direct = byIdentity.all(...getIdentityTags(vault, { reference: "", person, papers }));
      const ids = [...direct, ...byAlias.all(vault.tag("identity", getIdentityKey(papers)))].map(({ id }) => id);
      return [...new Set(ids)].map((id) => demand(id as number));
    },
    near(reference) {
      return read(byNear.get(nearTag(reference), vault.tag("reference", reference)));
    },
    byKey: (publicKey) => read(byKey.get(keyTag(publicKey))),
    byId: demand,
    withIdentity,
    listSharedIdentities() {
      const listed = new Set<unknown>();
      return selectRepeated.all().flatMap(({ id }) => {
        if (listed.has(id)) return [];

        const group = withIdentity(demand(id as number));
        for (const subject of group) listed.add(subject.id);
        return [group];
      });
    },
    upsert(reference, papers, options) {
      const existing = find(reference);
      if (existing !== undefined) return papers === undefined ? unchanged(existing) : update(existing, papers, options);

      const person = papers === undefined ? NOBODY : personOf(papers);
      const subject = { id: nextId.get()?.id as number, reference, person, papers };
      add(subject);
      return { ...unchanged(subject), isNew: true };
    },
    update,
    add,
    nextId: () => nextId.get()?.id as number,
    rename(subject, reference) {
      write({ ...subject, reference });
      if (!subject.isSourced) setReference.run(vault.tag("reference", reference), nearTag(reference), subject.id);
    },
    createCode(subjectId, now, lifeS) {
      const letters = Array.from(randomBytes(CODE_LENGTH), (byte) => ALPHABET[byte & 31]).join("");
      dropCodes.run(subjectId);
      insertCode.run(codeTag(letters), subjectId, now + lifeS);
      return { code: letters.replace(/(.{4})(?=.)/g, "$1-"), expiry: now + lifeS };
    },
    byCode(code, now) {
      const row = selectCode.get(codeTag(code));
      if (row === undefined || (row.used === 0 && (row.expiry as number) <= now)) return undefined;
      return { subject: demand(row.subject_id as number), isUsed: row.used === 1 };
    },
    failCode(code) {
      const failures = (failCode.get(codeTag(code))?.failures as number | undefined) ?? MAX_FAILURES;
      voidCode.run(codeTag(code), MAX_FAILURES);
      return MAX_FAILURES - failures;
    },
    useCode: (subjectId) => void useCodes.run(subjectId),
    dropCode: (code) => void dropCode.run(codeTag(code)),
    checkKeyClaim(subjectId, publicKey, nk) {
      if (isRetired(publicKey)) return "retired";
      if (othersWith.get(keyTag(publicKey), subjectId) !== undefined) return "bound";
      if (othersWith.get(nkTag(nk), subjectId) === undefined) return "free";
      return holds.get(nkTag(nk), subjectId) === undefined ? "foreign" : "bound";
    },
    enroll(subjectId, publicKey, nk, papers) {
      const { id, former: _, ...body } = demand(subjectId);
      const keys = { publicKey, nk, subjectId: subjectIdOf(publicKey, body.person) };
      const isOpening = papers !== undefined && personOf(papers) === body.person;
      const subject = { id, ...body, papers: body.papers ?? (isOpening ? papers : undefined), keys };
      write(subject);
      leaveShared.run(id);
      for (const tag of [keyTag(publicKey), nkTag(nk)]) hold.run(tag, id);
      useCodes.run(id);
      return subject;
    },
    listForCodes: ({ afterId, all, now, limit }) =>
      selectForCodes.all(afterId, Number(all), now, limit).map((row) => read(row) as StoredSubject),
    cutOff: () => selectCutOff.all().map(({ id }) => demand(id as number)),
    sharing() {
      const groups = Map.groupBy(selectShared.all(), ({ tag }) => Buffer.from(tag as Uint8Array).toString("hex"));
      return [...groups.values()].map((group) => group.map((row) => demand(row.subject_id as number)));
    },
    counts: () => ({ ...count.get() }) as { subjects: number; enrolled: number },
  };
}

function unchanged(subject: StoredSubject): Upserted {
  return { subject, isNew: false, hasNewIdentity: false };
}

/** The birth date and document number, which make two references one person. */
export function getIdentityKey({ birthDate, documentNumber }: IdentityDocument): string {
  return `${birthDate}/${normalizeDocumentNumber(documentNumber)}`;
}

/** Lists the parts in which two identity documents differ. Handles Chinese names too. */
export function differingParts(one: IdentityDocument, other: IdentityDocument): readonly IdentityField[] {
  return compareIdentities(one, other, { romanize: romanizeChinese });
}

/** Whether two subjects' ID details match in every part. */
export function isSamePerson(one: StoredSubject, other: StoredSubject): boolean {
  if (one.papers === undefined || other.papers === undefined) return one.person === other.person;
  return differingParts(one.papers, other.papers).length === 0;
}

/** The lookup tags of an identity. The first is a zero byte without one, since null means that it's still to be computed. */
export function getIdentityTags(
  vault: Pick<Vault, "tag">,
  { person, otherSpelling, papers = otherSpelling }: Body,
): readonly [personTag: Uint8Array, numberTag: Uint8Array | null] {
  const toTag = (text: string): Uint8Array => vault.tag("identity", text).subarray(0, IDENTITY_TAG_BYTES);
  if (person === NOBODY) return [Uint8Array.of(0), null];
  return [toTag(`${person}`), papers ? toTag(getIdentityKey(papers)) : null];
}

/** A lookup tag for a reference that ignores case, hyphens, spaces and leading zeros. */
export function getFuzzyTag(vault: Pick<Vault, "tag">, reference: string): Uint8Array {
  const plain = reference
    .normalize("NFKC")
    .toUpperCase()
    .replace(/[^\p{L}\p{N}]/gu, "")
    .replace(/(?<!\d)0+(?=\d)/g, "");
  return vault.tag("near-reference", plain);
}

const partLabels: Readonly<Record<IdentityField, string>> = {
  name: "name",
  birthDate: "birth date",
  documentNumber: "document number",
};

/**
 * Starts a sentence about a mismatched identity document, without revealing its content.
 *
 * @param parts Undefined if there is no stored document to compare with.
 */
export function describeDifference(parts: readonly IdentityField[] | undefined): string {
  const named = (parts ?? []).map((part) => partLabels[part]);
  if (named.length === 0) return "Name, birth date or document number are";
  return `The ${named.join(" and the ")} ${named.length === 1 ? "is" : "are"}`;
}

/** The lookup tags for a subject's keys. */
export function keyTags(vault: Pick<Vault, "tag">): {
  readonly keyTag: (publicKey: PublicKey) => Uint8Array;
  readonly nkTag: (nk: bigint) => Uint8Array;
} {
  return {
    keyTag: ([x, y]) => vault.tag("subject-key", `${x}/${y}`),
    nkTag: (nk) => vault.tag("nullifier-key", nk.toString()),
  };
}
