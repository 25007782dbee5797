import { type Clock, canonicalJson, FatalError, isQuorateError, Mutex, systemClock, unixSeconds } from "@quorate/core";
import {
  type ConsentRequest,
  type ConsentReview,
  consentRequestToJson,
  type KnownVerifiers,
  leafOf,
  NOBODY,
  type Papers,
  papersChanges,
  pathRoot,
  personLike,
  personOf,
  queryOfQuestion,
  type RecordData,
  recordChanges,
  reviewConsent,
  sealPapers,
  signConsent,
  subjectFromSecret,
  subjectIdOf,
} from "@quorate/proofs";
import { type JsonObject, type SubjectReply, sealConsent } from "@quorate/wire";
import { type Address, type Hex, isAddressEqual, keccak256 } from "viem";
import { readDataset } from "../actions/read-dataset.ts";
import { readRoot } from "../actions/read-root.ts";
import { domainOf, type MarketClient } from "../client.ts";
import { read } from "../internal/read.ts";
import { isSamePerson } from "./is-same-person.ts";
import {
  earlierOf,
  type FetchedRecord,
  keptRecords,
  type OwnRecordView,
  personIn,
  recordFor,
  recordOf,
  recordOfSeen,
  requirePath,
  seenBefore,
  seenOf,
} from "./own-records.ts";
import { createSubjectChannel } from "./subject-channel.ts";
import type { SubjectClient } from "./subject-client.ts";
import { type KeyedSubject, withFurtherKeys } from "./subject-keys.ts";
import { type GivenConsent, type SubjectState, type SubjectStore, subjectStateId } from "./subject-store.ts";

/** Ports and settings of {@link createSubject}. */
export type SubjectOptions = {
  /** Client of the query market; needs no wallet. */
  readonly client: MarketClient;
  /** 32 bytes, from `deriveSubjectSecret` or a key file. */
  readonly secret: Uint8Array;
  /** Domain provider that has the records. */
  readonly provider: Address;
  /** Base URL of its agent, as the subject knows it: a request's own URL is never followed. */
  readonly providerUrl: string;
  /** Default: the provider's only dataset. */
  readonly dataset?: Hex | undefined;
  readonly store: SubjectStore;
  /** Code hashes of verifiers by circuit. */
  readonly verifiers: KnownVerifiers;
  readonly clock?: Clock;
  readonly signal?: AbortSignal | undefined;
  /** For calls of the domain provider. Default: the platform's. */
  readonly fetch?: typeof fetch;
};

/**
 * Creates a subject's client. Nothing is signed that it did not compute itself.
 *
 * @param options Ports, secret, provider.
 */
export function createSubject(options: SubjectOptions): SubjectClient {
  return withFurtherKeys(options.secret, (secret, others) => subjectOfKey({ ...options, secret }, others));
}

