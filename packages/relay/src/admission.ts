import type { DatabaseSync } from "node:sqlite";
import { hasShare } from "@quorate/service";
import { type Envelope, relayError } from "@quorate/wire";
import type { RelayLimits } from "./config.ts";

/** Returns the count and bytes for a key of the `usage` table. */
export type UsageReader = (key: string) => { items: number; bytes: number };

/** Reads the usage counters, which triggers maintain. */
export function usageReader(db: DatabaseSync): UsageReader {
  const select = db.prepare("SELECT items, bytes FROM usage WHERE key = ?");
  return (key) => (select.get(key) as { items: number; bytes: number } | undefined) ?? { items: 0, bytes: 0 };
}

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

/** Messages per kind that a job's participant can always post in its topic, even if that is full. */
const RESERVED_MESSAGES = 2;

/** Unknown senders can only fill the limits. Expected senders get 50% more. */
const EXPECTED_SENDER_HEADROOM = 1.5;

/**
 * Creates the quota check. Accepted messages are never evicted: a flooder hits their own share and leaves the rest to
 * others. Capacity is reserved for expected senders, who are trusted by the operator, named in a profile, or part of
 * the job. The check returns whether the sender is expected, and throws if there is no room.
 */
export function createAdmission(db: DatabaseSync, limits: RelayLimits): (candidate: Candidate) => boolean {
  const usage = usageReader(db);
  const named = db.prepare("SELECT 1 FROM named WHERE account = ? AND (until IS NULL OR scope = ?) LIMIT 1");
  const requester = db.prepare("SELECT 1 FROM named WHERE account = ? AND scope = ?");

  return ({ topic, kind, sender, source, trusted, bytes }) => {
    const pool = `${topic}/${kind}`;
    const isRequest = kind === "request" || kind === "requirements";
    const perSender = isRequest ? limits.requestsPerSender : limits.perSenderAndTopic;
    const poolSize = isRequest ? limits.requests : kind === "offer" ? limits.offersPerTopic : limits.othersPerTopic;

    const ofSender = usage(`s/${sender}`);
    if (ofSender.items >= limits.messagesPerSender || ofSender.bytes + bytes > limits.bytesPerSender) {
      throw relayError("SENDER_QUOTA_EXCEEDED", `${sender} has reached the limit of live messages per sender.`);
    }
    const inPool = usage(`ps/${pool}/${sender}`).items;
    if (inPool >= perSender) {
      throw relayError(
        "SENDER_QUOTA_EXCEEDED",
        `${sender} has ${perSender} live messages of kind ${kind} in this topic, which is the limit per sender.`,
      );
    }

    const takesPart =
      !isRequest &&
      kind !== "offer" &&
      (requester.get(sender, topic) !== undefined ||
        ["offer", "commitment", "set-commitment"].some(
          (earlier) => usage(`ps/${topic}/${earlier}/${sender}`).items > 0,
        ));
    const isExpected = trusted || takesPart || named.get(sender, topic) !== undefined;

    const demand = (
      total: number,
      taken: { readonly strangers: number; readonly expected: number },
      own: number,
      size: number,
      full: () => Error,
    ): void => {
      const max = isExpected ? total * EXPECTED_SENDER_HEADROOM : Math.floor((total * limits.strangerShare) / 100);
      const held = taken.strangers + (isExpected ? taken.expected : 0);
      if (held + size > Math.max(1, max)) throw full();
      if (
        trusted ||
        hasShare({ most: max, mostOfSource: (Math.max(total, max) * limits.sourceShare) / 100 }, held, own, size)
      )
        return;
      throw relayError(
        "SOURCE_QUOTA_EXCEEDED",
        "Your address has used up its share of this topic or relay. Wait for messages to expire, or use other relays.",
      );
    };
    const both = (key: string, what: "items" | "bytes"): { strangers: number; expected: number } => ({
      strangers: usage(`${key}/0`)[what],
      expected: usage(`${key}/1`)[what],
    });
    if (!takesPart || inPool >= RESERVED_MESSAGES) {
      demand(poolSize, both(`p/${pool}`, "items"), usage(`pi/${pool}/${source}`).items, 1, () =>
        relayError("TOPIC_FULL", `The topic has reached its limit for messages of kind ${kind}. Use other relays too.`),
      );
    }
    const full = (): Error => relayError("RELAY_FULL", "The relay is full. Use other relays.");
    const ofSource = usage(`i/${source}`);
    demand(limits.messages, both("t", "items"), ofSource.items, 1, full);
    demand(limits.messageBytes, both("t", "bytes"), ofSource.bytes, bytes, full);
    return isExpected;
  };
}
