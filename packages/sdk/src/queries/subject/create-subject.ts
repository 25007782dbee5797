import { type Clock, canonicalJson, FatalError, isQuorateError, Mutex, systemClock, unixSeconds } from "@quorate/core";
import {
  type ConsentRequest,
  type ConsentReview,
  consentRequestToJson,
  describeIdentityChanges,
  type IdentityDocument,
  type KnownVerifiers,
  leafOf,
  NOBODY,
  pathRoot,
  personLike,
  personOf,
  queryOfQuestion,
  type RecordData,
  recordChanges,
  reviewConsent,
  sealIdentity,
  signConsent,
  subjectFromSecret,
  subjectIdOf,
} from "@quorate/proofs";
import { type JsonObject, type SubjectReply, sealConsent } from "@quorate/wire";
import { type Address, type Hex, isAddressEqual, keccak256 } from "viem";
import { readDataset } from "../../actions/read-dataset.ts";
import { readRoot } from "../../actions/read-root.ts";
import { getMarketDomain, type MarketClient } from "../../client.ts";
import { read } from "../../internal/reading/read.ts";
import { isSamePerson } from "../asker/is-same-person.ts";
import { type GivenConsent, type SubjectState, type SubjectStore, subjectStateId } from "../storage/subject-store.ts";
import {
  type FetchedRecord,
  findRecordForStatement,
  findSeenRecord,
  fromSeenRecord,
  getAcceptedRecords,
  type OwnRecordView,
  requirePath,
  requirePerson,
  resolveRecord,
  toEarlierConsent,
  toSeenRecord,
} from "./own-records.ts";
import { createSubjectChannel } from "./subject-channel.ts";
import type { SubjectClient } from "./subject-client.ts";
import { combineKeyedSubjects, type KeyedSubject } from "./subject-keys.ts";

/** Options of {@link createSubject}. */
export type SubjectOptions = {
  /** A query market client. It needs no wallet. */
  readonly client: MarketClient;
  /** 32 bytes, from `deriveSubjectSecret` or a key file. */
  readonly secret: Uint8Array;
  /** The data provider that holds the records. */
  readonly provider: Address;
  /** The base URL of its server. A URL in a consent request is never used. */
  readonly providerUrl: string;
  /** Default: the provider's only dataset. */
  readonly dataset?: Hex | undefined;
  readonly store: SubjectStore;
  /** Code hashes of verifiers by circuit. */
  readonly verifiers: KnownVerifiers;
  readonly clock?: Clock;
  readonly signal?: AbortSignal | undefined;
  /** For calls to the data provider. Default: the global `fetch`. */
  readonly fetch?: typeof fetch;
};

/** Creates a subject's client. It only signs values that it has computed itself. */
export function createSubject(options: SubjectOptions): SubjectClient {
  return combineKeyedSubjects(options.secret, (secret, others) => createKeyedSubject({ ...options, secret }, others));
}

