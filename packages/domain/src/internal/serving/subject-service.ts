import { inTransaction } from "@quorate/chain/internal/sqlite";
import { FatalError, isQuorateError, type Logger } from "@quorate/core";
import {
  type IdentityDocument,
  isPublicKey,
  NOBODY,
  personLike,
  personOf,
  verifySignature,
} from "@quorate/proofs/internal";
import {
  domainError,
  MAX_REPLY_AUDIT,
  MAX_REPLY_RECORDS,
  MAX_SUBJECT_SKEW_S,
  openSubjectRequest,
  type QueryContext,
  type SealedReply,
  type SubjectAction,
  type SubjectMessage,
  type SubjectReply,
  type SubjectRequest,
  sealSubjectReply,
  subjectRequestHash,
} from "@quorate/wire/internal";
import { zeroAddress } from "viem";
import type { Dataset, Identity } from "../context.ts";
import { readHolds } from "../sources/holds.ts";
import type { Careers } from "../storage/careers.ts";
import type { Publications } from "../storage/publications.ts";
import type { Questions } from "../storage/questions.ts";
import { type Records, type StoredRecord, toRecordData } from "../storage/records.ts";
import type { State } from "../storage/state.ts";
import { describeDifference, differingParts, type StoredSubject, type Subjects } from "../storage/subjects.ts";
import type { Uses } from "../storage/uses.ts";
import { createViewLog } from "../storage/view-log.ts";
import { refusal } from "./refusal.ts";

/** Dependencies of {@link createSubjectService}. */
export type SubjectServicePorts = {
  readonly identity: Identity;
  readonly state: State;
  readonly datasets: readonly Dataset[];
  readonly subjects: Subjects;
  readonly records: Records;
  readonly careers: Careers;
  readonly publications: Publications;
  readonly questions: Questions;
  readonly uses: Uses;
  readonly maxRecordAgeS: number | undefined;
  /** In Unix seconds. */
  readonly now: () => number;
  readonly logger: Logger;
};

/** Handles messages from subjects. */
export type SubjectService = {
  /** @throws `UNKNOWN_DATASET`, or `CANNOT_ANSWER` for anyone who can't prove that they're a subject. */
  handle(action: SubjectAction, message: SubjectMessage): Promise<SealedReply>;
};

const NK_BITS = 250n;
const DAY_S = 86_400;

const keyTaken = refused(
  "KEY_TAKEN",
  "This key is already linked to other records of yours. Enroll with a different key.",
);
/** On `KEY_TAKEN`, a client would derive its next key from the same secret, which may be exposed. */
const keyRetired = refused(
  "KEY_RETIRED",
  "This key was replaced, and can't be used again. Use your recovery key, or make a new one. The code is still valid.",
);

const withheld = refused(
  "JOBS_UNSETTLED",
  "Your employers' files don't show for sure which jobs you have, or what they pay, so we give no answers about you. " +
    "Contact us, or try again after the next payroll.",
);

