import { type MarketDomain, Pulse, RetryableError, verifyBlock } from "@quorate/core/internal";
import {
  type Envelope,
  type ProfileRecord,
  type PublishReport,
  type RelayClient,
  relayError,
  type SubscribeOptions,
  type Subscription,
  type TermsStatement,
  verifyEnvelope,
} from "@quorate/wire/internal";
import type { Hex } from "viem";

/** Faults that a test can inject. */
export type RelayFaults = {
  /** Messages that relays accept but never return. */
  withhold?: (envelope: Envelope) => boolean;
  /** Blocks that relays accept but never return. */
  loseBlock?: (cid: string) => boolean;
  /** No relay responds. */
  down?: boolean;
};

/** An in-memory relay client with fault injection. */
export function memoryRelays(
  domain: MarketDomain,
  faults: RelayFaults = {},
): RelayClient & {
  readonly faults: RelayFaults;
  readonly profiles: ProfileRecord[];
  readonly terms: TermsStatement[];
  readonly messages: Envelope[];
} {
  const url = "http://relay.test";
  const messages: Envelope[] = [];
  const blocks = new Map<string, Uint8Array>();
  const profiles: ProfileRecord[] = [];
  const terms: TermsStatement[] = [];
  const pulses = new Set<Pulse>();
  const accepted: PublishReport = { accepted: [url], failed: [] };
  const requireUp = (): void => {
    if (faults.down === true) throw new RetryableError("RELAYS_UNREACHABLE", "No relay answered. Try again.");
  };
  const shown = (topic: Hex): Envelope[] =>
    faults.down === true
      ? []
      : messages.filter((envelope) => envelope.topic === topic && faults.withhold?.(envelope) !== true);

  async function* follow(topic: Hex, options: SubscribeOptions): AsyncGenerator<Envelope> {
    const signal = options.signal ?? new AbortController().signal;
    const pulse = new Pulse();
    pulses.add(pulse);
    const seen = new Set<Envelope>();
    try {
      do {
        for (const envelope of shown(topic)) {
          if (signal.aborted) return;
          if (seen.has(envelope)) continue;
          seen.add(envelope);
          yield envelope;
        }
      } while (await pulse.wait(signal));
    } finally {
      pulses.delete(pulse);
    }
  }

  return {
    urls: [url],
    domain,
    faults,
    profiles,
    terms,
    messages,
    async publish(envelope) {
      requireUp();
      if (!(await verifyEnvelope(envelope, domain)))
        throw relayError("BAD_SIGNATURE", "It is not signed by its sender.");
      messages.push(envelope);
      for (const pulse of pulses) pulse.fire();
      return accepted;
    },
    subscribe(topic, options = {}): Subscription {
      const items = follow(topic, options);
      return { [Symbol.asyncIterator]: () => items, cursors: () => ({}) };
    },
    async list(topic) {
      requireUp();
      return shown(topic);
    },
    async putBlock(cid, bytes) {
      requireUp();
      if (!verifyBlock(cid, bytes)) throw relayError("BLOCK_MISMATCH", "These are not the bytes of the CID.");
      blocks.set(cid, bytes);
      return accepted;
    },
    async getBlock(cid) {
      requireUp();
      const bytes = faults.loseBlock?.(cid) === true ? undefined : blocks.get(cid);
      if (bytes === undefined) throw relayError("BLOCK_NOT_FOUND", "No relay has it.");
      return bytes;
    },
    async putProfile() {
      return accepted;
    },
    async putPresence() {
      return accepted;
    },
    async putTerms() {
      return accepted;
    },
    async listTerms() {
      return terms;
    },
    async listProfiles() {
      requireUp();
      return profiles;
    },
    async getProfile(provider) {
      return profiles.find(({ profile }) => profile.provider === provider);
    },
    async status() {
      return [{ url }];
    },
  };
}