/** The client for one key. `others` are the consents given under the subject's other keys. */
function createKeyedSubject(options: SubjectOptions, others: () => Promise<readonly GivenConsent[]>): KeyedSubject {
  const { client, store, verifiers, clock = systemClock } = options;
  const domain = getMarketDomain(client);
  const subject = subjectFromSecret(options.secret, options.provider);
  const { provider, publicKey } = subject;
  const channel = createSubjectChannel({ ...options, domain, subject, clock });
  const stateId = subjectStateId({ ...domain, provider, subjectKey: publicKey });
  const reviewed = new WeakMap<ConsentReview, { readonly record: RecordData; readonly request: string }>();
  const loadState = async (): Promise<SubjectState> =>
    (await store.get(stateId)) ?? {
      version: 1,
      stateId,
      ...domain,
      provider,
      subjectKey: publicKey,
      persons: {},
      seen: [],
      consents: [],
    };

  /** Serializes updates to the stored state, because a lost consent would be missing from later reviews. */
  const changing = new Mutex();
  const changeState = (change: (state: SubjectState) => SubjectState): Promise<void> =>
    changing.run(async () => store.put(change(await loadState())));

  /** Fetches the subject's records. `root` is the root that their Merkle proofs lead to. */
  const fetchRecords = async (): Promise<{
    state: SubjectState;
    root: bigint;
    records: readonly FetchedRecord[];
    papers: IdentityChange | undefined;
  }> => {
    const { dataset, definition } = await channel.dataset();
    const reply = await channel.send("records").catch(unknownKey);
    if (reply.kind !== "records") throw unexpected(reply);
    const state = await loadState();
    return {
      state,
      papers: findIdentityChange(reply, requirePerson(state, dataset), state.papers?.[dataset]),
      root: reply.root ?? 0n,
      records: reply.records.map((shown) => ({ shown, record: resolveRecord(shown, definition) })),
    };
  };

  const viewRecords = async (): Promise<{
    readonly views: readonly OwnRecordView[];
    readonly papers: IdentityChange | undefined;
  }> => {
    const { dataset, definition } = await channel.dataset();
    const { state, root, records, papers } = await fetchRecords();
    const person = papers?.person ?? requirePerson(state, dataset);
    const isPublished = root !== 0n && (await readRoot(client, { dataset, root })).publishedAt > 0;
    const owner = { subjectId: subjectIdOf(publicKey, person), nk: subject.nk };
    const views = records.map(({ shown, record }): OwnRecordView => {
      const leaf = leafOf(record, owner);
      const inTree = shown.path !== undefined && pathRoot(leaf, shown.path) === root && isPublished;
      const seen = findSeenRecord(state, dataset, record);
      const before = seen === undefined ? undefined : fromSeenRecord(seen, definition);
      const changes = [...(papers?.changes ?? []), ...(before === undefined ? [] : recordChanges(before, record))];
      return {
        name: shown.name,
        record,
        used: shown.used,
        leaf,
        ...(inTree ? { root } : {}),
        state: leaf !== shown.leaf ? "foreign" : changes.length > 0 ? "changed" : inTree ? "published" : "unpublished",
        ...(leaf === shown.leaf && changes.length > 0 ? { changes } : {}),
      };
    });
    return { views, papers };
  };

  return {
    publicKey,
    state: () => store.get(stateId),
    keep: () => changeState((state) => state),
    async card() {
      const { dataset } = await channel.dataset();
      const { providerUrl } = options;
      const written = (await store.get(stateId))?.papers?.[dataset];
      const papers = written === undefined ? {} : { papers: await sealIdentity(written) };
      return { version: 1, ...domain, provider, providerUrl, dataset, subjectKey: publicKey, ...papers };
    },
    async enrol({ code, papers }) {
      const { dataset } = await channel.dataset();
      // An invalid identity document would waste one of the code's attempts.
      const typed = papers === undefined ? NOBODY : personOf(papers);
      const reply = await channel
        .send("enrol", {
          nk: subject.nk,
          ...(code === undefined ? {} : { code }),
          ...(papers === undefined ? {} : { papers }),
        })
        .catch((cause: unknown) => {
          if (code === undefined) unknownKey(cause);
          throw isQuorateError(cause, "CANNOT_ANSWER") ? codeRejected(cause) : cause;
        });
      if (reply.kind !== "enrolled") throw unexpected(reply);
      const { person, subjectId } = reply;
      // The provider may spell the identity differently, so check locally that it's the same person.
      const written = person === typed ? papers : reply.papers;
      const isOurs =
        papers === undefined ||
        person === NOBODY ||
        personLike(papers, person) === person ||
        (written !== undefined && personOf(written) === person && (await isSamePerson(written, papers)));
      if (!isOurs || subjectId !== subjectIdOf(publicKey, person)) {
        throw new FatalError(
          "ENROLMENT_MISMATCH",
          "The data provider has other ID details or another key for you. Ask it to correct them.",
        );
      }
      await changeState((state) => withPerson(state, dataset, person, written));
      return { person, subjectId };
    },
    async records() {
      const { dataset } = await channel.dataset();
      const { views } = await viewRecords();
      await changeState((now) => {
        const fresh = views.filter(
          (view) => view.state !== "foreign" && findSeenRecord(now, dataset, view.record) === undefined,
        );
        return { ...now, seen: [...now.seen, ...fresh.map((view) => toSeenRecord(dataset, view.record))] };
      });
      return views;
    },
    async accept(leaf) {
      const { dataset } = await channel.dataset();
      const { views, papers } = await viewRecords();
      const changed = views.find((view) => view.leaf === leaf && view.state === "changed");
      if (changed === undefined) return false;
      const accepted = { ...toSeenRecord(dataset, changed.record), acceptedAt: clock.now() };
      await changeState((now) => ({
        ...(papers === undefined ? now : withPerson(now, dataset, papers.person, papers.papers)),
        seen: [...now.seen, accepted],
      }));
      return true;
    },
    async review(request) {
      const { dataset, definition } = await channel.dataset();
      const state = await loadState();
      const consents = [...state.consents, ...(await others())];
      const { root: shownRoot, records, papers } = await fetchRecords();
      if (papers !== undefined)
        throw new FatalError(
          "CONSENT_REFUSED_RECORD_CHANGED",
          `Do not consent yet: ${papers.changes.join(", ")}, says your provider. ` +
            "If that's right, accept the change. If not, ask the provider.",
          { docsPath: "protocol/queries.md#what-the-subjects-client-checks" },
        );
      const { shown, record } = findRecordForStatement(records, request.statement);
      const [asked, now, code, keyProblem] = await Promise.all([
        readRoot(client, { dataset: request.dataset, root: request.root }),
        readRoot(client, { dataset: request.dataset, root: shownRoot }),
        read(client.public.getCode({ address: request.verifier })),
        channel.findKeyProblem(request.questionKey),
      ]);
      const onChain = await readDataset(client, { dataset: request.dataset });
      // The provider's Merkle proofs are for its latest data. Consent applies to a record, whichever root the question
      // ends up using. So it's enough that the record is under a published root, and that the request's root is
      // published too.
      const isNewer = request.root !== shownRoot && asked.publishedAt > 0 && !asked.revoked;
      const root = isNewer ? now : asked;
      const query = queryOfQuestion(request);
      const review = reviewConsent({
        request: isNewer ? { ...request, root: shownRoot } : request,
        subject,
        record: {
          record,
          person: requirePerson(state, dataset),
          path: requirePath(shown),
          stored: getAcceptedRecords(state, dataset, definition),
        },
        // Repeating a consent because its file was lost doesn't count as an earlier answer.
        earlier: consents
          .filter((given) => given.query !== query)
          .map((given) => toEarlierConsent(given, state, definition)),
        chainFacts: {
          root: isAddressEqual(onChain.provider, provider) ? root : { ...root, publishedAt: 0, askable: false },
          verifierCodeHash: keccak256(code ?? "0x"),
          keySignerOk: keyProblem === undefined,
        },
        knownVerifiers: verifiers,
        domain,
        now: unixSeconds(clock),
      });
      reviewed.set(review, { record, request: toText(request) });
      return review;
    },
    async consent(request, review, { notAfter } = {}) {
      const known = reviewed.get(review);
      // Compare the whole request, because the one-time key that the consent is encrypted to isn't part of the query.
      if (known === undefined || known.request !== toText(request)) {
        throw new FatalError("CONSENT_NOT_REVIEWED", "Review this request before you sign it.");
      }
      const { record } = known;
      const { key } = request.questionKey;
      const until = Math.min(notAfter ?? key.expiry, key.expiry);
      const consent = signConsent(review, subject, until);
      const { dataset, asker } = request;
      const sealed = await sealConsent(consent, key.encryptionKey, { ...domain, provider, dataset, asker });
      const given = {
        query: review.query,
        dataset,
        asker,
        statement: request.statement as unknown as JsonObject,
        validFrom: record.validFrom,
        notAfter: until,
        givenAt: clock.now(),
      };
      // Store it before returning it, so that there's always a record of what an asker may know.
      await changeState((state) => ({
        ...state,
        seen:
          findSeenRecord(state, dataset, record) === undefined
            ? [...state.seen, toSeenRecord(dataset, record)]
            : state.seen,
        consents: [...state.consents.filter(({ query }) => query !== given.query), given],
      }));
      return { query: review.query, sealed, notAfter: until };
    },
    async audit() {
      const reply = await channel.send("audit").catch(unknownKey);
      if (reply.kind !== "audit") throw unexpected(reply);
      return reply.entries;
    },
  };
}