/** Creates the service through which subjects enroll and view their data. */
export function createSubjectService(ports: SubjectServicePorts): SubjectService {
  const { identity, state, datasets, subjects, records, publications, questions, uses, logger } = ports;
  const views = createViewLog(state);

  const enrol = (request: SubjectRequest, now: number): SubjectReply | FatalError => {
    const { subjectKey, code, nk, papers } = request;
    if (nk === undefined || nk === 0n || nk >> NK_BITS !== 0n || !isPublicKey(subjectKey))
      throw refusal("KEYS_INVALID", "The person's keys aren't valid.");
    const known = subjects.byKey(subjectKey);
    const found = code === undefined ? undefined : subjects.byCode(code, now);

    // A known key doesn't excuse a wrong code, which may be meant for the same person's other records.
    const isRetry = found?.isUsed === true && found.subject.id === known?.id;
    if (known?.keys?.nk === nk && (code === undefined || isRetry)) return enrolled(known);
    if (code === undefined || found === undefined || (found.isUsed && known === undefined))
      throw refusal("CODE_UNKNOWN", "The code is unknown, used, or expired.");
    if (found.isUsed) return keyTaken;

    const { subject } = found;
    const problem = describeMismatch(subject, papers);
    if (problem !== undefined) {
      if (!problem.isGuess) return refused("PAPERS_DIFFER", problem.message);
      const left = subjects.failCode(code);
      const next =
        left === 0
          ? "The code is no longer valid. Ask the provider for another one"
          : `The code takes ${left} more ${left === 1 ? "try" : "tries"}`;
      return refused("PAPERS_DIFFER", `${problem.message} ${next}.`);
    }

    const claim = subjects.checkKeyClaim(subject.id, subjectKey, nk);
    if (claim === "retired") return keyRetired;
    if (claim === "bound") return keyTaken;
    if (claim === "foreign") {
      // Only the subject and this provider know a nullifier key. Someone who tries another's must not learn, from this
      // or later responses, whether that subject exists.
      subjects.dropCode(code);
      logger.error("nullifier_key_foreign", { subject: subject.id });
      return refusal(
        "NULLIFIER_KEY_FOREIGN",
        "The nullifier key belongs to someone else. The code is no longer valid.",
      );
    }

    const done = inTransaction(state.db, () => {
      const changed = subjects.enroll(subject.id, subjectKey, nk, papers);
      records.rekey(datasets, changed);
      return changed;
    });
    logger.info("subject_enrolled", { subject: subject.id, again: subject.keys !== undefined });
    return enrolled(done);
  };

  const show = (dataset: Dataset, subject: StoredSubject): SubjectReply => {
    const root = publications.current(dataset.id)?.root;
    const tree = root === undefined ? undefined : publications.findQueryable(dataset.id, root, ports.now(), 0)?.tree;
    const getPath = ({ slot, leaf }: StoredRecord): ReturnType<NonNullable<typeof tree>["path"]> | undefined =>
      tree !== undefined && slot !== undefined && slot < tree.size && tree.get(slot) === leaf
        ? tree.path(slot)
        : undefined;

    const shown = records
      .of(subject.id, dataset.id)
      .filter(({ leaf }) => leaf !== undefined && leaf !== 0n)
      .slice(-MAX_REPLY_RECORDS);

    // One entry a day, since clients poll.
    const now = ports.now();
    if (shown.length > 0)
      views.add(subject.id, `day/${Math.floor(now / DAY_S)}`, now, { signIn: { method: "own key" } });

    return {
      kind: "records",
      person: subject.person,
      ...(subject.papers === undefined ? {} : { papers: subject.papers }),
      ...(root === undefined ? {} : { root }),
      records: shown.map((record) => {
        const data = toRecordData(dataset.definition, record.body);
        const { topic, values, validFrom, validUntil, budget } = uses.withRenewals(subject.id, record.body);
        const path = getPath(record);
        return {
          kind: data.kind,
          name: data.kind === "attribute" ? data.attribute.name : data.scorecard.name,
          topic,
          values,
          validFrom,
          validUntil,
          budget,
          used: Math.min(uses.count(uses.getLane(subject.id, topic, validFrom)), 65_535),
          leaf: record.leaf as bigint,
          ...(path === undefined ? {} : { path }),
        };
      }),
    };
  };

  const isWithheld = (dataset: Dataset, subject: StoredSubject, now: number): boolean =>
    readHolds(ports, dataset, subject, { asOf: now, now, maxAgeS: ports.maxRecordAgeS }).some(
      ({ attribute }) => attribute === undefined,
    );

  /** Changes are committed if this returns, even with a refusal, and rolled back if it throws. */
  const answer = (request: SubjectRequest, dataset: Dataset, now: number): SubjectReply | FatalError => {
    if (request.action === "enrol") return enrol(request, now);
    const subject = subjects.byKey(request.subjectKey);
    if (subject === undefined) throw refusal("SUBJECT_UNKNOWN", "Nobody enrolled with this key.");
    if (request.action === "records") return isWithheld(dataset, subject, now) ? withheld : show(dataset, subject);
    const entries = questions.audit({ subjectId: subject.id, limit: MAX_REPLY_AUDIT });
    return { kind: "audit", entries: entries.map(({ entry: { subjectId: _, ...entry } }) => entry) };
  };

  const handle = async (action: SubjectAction, message: SubjectMessage, dataset: Dataset): Promise<SealedReply> => {
    const now = ports.now();
    const { encryptionKey } = message;
    const context: QueryContext = { ...identity, dataset: dataset.dataset, asker: zeroAddress };
    const privateKey = questions.findKey(encryptionKey, dataset.id, zeroAddress, now);
    if (privateKey === undefined) throw refusal("KEY_UNKNOWN", "The one-time key is unknown, or expired.");

    const request = await openSubjectRequest(message.sealed, privateKey, context);
    const { signature, ...draft } = request;
    if (request.action !== action || Math.abs(request.at - now) > MAX_SUBJECT_SKEW_S)
      throw refusal("MESSAGE_STALE", "The message is for something else, or its time is wrong. Check your clock.");
    if (!verifySignature(request.subjectKey, subjectRequestHash(draft, encryptionKey, context), signature))
      throw refusal("SIGNATURE_INVALID", "The message isn't signed with the person's key.");

    // Each key is valid for one message, so a concurrent request finds it used.
    if (questions.findKey(encryptionKey, dataset.id, zeroAddress, now) === undefined)
      throw refusal("KEY_USED", "The one-time key was used before.");

    const reply = inTransaction(state.db, () => {
      const made = answer(request, dataset, now);
      questions.dropKey(encryptionKey);
      return made;
    });

    if (reply instanceof FatalError) throw reply;
    return { sealed: await sealSubjectReply(reply, request.replyKey, context) };
  };

  return {
    async handle(action, message) {
      const dataset = datasets.find((candidate) => candidate.dataset === message.dataset);
      if (dataset === undefined) throw domainError("UNKNOWN_DATASET", "The provider has no such dataset.");
      try {
        return await handle(action, message, dataset);
      } catch (error) {
        if (!isQuorateError(error)) logger.error("subject_failed", { action, error });
        else logger.info("subject_refused", { action, code: error.code, reason: error.message });
        throw domainError("CANNOT_ANSWER", "cannot answer", error);
      }
    },
  };
}

