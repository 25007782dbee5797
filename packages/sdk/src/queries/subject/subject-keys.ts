import { isQuorateError } from "@quorate/core";
import { deriveAdditionalSubjectSecret } from "@quorate/proofs/internal";
import type { SubjectKey } from "@quorate/wire/internal";
import type { GivenConsent, SubjectState } from "../storage/subject-store.ts";
import type { EnrolledSubject, SubjectClient } from "./subject-client.ts";

/** The client for one of a subject's keys. */
export type KeyedSubject = Omit<SubjectClient, "states"> & {
  /** The stored state for this key. */
  state(): Promise<SubjectState | undefined>;
  /** Records that the key is in use, even if it was enrolled on another machine. */
  keep(): Promise<void>;
};

/** The limit per person and provider. Identity documents are renewed about every ten years. */
const MAX_KEYS = 16;

/**
 * Combines the clients for all keys derived from a secret. The provider binds each key to one reference permanently,
 * because two records with one nullifier key would spend each other's budget.
 *
 * @param make Creates one key's client from its secret, and from a function that lists the consents under the other
 *   keys.
 */
export function combineKeyedSubjects(
  secret: Uint8Array,
  make: (secret: Uint8Array, others: () => Promise<readonly GivenConsent[]>) => KeyedSubject,
): SubjectClient {
  const made: KeyedSubject[] = [];
  const at = (number: number): KeyedSubject => {
    const known = made[number];
    if (known !== undefined) return known;

    const others = async (): Promise<readonly GivenConsent[]> =>
      (await listStored()).flatMap(({ client, state }) => (client === made[number] ? [] : state.consents));
    const client = make(deriveAdditionalSubjectSecret(secret, number), others);
    made[number] = client;
    return client;
  };
  let newest = at(0);

  /** The stored keys, oldest first. */
  const listStored = async (): Promise<{ readonly client: KeyedSubject; readonly state: SubjectState }[]> => {
    const found = [];
    for (let number = 0; number < MAX_KEYS; number += 1) {
      const client = at(number);
      const state = await client.state();
      if (state === undefined) break;
      found.push({ client, state });
    }
    return found;
  };

  /** The enrolled keys, newest first. */
  const listEnrolled = async (): Promise<{ readonly client: KeyedSubject; readonly state: SubjectState }[]> => {
    const found = (await listStored()).filter(({ state }) => Object.keys(state.persons).length > 0).reverse();
    newest = found[0]?.client ?? at(0);
    return found;
  };

  /**
   * Calls the provider with each key. It doesn't know a key that was replaced, which is fine as long as another one
   * works.
   */
  const readAll = async <T>(read: (client: KeyedSubject) => Promise<readonly T[]>): Promise<readonly T[]> => {
    const [, ...older] = await listEnrolled();
    const parts = [read(newest)];
    for (const { client } of older) {
      parts.push(
        read(client).catch((error: unknown) => {
          if (isQuorateError(error, "CANNOT_ANSWER")) return [];
          throw error;
        }),
      );
    }
    return (await Promise.all(parts)).flat();
  };

  /** The client for the key that a query names. Otherwise the newest one, which rejects the query. */
  const findClient = async ([x, y]: SubjectKey): Promise<KeyedSubject> => {
    await listEnrolled();
    const isNamed = ({ publicKey }: KeyedSubject): boolean => publicKey[0] === x && publicKey[1] === y;
    if (isNamed(newest)) return newest;
    for (let number = 0; number < MAX_KEYS; number += 1) if (isNamed(at(number))) return at(number);
    return newest;
  };

  /** Stores the keys that the provider knows. They're used in order, but the first one may have been replaced. */
  const restore: SubjectClient["enrol"] = async (parameters) => {
    let found: EnrolledSubject | undefined;
    let refusal: unknown;

    for (let number = 0; number < MAX_KEYS; number += 1) {
      try {
        found = await at(number).enrol(parameters);
        for (const earlier of made.slice(0, number)) await earlier.keep();
      } catch (error) {
        const isUnknown = isQuorateError(error, "CANNOT_ANSWER");
        if (!isUnknown && !isQuorateError(error, "ENROLMENT_MISMATCH")) throw error;
        refusal ??= error;
        if (isUnknown && number > 0) break;
      }
    }

    if (found === undefined) throw refusal;
    await listEnrolled();
    return found;
  };

  return {
    get publicKey() {
      return newest.publicKey;
    },
    async card() {
      await listEnrolled();
      return newest.card();
    },
    async enrol(parameters) {
      if (parameters.code === undefined) return await restore(parameters);

      let mismatch: unknown;
      for (let number = 0; ; number += 1) {
        const client = at(number);
        try {
          const done = await client.enrol(parameters);
          await listEnrolled();
          return done;
        } catch (error) {
          // A different identity document means that the key was already enrolled with an earlier code.
          if (isQuorateError(error, "ENROLMENT_MISMATCH")) mismatch ??= error;
          else if (!isBound(error)) throw mismatch ?? error;
          if (number === MAX_KEYS - 1) throw mismatch ?? error;
        }
        await client.keep();
      }
    },
    records: () => readAll((client) => client.records()),
    accept: async (leaf) => (await readAll(async (client) => [await client.accept(leaf)])).includes(true),
    review: async (request) => (await findClient(request.subjectKey)).review(request),
    consent: async (request, ...rest) => (await findClient(request.subjectKey)).consent(request, ...rest),
    audit: async () => (await readAll((client) => client.audit())).toSorted((a, b) => b.quotedAt - a.quotedAt),
    states: async () => (await listEnrolled()).map(({ state }) => state),
  };
}

function isBound(error: unknown): boolean {
  return isQuorateError(error, "SUBJECT_REFUSED") && error.details?.reason === "KEY_TAKEN";
}