/** A change that the provider made to the identity document since the subject enrolled or last accepted one. */
type IdentityChange = {
  readonly person: bigint;
  readonly papers: IdentityDocument | undefined;
  readonly changes: readonly string[];
};

function findIdentityChange(
  { person, papers }: Extract<SubjectReply, { readonly kind: "records" }>,
  own: bigint,
  before: IdentityDocument | undefined,
): IdentityChange | undefined {
  if (person === undefined || person === own) return undefined;
  // Without the document behind the identity hash, the records can't be attributed, so they show as foreign.
  if (person !== NOBODY && (papers === undefined || personOf(papers) !== person)) return undefined;
  const now = person === NOBODY ? undefined : papers;
  return { person, papers: now, changes: describeIdentityChanges(before, now, person) };
}

function withPerson(
  state: SubjectState,
  dataset: Hex,
  person: bigint,
  papers: IdentityDocument | undefined,
): SubjectState {
  const { [dataset]: _, ...others } = state.papers ?? {};
  return {
    ...state,
    persons: { ...state.persons, [dataset]: person },
    papers: papers === undefined ? others : { ...others, [dataset]: papers },
  };
}

function toText(request: ConsentRequest): string {
  return canonicalJson(consentRequestToJson(request));
}

/** Providers reject a code without a reason, but there are only a few possible ones. */
function codeRejected(cause: unknown): FatalError {
  return new FatalError(
    "CANNOT_ANSWER",
    "The provider doesn't know this code. It may have a typo, or it was used or has expired. " +
      "Check it, or ask the provider for a new one.",
    { cause, docsPath: "use/queries.md#give-consent" },
  );
}

/** Only the subject's own key is used here, so the provider doesn't know that key. */
function unknownKey(cause: unknown): never {
  if (!isQuorateError(cause, "CANNOT_ANSWER")) throw cause;
  throw new FatalError(
    "CANNOT_ANSWER",
    "The provider has nobody with your key. If you replaced the key, use your newest recovery key. " +
      "Otherwise, ask the provider whether it changed your ID details, or for a new code.",
    { cause, docsPath: "use/queries.md#give-consent" },
  );
}

function unexpected({ kind }: SubjectReply): FatalError {
  return new FatalError("DOMAIN_BAD_RESPONSE", `The data provider answered with "${kind}", which was not asked for.`);
}
