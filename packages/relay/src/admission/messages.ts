import { CANCELLATIONS_TOPIC, type Envelope, relayError } from "@quorate/wire/internal";
import { findShareSlack, type Ledger, type Slack, shareSlack, type Unit } from "../store/quotas.ts";
import {
  assertDiskRoom,
  createFullError,
  EXPECTED_SENDER_HEADROOM,
  getCapacityName,
  getCeiling,
  getMessageCapacity,
  getSettingName,
  type Priority,
  type Quotas,
} from "./capacity.ts";

/** The fields of an incoming message that quotas depend on. */
export type Candidate = {
  readonly topic: string;
  readonly kind: Envelope["kind"];
  readonly sender: string;
  readonly source: string;
  readonly bytes: number;
};

/** What the relay knows about a message's sender. */
export type Standing = { readonly isTrusted: boolean; readonly isInProfile: boolean; readonly isRequester: boolean };

/** Messages per kind that a trusted sender or a participant can always post in a job's topic, even if that is full. */
const RESERVED_MESSAGES = 2;

/**
 * The prefixes of the counters that cover all topics. Trusted senders have their own, so that their traffic takes
 * nothing from the others' quotas. The remaining counters start with their pool: a topic and a kind.
 */
export const SCOPES = { trusted: "trusted-messages", others: "messages" } as const;

/** The counters that show whether a sender has joined a job. */
const listJoiningKeys = ({ topic, sender }: Candidate): string[] =>
  ["offer", "commitment", "set-commitment"].map((kind) => `${topic}/${kind}/sender/${sender}`);

function listCountedKeys({ topic, kind, sender, source }: Candidate, scope: string, isExpected: boolean): string[] {
  const ofSource = scope === SCOPES.trusted ? [] : [`/source/${source}`];
  const parts = ["", `/sender/${sender}`, ...ofSource, ...(isExpected ? [] : ["/strangers"])];
  return [scope, `${topic}/${kind}`].flatMap((prefix) => parts.map((part) => prefix + part));
}

/** The counters that {@link admit} reads. */
export function listUsageKeys(candidate: Candidate): string[] {
  return [
    ...listCountedKeys(candidate, SCOPES.others, false),
    ...listCountedKeys(candidate, SCOPES.trusted, true),
    ...listJoiningKeys(candidate),
  ];
}

/** Whether a counter belongs to one topic or one sender. */
export function isOfTopicOrSender(key: string): boolean {
  return key.startsWith("0x") || key.includes("/sender/");
}

/**
 * Checks the quotas, and adds the message to the ledger. Accepted messages are never evicted: a flooder hits their own
 * share and leaves the rest to others. Capacity is reserved for expected senders, who are trusted, named in a profile,
 * or part of the job.
 *
 * @returns Whether the sender is expected.
 * @throws RetryableError `TOPIC_FULL`, `SENDER_QUOTA_EXCEEDED`, `SOURCE_QUOTA_EXCEEDED`, `RELAY_FULL`
 */
export function admit(candidate: Candidate, standing: Standing, ledger: Ledger, quotas: Quotas): boolean {
  const { topic, kind, sender, source, bytes } = candidate;
  const { isTrusted } = standing;
  const { limits } = quotas;
  const scope = isTrusted ? SCOPES.trusted : SCOPES.others;
  const own = isTrusted ? quotas.trustedLimits : limits;

  const pool = `${topic}/${kind}`;
  const isCancellation = kind === "handover" && topic === CANCELLATIONS_TOPIC;
  const isRequest = kind === "request" || kind === "requirements" || isCancellation;
  const isNewWork = kind === "request" || kind === "requirements" || kind === "offer";
  const ongoing: Priority = isTrusted ? "paid-work" : "other";
  const priority = isNewWork ? "new-work" : ongoing;

  assertDiskRoom(quotas, priority);

  const size = { items: 1, bytes };
  const conditions: Slack[] = [];
  const fits = (key: string, unit: Unit, max: number): boolean => {
    const amount = max - ledger.get(key)[unit] - size[unit];
    if (amount >= 0) conditions.push({ key, unit, amount });
    return amount >= 0;
  };

  for (const [unit, name] of [
    ["items", "messagesPerSender"],
    ["bytes", "bytesPerSender"],
  ] as const) {
    const max = isNewWork ? getCeiling(own[name], priority) : own[name];
    if (fits(`${scope}/sender/${sender}`, unit, max)) continue;
    const setting = getSettingName(quotas, name, isTrusted);
    throw relayError("SENDER_QUOTA_EXCEEDED", `${sender} has used up the relay's ${setting}.`);
  }

  const perSender = isRequest ? own.requestsPerSender : limits.perSenderAndTopic;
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
  const isExpected = isTrusted || takesPart || standing.isInProfile || standing.isRequester;

  const demand = (prefix: string, unit: Unit, total: number, full: () => Error): void => {
    const max = isExpected ? total * EXPECTED_SENDER_HEADROOM : Math.floor((total * limits.strangerShare) / 100);
    const [held, ofSource] = [isExpected ? prefix : `${prefix}/strangers`, `${prefix}/source/${source}`];
    if (!fits(held, unit, Math.max(1, max))) throw full();
    if (isTrusted) return;

    const quota = { most: max, mostOfSource: (Math.max(total, max) * limits.sourceShare) / 100 };
    const amount = findShareSlack(quota, ledger.get(held)[unit], ledger.get(ofSource)[unit], size[unit]);
    if (amount === undefined) {
      throw relayError(
        "SOURCE_QUOTA_EXCEEDED",
        "Your address has used up its share of this topic or relay (limits.sourceShare). " +
          "Wait for messages to expire, or use other relays.",
      );
    }
    conditions.push({ key: held, unit, amount }, { key: ofSource, unit, amount });
  };

  // A trusted provider's offer may have expired by the time it votes, and anyone can take part by posting one.
  const hasReserve = takesPart || (isTrusted && !isRequest);
  if (!hasReserve || !fits(`${pool}/sender/${sender}`, "items", RESERVED_MESSAGES)) {
    const perTopic = kind === "offer" ? limits.offersPerTopic : limits.othersPerTopic;
    demand(pool, "items", isRequest ? limits.requests : perTopic, () =>
      relayError("TOPIC_FULL", `The topic has reached its limit for messages of kind ${kind}. Use other relays too.`),
    );
  }

  const capacity = getMessageCapacity(quotas);
  for (const [unit, name] of [
    ["items", "messages"],
    ["bytes", "messageBytes"],
  ] as const) {
    const full = (): Error => createFullError(getSettingName(quotas, name, isTrusted));
    if (isNewWork && !fits(scope, unit, getCeiling(own[name] * EXPECTED_SENDER_HEADROOM, priority))) throw full();
    demand(scope, unit, own[name], full);

    const slack = shareSlack(ledger, Object.values(SCOPES), unit, getCeiling(capacity[unit], priority) - size[unit]);
    if (slack === undefined) throw createFullError(getCapacityName(quotas, name));
    conditions.push(...slack);
  }

  ledger.add(listCountedKeys(candidate, scope, isExpected), bytes, conditions);
  return isExpected;
}
