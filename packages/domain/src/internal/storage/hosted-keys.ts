import type { Address } from "@quorate/core/internal";
import { type PublicKey, type Subject, subjectFromSecret, subjectIdOf } from "@quorate/proofs/internal";
import type { State } from "./state.ts";
import { keyTags, type StoredSubject, type SubjectKeys, type Subjects } from "./subjects.ts";

/** A key that signs for a person on the consent page. It never leaves the server. */
export type HostedKey = SubjectKeys & Pick<Subject, "sign">;

/** The hosted keys. They exist beside people's own keys, and never replace them. */
export type HostedKeys = {
  /** Returns the same key every time. */
  enroll(subject: StoredSubject): HostedKey;
  /** Finds a key's subject, with that key as their `keys`. */
  findSubject(publicKey: PublicKey): StoredSubject | undefined;
};

/** Opens a state's hosted keys, which are derived from its data key. */
export function createHostedKeys({ db, vault }: State, subjects: Subjects, provider: Address): HostedKeys {
  const setTag = db.prepare("UPDATE subject SET hosted_tag = ? WHERE id = ? AND hosted_tag IS NULL");
  const select = db.prepare("SELECT id FROM subject WHERE hosted_tag = ?");
  const { keyTag } = keyTags(vault);

  const derive = ({ id, person, keys }: StoredSubject): HostedKey => {
    const { publicKey, nk, sign } = subjectFromSecret(vault.tag("hosted-key", `${id}`), provider);
    // With the nullifier key of their own key, the chain enforces one budget for both.
    return { publicKey, sign, nk: keys?.nk ?? nk, subjectId: subjectIdOf(publicKey, person) };
  };

  return {
    enroll(subject) {
      const key = derive(subject);
      setTag.run(keyTag(key.publicKey), subject.id);
      return key;
    },
    findSubject(publicKey) {
      const row = select.get(keyTag(publicKey));
      const subject = row && subjects.byId(row.id as number);
      return subject && { ...subject, keys: derive(subject) };
    },
  };
}
