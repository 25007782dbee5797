import {
  type Clock,
  canonicalJson,
  checkOptions,
  FatalError,
  Mutex,
  type OptionNames,
  systemClock,
} from "@quorate/core/internal";
import {
  type ConsentRequest,
  type ConsentReview,
  consentRequestToJson,
  type KnownVerifiers,
  type RecordData,
  sealIdentity,
  subjectFromSecret,
} from "@quorate/proofs/internal";
import type { Address, Hex } from "viem";
import { getMarketDomain, type MarketClient } from "../../chain/clients/market-client.ts";
import { type GivenConsent, type SubjectState, type SubjectStore, subjectStateId } from "../storage/subject-store.ts";
import { enroll } from "./enroll.ts";
import { acceptChange, listRecords } from "./fetch-records.ts";
import { giveConsent, reviewRequest } from "./give-consent.ts";
import { createSubjectChannel } from "./subject-channel.ts";
import type { SubjectClient } from "./subject-client.ts";
import { type SubjectContext, unexpected, unknownKey } from "./subject-context.ts";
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

const SUBJECT_OPTIONS: OptionNames<SubjectOptions> = {
  client: true,
  secret: true,
  provider: true,
  providerUrl: true,
  dataset: true,
  store: true,
  verifiers: true,
  clock: true,
  signal: true,
  fetch: true,
};

/** Creates a subject's client. It only signs values that it has computed itself. */
export function createSubject(options: SubjectOptions): SubjectClient {
  checkOptions("createSubject", options, SUBJECT_OPTIONS);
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
  const changing = new Mutex();
  const changeState: SubjectContext["changeState"] = (change) =>
    changing.run(async () => store.put(change(await loadState())));

  const context: SubjectContext = { client, domain, subject, channel, verifiers, clock, loadState, changeState };
  const reviewed = new WeakMap<ConsentReview, { readonly record: RecordData; readonly request: string }>();

  return {
    publicKey,
    state: () => store.get(stateId),
    keep: () => changeState((state) => state),
    enrol: async (parameters) => {
      checkOptions("enrol", parameters, { code: true, papers: true });
      return enroll(context, parameters);
    },
    records: () => listRecords(context),
    accept: (leaf) => acceptChange(context, leaf),

    async card() {
      const { dataset } = await channel.dataset();
      const { providerUrl } = options;
      const document = (await store.get(stateId))?.papers?.[dataset];
      const sealed = document === undefined ? {} : { papers: await sealIdentity(document) };
      return { version: 1, ...domain, provider, providerUrl, dataset, subjectKey: publicKey, ...sealed };
    },

    async review(request) {
      const { review, record } = await reviewRequest(context, request, others);
      reviewed.set(review, { record, request: toText(request) });
      return review;
    },

    async consent(request, review, options = {}) {
      checkOptions("consent", options, { notAfter: true });
      const { notAfter } = options;
      const known = reviewed.get(review);
      // Compare the whole request, because the one-time key that the consent is encrypted to isn't part of the query.
      if (known === undefined || known.request !== toText(request)) {
        throw new FatalError("CONSENT_NOT_REVIEWED", "Review this request before you sign it.");
      }
      return await giveConsent(context, request, { review, record: known.record }, notAfter);
    },

    async audit() {
      const reply = await channel.send("audit").catch(unknownKey);
      if (reply.kind !== "audit") throw unexpected(reply);
      return reply.entries;
    },
  };
}

function toText(request: ConsentRequest): string {
  return canonicalJson(consentRequestToJson(request));
}
