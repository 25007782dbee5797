import { fetchInvitation, type Invitation, type Reply, sendReply } from "@quorate/sdk/internal/checks";
import type { CheckResult } from "@quorate/service/internal";
import { createRelayClient, judgeRelayRoom } from "@quorate/wire/internal";
import { zeroAddress } from "viem";
import type { DomainConfig } from "../config.ts";
import type { Agreement } from "../storage/replies.ts";

/** Exchanges a check's messages with its asker. */
export type Mailbox = {
  /** The relays' origins. */
  listRelays(): readonly string[];
  /** @throws The errors of `fetchInvitation`. */
  fetch(secret: string): Promise<Invitation>;
  send(invitation: Agreement["invitation"], reply: Reply): Promise<void>;
};

/**
 * Creates the mailbox on the configured relays. A link never names a server to contact.
 *
 * @param readLatest Reads the configuration again, since a market's relays change.
 */
export function createMailbox(
  { chainId, relays }: DomainConfig,
  readLatest: () => DomainConfig,
  signal: AbortSignal,
): (Mailbox & { check(): Promise<CheckResult> }) | undefined {
  if (relays === undefined) return undefined;

  let { urls } = relays;
  const domain = { chainId, market: relays.market };
  const readUrls = (): readonly string[] => {
    try {
      urls = readLatest().relays?.urls ?? urls;
    } catch {
      // The last list stays. Following the prices logs a broken configuration.
    }
    return urls;
  };
  const client = createRelayClient({ urls, getUrls: readUrls, domain, signal });

  return {
    listRelays: () => readUrls().map((url) => new URL(url).origin),
    fetch: (secret) => fetchInvitation(client, secret),
    send: (invitation, reply) => sendReply(client, invitation, reply),
    async check() {
      // Replies are signed by one-time keys, and need no blocks.
      const states = await client.status({ sender: zeroAddress });
      const forMessages = states.map(({ info, ...state }) => {
        const usage = Object.entries(info?.usage ?? {}).filter(([quota]) => !/block|requests/.test(quota));
        return { ...state, info: info && { ...info, usage: Object.fromEntries(usage) } };
      });
      return judgeRelayRoom(forMessages);
    },
  };
}