function enrolled({ person, papers, keys }: StoredSubject): SubjectReply {
  if (keys === undefined) throw new TypeError("the subject has no keys");
  return { kind: "enrolled", person, subjectId: keys.subjectId, ...(papers === undefined ? {} : { papers }) };
}

function refused(code: string, message: string): SubjectReply {
  return { kind: "refused", code, message };
}

/** Explains why a valid code's identity document doesn't match. A malformed document doesn't count as a guess. */
function describeMismatch(
  { person, papers: known }: StoredSubject,
  papers: IdentityDocument | undefined,
): { readonly message: string; readonly isGuess: boolean } | undefined {
  if (papers === undefined) {
    if (person === NOBODY) return undefined;
    return {
      message: "The provider saw your ID. Enroll with your name, birth date and document number.",
      isGuess: false,
    };
  }
  if (person === NOBODY)
    return {
      message: "The provider registered you without ID details. Enroll without them, or ask it to add them.",
      isGuess: false,
    };

  try {
    if ((known === undefined ? personLike(papers, person) : personOf(papers)) === person) return undefined;
  } catch (error) {
    return { message: (error as Error).message, isGuess: false };
  }

  const differing = known && differingParts(known, papers);
  if (differing?.length === 0) return undefined;
  return {
    message: `${describeDifference(differing)} not what the provider saw. Correct it, or ask the provider.`,
    isGuess: true,
  };
}