/** The client of one key; `others` are the consents that were given under the subject's other ones. */
function subjectOfKey(options: SubjectOptions, others: () => Promise<readonly GivenConsent[]>): KeyedSubject {
  const { client, store, verifiers, clock = systemClock } = options;
  const domain = domainOf(client);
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

  /** One change after the other, each on what is stored: a consent that is forgotten would be told to nobody. */
  const changing = new Mutex();
  const changeState = (change: (state: SubjectState) => SubjectState): Promise<void> =>
    changing.run(async () => store.put(change(await loadState())));

  /** Own records with what the reply says of them; `root` is the one that their paths lead to. */
  const fetchRecords = async (): Promise<{
    state: SubjectState;
    root: bigint;
    records: readonly FetchedRecord[];
    papers: NewPapers | undefined;
  }> => {
    const { dataset, definition } = await channel.dataset();
    const reply = await channel.send("records").catch(keyNotKnown);
    if (reply.kind !== "records") throw unexpected(reply);
    const state = await loadState();
    return {
      state,
      papers: newPapers(reply, personIn(state, dataset), state.papers?.[dataset]),
      root: reply.root ?? 0n,
      records: reply.records.map((shown) => ({ shown, record: recordOf(shown, definition) })),
    };
  };

  const viewRecords = async (): Promise<{
    readonly views: readonly OwnRecordView[];
    readonly papers: NewPapers | undefined;
  }> => {
    const { dataset, definition } = await channel.dataset();
    const { state, root, records, papers } = await fetchRecords();
    const person = papers?.person ?? personIn(state, dataset);
    const isPublished = root !== 0n && (await readRoot(client, { dataset, root })).publishedAt > 0;
    const owner = { subjectId: subjectIdOf(publicKey, person), nk: subject.nk };
    const views = records.map(({ shown, record }): OwnRecordView => {
      const leaf = leafOf(record, owner);
      const inTree = shown.path !== undefined && pathRoot(leaf, shown.path) === root && isPublished;
      const seen = seenBefore(state, dataset, record);
      const before = seen === undefined ? undefined : recordOfSeen(seen, definition);
      const changes = [...(papers?.changes ?? []), ...(before === undefined ? [] : recordChanges(before, record))];
      return {
        name: shown.name,
        record,
        used: shown.used,
        leaf,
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
      const papers = written === undefined ? {} : { papers: await sealPapers(written) };
      return { version: 1, ...domain, provider, providerUrl, dataset, subjectKey: publicKey, ...papers };
    },
    async enrol({ code, papers }) {
      const { dataset } = await channel.dataset();
      // What can't be anybody's papers would use up a try of the code.
      const typed = papers === undefined ? NOBODY : personOf(papers);
      const reply = await channel
        .send("enrol", { code, nk: subject.nk, ...(papers === undefined ? {} : { papers }) })
        .catch((cause: unknown) => {
          throw isQuorateError(cause, "CANNOT_ANSWER") ? codeNotTaken(cause) : cause;
        });
      if (reply.kind !== "enrolled") throw unexpected(reply);
      const { person, subjectId } = reply;
      // The provider may write them in another way; that it's the same person is seen here as well.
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
          (view) => view.state !== "foreign" && seenBefore(now, dataset, view.record) === undefined,
        );
        return { ...now, seen: [...now.seen, ...fresh.map((view) => seenOf(dataset, view.record))] };
      });
      return views;
    },
    async accept(leaf) {
      const { dataset } = await channel.dataset();
      const { views, papers } = await viewRecords();
      const changed = views.find((view) => view.leaf === leaf && view.state === "changed");
      if (changed === undefined) return false;
      const accepted = { ...seenOf(dataset, changed.record), acceptedAt: clock.now() };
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
          `Do not consent yet: ${papers.changes.join(", ")}, says your provider. If that's right, accept the change. If not, ask the provider.`,
          { docsPath: "protocol/queries.md#what-the-subjects-client-checks" },
        );
      const { shown, record } = recordFor(records, request.statement);
      const [asked, now, code, doubt] = await Promise.all([
        readRoot(client, { dataset: request.dataset, root: request.root }),
        readRoot(client, { dataset: request.dataset, root: shownRoot }),
        read(client.public.getCode({ address: request.verifier })),
        channel.doubtAboutKey(request.questionKey),
      ]);
      const onChain = await readDataset(client, { dataset: request.dataset });
      // The provider shows paths in its newest data. A consent is to a record, whatever root the question names in the end: it is
      // enough that the record lies in published data, and that the request names published data as well.
      const isNewer = request.root !== shownRoot && asked.publishedAt > 0 && !asked.revoked;
      const root = isNewer ? now : asked;
      const query = queryOfQuestion(request);
      const review = reviewConsent({
        request: isNewer ? { ...request, root: shownRoot } : request,
        subject,
        record: {
          record,
          person: personIn(state, dataset),
          path: requirePath(shown),
          stored: keptRecords(state, dataset, definition),
        },
        // A consent that is given again, because its file was lost, is not an earlier answer of its own.
        earlier: consents.filter((given) => given.query !== query).map((given) => earlierOf(given, state, definition)),
        chainFacts: {
          root: isAddressEqual(onChain.provider, provider) ? root : { ...root, publishedAt: 0, askable: false },
          verifierCodeHash: keccak256(code ?? "0x"),
          keySignerOk: doubt === undefined,
        },
        knownVerifiers: verifiers,
        domain,
        now: unixSeconds(clock),
      });
      reviewed.set(review, { record, request: textOf(request) });
      return review;
    },
    async consent(request, review, { notAfter } = {}) {
      const known = reviewed.get(review);
      // The whole request, not its query alone: the one-time key that it is sealed to stands beside the query.
      if (known === undefined || known.request !== textOf(request)) {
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
      // Stored before it leaves: what an asker may know is never forgotten.
      await changeState((state) => ({
        ...state,
        seen: seenBefore(state, dataset, record) === undefined ? [...state.seen, seenOf(dataset, record)] : state.seen,
        consents: [...state.consents.filter(({ query }) => query !== given.query), given],
      }));
      return { query: review.query, sealed, notAfter: until };
    },
    async audit() {
      const reply = await channel.send("audit").catch(keyNotKnown);
      if (reply.kind !== "audit") throw unexpected(reply);
      return reply.entries;
    },
  };
}

/** Papers that the provider put into the records since the subject enrolled or last accepted some. */
type NewPapers = {
  readonly person: bigint;
  readonly papers: Papers | undefined;
  readonly changes: readonly string[];
};

function newPapers(
  { person, papers }: Extract<SubjectReply, { readonly kind: "records" }>,
  own: bigint,
  before: Papers | undefined,
): NewPapers | undefined {
  if (person === undefined || person === own) return undefined;
  // Without the papers behind the number nobody could say whose it is: the records show as foreign.
  if (person !== NOBODY && (papers === undefined || personOf(papers) !== person)) return undefined;
  const now = person === NOBODY ? undefined : papers;
  return { person, papers: now, changes: papersChanges(before, now, person) };
}

function withPerson(state: SubjectState, dataset: Hex, person: bigint, papers: Papers | undefined): SubjectState {
  const { [dataset]: _, ...others } = state.papers ?? {};
  return {
    ...state,
    persons: { ...state.persons, [dataset]: person },
    papers: papers === undefined ? others : { ...others, [dataset]: papers },
  };
}

function textOf(request: ConsentRequest): string {
  return canonicalJson(consentRequestToJson(request));
}

/** Providers refuse without a reason; for a code there are few. */
function codeNotTaken(cause: unknown): FatalError {
  return new FatalError(
    "CANNOT_ANSWER",
    "The provider doesn't know this code. It may have a typo, or it was used or has expired. Check it, or ask the provider for a new one.",
    { cause, docsPath: "use/queries.md#give-consent" },
  );
}

/** Only a subject's own key is asked about here, so there's one reason. */
function keyNotKnown(cause: unknown): never {
  if (!isQuorateError(cause, "CANNOT_ANSWER")) throw cause;
  throw new FatalError(
    "CANNOT_ANSWER",
    "The provider has nobody with your key. It may have changed your ID details since you enrolled. Ask it to check them, or for a new code.",
    { cause, docsPath: "use/queries.md#give-consent" },
  );
}

function unexpected({ kind }: SubjectReply): FatalError {
  return new FatalError("DOMAIN_BAD_RESPONSE", `The data provider answered with "${kind}", which was not asked for.`);
}
