import {
  type Clock,
  FatalError,
  generateEncryptionKeyPair,
  type MarketDomain,
  unixSeconds,
} from "@quorate/core/internal";
import type { IdentityDocument, Subject } from "@quorate/proofs/internal";
import {
  createDomainClient,
  openSubjectReply,
  type SignedQuestionKey,
  type SubjectAction,
  type SubjectReply,
  sealSubjectRequest,
  subjectRequestHash,
} from "@quorate/wire/internal";
import { isAddressEqual, zeroAddress } from "viem";
import type { MarketClient } from "../../chain/clients/market-client.ts";
import { getBlockHead } from "../../chain/reading/head.ts";
import { findKeyProblem } from "../asker/question-key.ts";
import { type FetchedDataset, fetchDataset } from "../fetch-dataset.ts";

/** Options of {@link createSubjectChannel}. */
export type SubjectChannelOptions = {
  readonly client: MarketClient;
  readonly domain: MarketDomain;
  readonly subject: Subject;
  readonly providerUrl: string;
  readonly dataset?: string | undefined;
  readonly clock: Clock;
  readonly signal?: AbortSignal | undefined;
  readonly fetch?: typeof fetch;
};

/**
 * A subject's encrypted channel to their provider. Messages are encrypted to a one-time key that the provider signed,
 * and replies to one that is generated here.
 */
export type SubjectChannel = {
  /** The dataset that the messages are about. */
  dataset(): Promise<FetchedDataset>;
  /** Why a one-time key can't be used, or undefined if it's authentic. */
  findKeyProblem(key: SignedQuestionKey): Promise<string | undefined>;
  /**
   * Sends a message and decrypts the reply. A rejection is thrown.
   *
   * @throws FatalError `QUESTION_KEY_INVALID`, `SUBJECT_REFUSED`
   */
  send(
    action: SubjectAction,
    more?: { readonly code?: string; readonly nk?: bigint; readonly papers?: IdentityDocument },
  ): Promise<Exclude<SubjectReply, { readonly kind: "refused" }>>;
};

/** Creates a subject's channel to their provider. Nothing is sent until it's used. */
export function createSubjectChannel(options: SubjectChannelOptions): SubjectChannel {
  const { client, domain, subject, clock } = options;
  const { provider, publicKey } = subject;
  const agent = createDomainClient({ url: options.providerUrl, fetch: options.fetch, signal: options.signal });
  let fetched: Promise<FetchedDataset> | undefined;

  const channel: SubjectChannel = {
    dataset() {
      const found = fetched ?? fetchDataset(agent, { domain, provider, dataset: options.dataset });
      fetched = found;
      // Retries if the response is lost.
      found.catch(() => {
        fetched = undefined;
      });
      return found;
    },
    async findKeyProblem(key) {
      const { timestamp } = await getBlockHead(client);
      return await findKeyProblem(client, await channel.dataset(), key, timestamp);
    },
    async send(action, more = {}) {
      const { dataset } = await channel.dataset();
      const signed = await agent.questionKey({ dataset, asker: zeroAddress });
      // Anyone who could substitute their own key could read the enrollment code and the identity document.
      const isOurs = isAddressEqual(signed.key.provider, provider);
      const problem = isOurs ? await channel.findKeyProblem(signed) : "it is another provider's";
      if (problem !== undefined) {
        throw new FatalError(
          "QUESTION_KEY_INVALID",
          `The data provider's one-time key can't be used: ${problem}. Nothing was sent. Check the URL.`,
        );
      }

      const { encryptionKey } = signed.key;
      const context = { ...domain, provider, dataset, asker: zeroAddress };
      const reply = generateEncryptionKeyPair();
      // The provider rejects messages with a skewed timestamp without saying why, and the local clock may be wrong.
      const at = agent.time() ?? unixSeconds(clock);
      const draft = { action, subjectKey: publicKey, replyKey: reply.publicKey, at, ...more };
      const signature = subject.sign(subjectRequestHash(draft, encryptionKey, context));
      const sealed = await sealSubjectRequest({ ...draft, signature }, encryptionKey, context);

      const answer = await agent.subject(action, { encryptionKey, dataset, sealed });
      const opened = await openSubjectReply(answer.sealed, reply.privateKey, context);
      if (opened.kind !== "refused") return opened;
      throw new FatalError("SUBJECT_REFUSED", `The data provider says: ${opened.message} (${opened.code})`, {
        details: { reason: opened.code },
      });
    },
  };
  return channel;
}
