import { CANCELLATIONS_TOPIC, type Envelope, relayError } from "@quorate/wire";
import type { RelayLimits } from "./config.ts";
import { findShareSlack, type Ledger, type Slack, type Unit } from "./store/quotas.ts";

/** The fields of an incoming message that quotas depend on. */
export type Candidate = {
  readonly topic: string;
  readonly kind: Envelope["kind"];
  readonly sender: string;
  readonly source: string;
  /** Whether the operator knows the sender. */
  readonly trusted: boolean;
  readonly bytes: number;
};

/** What the relay knows about a message's sender. */
export type Standing = { readonly isInProfile: boolean; readonly isRequester: boolean };

/** Messages per kind that a job's participant can always post in its topic, even if that is full. */
const RESERVED_MESSAGES = 2;

/** Unknown senders can only fill the limits. Expected senders get 50% more. */
const EXPECTED_SENDER_HEADROOM = 1.5;

/** The prefix of the counters that cover all topics. The others start with their pool: a topic and a kind. */
const RELAY = "messages";

/** The counters that show whether a sender has joined a job. */
const listJoiningKeys = ({ topic, sender }: Candidate): string[] =>
  ["offer", "commitment", "set-commitment"].map((kind) => `${topic}/${kind}/sender/${sender}`);

function listCountedKeys({ topic, kind, sender, source }: Candidate, isExpected: boolean): string[] {
  const parts = ["", `/source/${source}`, `/sender/${sender}`, ...(isExpected ? [] : ["/strangers"])];
  return [RELAY, `${topic}/${kind}`].flatMap((scope) => parts.map((part) => scope + part));
}

/** The counters that {@link admit} reads. */
export function listUsageKeys(candidate: Candidate): string[] {
  return [...listCountedKeys(candidate, false), ...listJoiningKeys(candidate)];
}

/** Whether a counter belongs to one topic or one sender. */
export function isOfTopicOrSender(key: string): boolean {
  return !key.startsWith(RELAY) || key.startsWith(`${RELAY}/sender/`);
}

/**
 * Checks the quotas, and adds the message to the ledger. Accepted messages are never evicted: a flooder hits their own
 * share and leaves the rest to others. Capacity is reserved for expected senders, who are trusted by the operator,
 * named in a profile, or part of the job.
 *
 * @returns Whether the sender is expected.
 * @throws RetryableError `TOPIC_FULL`, `SENDER_QUOTA_EXCEEDED`, `SOURCE_QUOTA_EXCEEDED`, `RELAY_FULL`
 */
export function admit(candidate: Candidate, standing: Standing, ledger: Ledger, limits: RelayLimits): boolean {
  const { topic, kind, sender, source, trusted, bytes } = candidate;
  const pool = `${topic}/${kind}`;
  const isCancellation = kind === "handover" && topic === CANCELLATIONS_TOPIC;
  const isRequest = kind === "request" || kind === "requirements" || isCancellation;
  const perSender = isRequest ? limits.requestsPerSender : limits.perSenderAndTopic;
  const perTopic = kind === "offer" ? limits.offersPerTopic : limits.othersPerTopic;
  const poolSize = isRequest ? limits.requests : perTopic;
  const size = { items: 1, bytes };
  const conditions: Slack[] = [];
  const fits = (key: string, unit: Unit, max: number): boolean => {
    const amount = max - ledger.get(key)[unit] - size[unit];
    if (amount >= 0) conditions.push({ key, unit, amount });
    return amount >= 0;
  };

  const ofSender = `${RELAY}/sender/${sender}`;
  if (!fits(ofSender, "items", limits.messagesPerSender) || !fits(ofSender, "bytes", limits.bytesPerSender)) {
    throw relayError("SENDER_QUOTA_EXCEEDED", `${sender} has reached the limit of live messages per sender.`);
  }
  if (!fits(`${pool}/sender/${sender}`, "items", perSender)) {
    throw relayError(
      "SENDER_QUOTA_EXCEEDED",
      `${sender} has ${perSender} live messages of kind ${kind} in this topic, which is the limit per sender.`,
    );
  }

  const takesPart =
    !isRequest &&
    kind !== "offer" &&
    (standing.isRequester || listJoiningKeys(candidate).some((key) => ledger.get(key).items > 0));
  const isExpected = trusted || takesPart || standing.isInProfile || standing.isRequester;

  const demand = (scope: string, unit: Unit, total: number, full: () => Error): void => {
    const max = isExpected ? total * EXPECTED_SENDER_HEADROOM : Math.floor((total * limits.strangerShare) / 100);
    const [held, own] = [isExpected ? scope : `${scope}/strangers`, `${scope}/source/${source}`];
    if (!fits(held, unit, Math.max(1, max))) throw full();
    if (trusted) return;
    const quota = { most: max, mostOfSource: (Math.max(total, max) * limits.sourceShare) / 100 };
    const amount = findShareSlack(quota, ledger.get(held)[unit], ledger.get(own)[unit], size[unit]);
    if (amount === undefined) {
      throw relayError(
        "SOURCE_QUOTA_EXCEEDED",
        "Your address has used up its share of this topic or relay. Wait for messages to expire, or use other relays.",
      );
    }
    conditions.push({ key: held, unit, amount }, { key: own, unit, amount });
  };
  if (!takesPart || !fits(`${pool}/sender/${sender}`, "items", RESERVED_MESSAGES)) {
    demand(pool, "items", poolSize, () =>
      relayError("TOPIC_FULL", `The topic has reached its limit for messages of kind ${kind}. Use other relays too.`),
    );
  }
  const full = (): Error => relayError("RELAY_FULL", "The relay is full. Use other relays.");
  demand(RELAY, "items", limits.messages, full);
  demand(RELAY, "bytes", limits.messageBytes, full);
  ledger.add(listCountedKeys(candidate, isExpected), bytes, conditions);
  return isExpected;
}
