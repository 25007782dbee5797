import { getChainTimeouts } from "@quorate/chain/internal";
import { type Block, FatalError, type QuorateError, RetryableError, unixSeconds } from "@quorate/core/internal";
import {
  type EnvelopeDraft,
  type EnvelopeSigner,
  type PutBlockOptions,
  REQUESTS_TOPIC,
  signEnvelope,
} from "@quorate/wire/internal";
import { generatePrivateKey, privateKeyToAccount } from "viem/accounts";
import { announceJob } from "../../../chain/actions/announce-job.ts";
import { getSigner, type RequesterContext } from "../context.ts";
import type { JobRecord } from "../storage/record.ts";

/** Which relays hold the encrypted package. */
export type UploadReport = {
  /** Relays that hold every block. */
  readonly complete: readonly string[];
  /** Relays that lack a block, and why. */
  readonly incomplete: readonly { readonly url: string; readonly error: QuorateError }[];
};

/**
 * Uploads an encrypted package, and reads its root back.
 *
 * @param blocks The root, then the leaves.
 * @param until In Unix seconds. Skips blocks that relays already keep until then. Only use it for public blocks that
 *   other jobs share.
 * @throws RetryableError `PACKAGE_NOT_STORED` if too few relays hold every block.
 */
export async function uploadPackage(
  context: RequesterContext,
  blocks: readonly Block[],
  signal?: AbortSignal,
  until?: number,
): Promise<UploadReport> {
  const options = signal === undefined ? {} : { signal };
  const uploader = getUploader(context);
  let complete = new Set(context.relays.urls);
  const incomplete = new Map<string, QuorateError>();

  // Upload the leaves first, so that a readable root implies readable leaves.
  for (const { cid, bytes } of [...blocks].reverse()) {
    const report = await context.relays.putBlock(cid, bytes, { ...options, until, uploader });
    complete = new Set(report.accepted.filter((url) => complete.has(url)));
    for (const { url, error } of report.failed) if (!incomplete.has(url)) incomplete.set(url, error);
  }

  if (complete.size < context.leastRelays) {
    throw new RetryableError(
      "PACKAGE_NOT_STORED",
      `Only ${complete.size} of ${context.leastRelays} relays took the whole package: ` +
        `${describeFailures(incomplete)}. Nothing was published. Try again, or add relays.`,
      { details: { found: complete.size, required: context.leastRelays } },
    );
  }

  const root = blocks[0];
  // Read it back through the client, which verifies the bytes, rather than trusting the relay's "accepted".
  if (root !== undefined) await context.relays.getBlock(root.cid, options);
  return { complete: [...complete], incomplete: [...incomplete].map(([url, error]) => ({ url, error })) };
}

/** Only a key in this process signs uploads. Any other signer may prompt for each block, even one on this machine. */
function getUploader(context: RequesterContext): PutBlockOptions["uploader"] {
  const { wallet } = context.client;
  const account = wallet?.account;
  if (account?.type !== "local" || account.address !== getSigner(context)?.address) return undefined;

  const hasKey = account.source === "privateKey" || account.source === "hd";
  return hasKey ? { signer: account, purpose: "package" } : undefined;
}

function describeFailures(failures: ReadonlyMap<string, QuorateError>): string {
  return (
    [...failures].map(([url, error]) => `${new URL(url).host}: ${error.code}`).join(", ") ||
    "no relay reported an error"
  );
}

/** How a request reaches providers. */
export type PublishVia = "relays" | "chain" | "both";

/** Where a request was published. */
export type PublishReport = {
  /** The relays that accepted the request or, if it was announced on chain, its requirements. */
  readonly relays: readonly string[];
  /** The transaction that announced it, if any. */
  readonly announcement?: `0x${string}` | undefined;
};

/**
 * Publishes a request to providers: as a signed relay message, as an on-chain event, or both. An event only has the
 * hash of the requirements, so they're uploaded to the relays first. That needs no signature from the requester,
 * because the hash authenticates them.
 *
 * @throws FatalError `SIGNER_MISSING` if nothing can sign relay messages; RetryableError `REQUEST_NOT_PUBLISHED`,
 *   before any transaction is sent.
 */
export async function publishRequest(
  context: RequesterContext,
  record: JobRecord,
  options: { readonly via: PublishVia; readonly signal?: AbortSignal | undefined },
): Promise<PublishReport> {
  const { request, requirements, chainId, market } = record;
  const signer = getSigner(context);
  const rest = options.signal === undefined ? {} : { signal: options.signal };

  let relays: readonly string[];
  if (options.via === "chain") {
    const throwaway = privateKeyToAccount(generatePrivateKey());
    const body = { requirements, chainId, market };
    relays = await send(context, request.expiry, throwaway, { kind: "requirements", body }, rest);
  } else if (signer === undefined) {
    throw new FatalError(
      "SIGNER_MISSING",
      "Relays only accept requests signed by plain accounts, and this wallet cannot sign one. " +
        'Publish with `via: "chain"`.',
    );
  } else {
    const body = { request, requirements, chainId, market };
    relays = await send(context, request.expiry, signer, { kind: "request", body }, rest);
  }
  if (options.via === "relays") return { relays };

  if (context.contract) {
    const { hash } = await context.contract.announce(request, options.signal);
    return { relays, announcement: hash };
  }

  // A shared account's owners may take their time, and the announcement is of use until the request expires.
  const leftMs = Math.min((request.expiry - unixSeconds(context.clock)) * 1_000, HOUR_MS);
  const { receiptMs } = getChainTimeouts(context.client.chainId);
  const waitsLonger = context.client.wallet?.account?.type !== "local" && leftMs > receiptMs;
  const timeoutMs = waitsLonger ? leftMs : undefined;
  const { hash } = await announceJob(context.client, { request, signal: options.signal, timeoutMs });
  return { relays, announcement: hash };
}

const HOUR_MS = 3_600_000;

/** Posts a message to the requests topic, and returns the relays that accepted it. */
async function send(
  context: RequesterContext,
  until: number,
  signer: EnvelopeSigner,
  content: Pick<EnvelopeDraft<"request">, "kind" | "body"> | Pick<EnvelopeDraft<"requirements">, "kind" | "body">,
  options: { readonly signal?: AbortSignal },
): Promise<readonly string[]> {
  const now = unixSeconds(context.clock);
  const draft = { ...content, topic: REQUESTS_TOPIC, createdAt: now, expiry: Math.max(until, now + 1) };
  const report = await context.relays.publish(await signEnvelope(draft, signer, context.domain), options);

  if (report.accepted.length < context.leastRelays) {
    const what = content.kind === "request" ? "request" : "requirements of the request";
    throw new RetryableError(
      "REQUEST_NOT_PUBLISHED",
      `${report.accepted.length} relays took the ${what}, but ${context.leastRelays} are needed. ` +
        "It's safe to try again.",
      { details: { found: report.accepted.length, required: context.leastRelays } },
    );
  }
  return report.accepted;
}
