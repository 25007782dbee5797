import { jobMarketAbi } from "@quorate/abi";
import { type Address, getAbiItem, pad, toEventSelector } from "viem";
import { findLogs } from "../../../chain/reading/find-log.ts";
import { shareRead } from "../../../chain/reading/share-read.ts";
import { explain, type RequesterContext } from "../context.ts";

/** Whether a sender speaks for a provider on the trust list, for another one with a profile, or for nobody known. */
export type SenderKind = "listed" | "unlisted" | "unknown";

const LOOKUP_MAX_AGE_MS = 60_000;
const MAX_LOG_REQUESTS = 8;

/** Knows the keys that providers send offers with. That only decides whose offer is judged first, never the verdict. */
export class KnownSenders {
  readonly #context: RequesterContext;
  /** By lowercase address. */
  readonly #kinds = new Map<string, SenderKind>();

  constructor(context: RequesterContext) {
    this.#context = context;
    for (const { provider, agents = [] } of context.trustPolicy.allow) this.#add(provider, agents);
  }

  classify(sender: string): SenderKind {
    return this.#kinds.get(sender.toLowerCase()) ?? "unknown";
  }

  #add(provider: Address, agents: readonly Address[]): void {
    const isListed = this.#context.trustPolicy.allow.some(
      (entry) => entry.provider.toLowerCase() === provider.toLowerCase(),
    );
    for (const key of [provider, ...agents]) {
      // Any profile can name any key.
      if (this.classify(key) !== "listed") this.#kinds.set(key.toLowerCase(), isListed ? "listed" : "unlisted");
    }
  }

  /** Learns agents from profiles and from the market's events. Either source may be slow or fail. */
  async lookUp(onLearned: () => void): Promise<void> {
    const { client, relays, logger } = this.#context;
    const readProfiles = async (): Promise<void> => {
      const key = `profiles ${relays.urls}`;
      const records = await shareRead(client, key, LOOKUP_MAX_AGE_MS, () => relays.listProfiles());
      for (const { profile } of records) this.#add(profile.provider, profile.body.agents);
      onLearned();
    };

    const report = (error: unknown): void => logger.debug("offers.senders-unread", explain(error));
    await Promise.all([readProfiles().catch(report), this.#readAuthorizations(onLearned).catch(report)]);
  }

  async #readAuthorizations(onLearned: () => void): Promise<void> {
    const { client, trustPolicy: policy, fromBlock } = this.#context;
    const providers = policy.allow.map(({ provider }) => pad(provider));
    if (providers.length === 0) return;

    const selector = toEventSelector(getAbiItem({ abi: jobMarketAbi, name: "AgentAuthorized" }));
    for await (const log of findLogs(client, [selector, providers], fromBlock, { maxRequests: MAX_LOG_REQUESTS })) {
      const [, provider, agent] = log.topics.map((topic): Address => `0x${topic.slice(-40)}`);
      if (provider !== undefined && agent !== undefined) this.#add(provider, [agent]);
      onLearned();
    }
  }
}
