import { FatalError, MAX_BLOCK_BYTES, offerDigest, recoverSigner, sealAad } from "@quorate/core/internal";
import type { DeliveryBody, Envelope } from "@quorate/wire/internal";
import { type Address, type Hex, isAddressEqual } from "viem";
import { explain, type RequesterContext } from "../context.ts";
import type { JobRecord } from "../storage/record.ts";
import type { SettledPanel } from "./panel.ts";

/** A result that matches what the chain settled. */
export type JobResult = {
  readonly outcome: "ok";
  /** What the program returned. `readProgramResult` splits it into output and files. */
  readonly bytes: Uint8Array;
  readonly resultHash: Hex;
  /** The provider that delivered it. For a result that was known already, one that voted for it. */
  readonly from: Address;
  /**
   * Whether the settlement is backed by more than one RPC endpoint, or by reveals that a quorum of the panel signed.
   * With a single endpoint, it's false once the relays have dropped those reveals.
   */
  readonly confirmed?: boolean;
};

/** What is wrong with a delivery. */
export type DeliveryProblem = {
  readonly place: number;
  readonly provider: Address;
  /** `RESULT_MISMATCH`, `SEAL_DOES_NOT_OPEN`, `BLOCK_NOT_FOUND`, … */
  readonly code: string;
};

/**
 * How many deliveries are examined per sender, and in total per pass. Anyone can post one, and each costs a download.
 */
const MAX_PER_SENDER = 4;
const MAX_DELIVERIES = 256;

/** The allowance for HPKE and padding. Padding adds at most an eighth, and this is the minimum. */
const SEAL_OVERHEAD_BYTES = 64 * 1024;

export type Expected = {
  readonly panel: SettledPanel | undefined;
  /** By lowercase provider address: the accounts known to send for it, including itself. */
  readonly senders: ReadonlyMap<string, ReadonlySet<string>>;
  readonly resultKey: Uint8Array;
  readonly hashPrefix: Hex;
};

/**
 * Tries the available deliveries, starting with those from providers that voted with the quorum, and then untried ones.
 */
export async function tryDeliveries(
  context: RequesterContext,
  record: JobRecord,
  expected: Expected,
  tried: Map<string, DeliveryProblem>,
  signal: AbortSignal,
  reach: { isReached: boolean },
): Promise<JobResult | undefined> {
  let envelopes: readonly Envelope[];
  try {
    envelopes = await context.relays.list(record.jobId, { signal });
    reach.isReached = true;
  } catch (error) {
    if (!signal.aborted) context.logger.warn("result.relays-failed", { jobId: record.jobId, ...explain(error) });
    return undefined;
  }

  const candidates = limitDeliveries(envelopes)
    .map(({ sender, body }) => ({ body, key: JSON.stringify(body), rank: rankDelivery(expected, sender, body) }))
    .filter(({ key }) => isWorthTrying(tried.get(key)))
    .sort((a, b) => a.rank - b.rank || Number(tried.has(a.key)) - Number(tried.has(b.key)));

  for (const { body, key } of candidates.slice(0, MAX_DELIVERIES)) {
    const { provider, place } = body;
    try {
      const sealed = await fetchDelivery(context, record, body, signal);
      const result = await openDelivery(context, record, expected, provider, sealed);
      if (result !== undefined) return result;
      tried.set(key, { place, provider, code: "RESULT_MISMATCH" });
    } catch (error) {
      if (signal.aborted) return undefined;
      tried.set(key, { place, provider, code: explain(error).code });
    }
    context.logger.warn("result.bad-delivery", { jobId: record.jobId, provider, place, code: tried.get(key)?.code });
  }

  return undefined;
}

/** Decrypts a result. Undefined if it isn't the settled one. */
export async function openDelivery(
  context: RequesterContext,
  record: JobRecord,
  expected: Expected,
  provider: Address,
  sealed: Uint8Array,
): Promise<JobResult | undefined> {
  const { bytes, resultHash: found } = await context.openResult({
    encryptionPrivateKey: record.encryptionPrivateKey,
    resultKey: expected.resultKey,
    aad: sealAad({ jobId: record.jobId, provider, ...context.domain }),
    sealed,
  });

  // The contract stores 27 bytes, and its event has all 32.
  const isSettled = found.startsWith(expected.hashPrefix) && found === (expected.panel?.resultHash ?? found);
  return isSettled ? { outcome: "ok", bytes, resultHash: found, from: provider } : undefined;
}

/** The first few deliveries of each sender. */
function limitDeliveries(envelopes: readonly Envelope[]): readonly Envelope<"delivery">[] {
  const perSender = new Map<string, number>();
  return envelopes.filter((envelope): envelope is Envelope<"delivery"> => {
    if (envelope.kind !== "delivery") return false;
    const count = (perSender.get(envelope.sender) ?? 0) + 1;
    perSender.set(envelope.sender, count);
    return count <= MAX_PER_SENDER;
  });
}

/** Bad content stays bad, but a relay that failed to serve a block may have it next time. */
function isWorthTrying(earlier: DeliveryProblem | undefined): boolean {
  return earlier === undefined || /^(BLOCK_|RELAY)/.test(earlier.code);
}

/**
 * Orders deliveries: providers that voted with the quorum, the rest of the panel, unknown senders in their names, then
 * everyone else. Only the hash decides. The order saves work, and keeps a flood from hiding the real result.
 */
function rankDelivery({ panel, senders }: Expected, sender: Address, { place, provider }: DeliveryBody): number {
  const expected = panel?.providers[place];
  const isClaimed = expected !== undefined && isAddressEqual(expected, provider);
  const isKnownSender =
    isAddressEqual(sender, provider) || senders.get(provider.toLowerCase())?.has(sender.toLowerCase()) === true;
  if (isClaimed && isKnownSender) return panel?.aligned[place] === true ? 0 : 1;
  return isClaimed ? 2 : 3;
}

/** Recovers who signed the panel's offers. Those agents usually deliver too. */
export async function recoverSenders(
  { domain }: RequesterContext,
  { jobId, selection }: JobRecord,
): Promise<ReadonlyMap<string, ReadonlySet<string>>> {
  const senders = (selection?.offers ?? []).map(async (offer) => {
    const provider = offer.provider.toLowerCase();
    const signer = await recoverSigner(offerDigest({ jobId, ...offer }, domain), offer.signature);
    // A contract account has its own signature scheme, so its agents can't be recovered here.
    return [provider, new Set([provider, signer?.toLowerCase() ?? provider])] as const;
  });
  return new Map(await Promise.all(senders));
}

async function fetchDelivery(
  context: RequesterContext,
  record: JobRecord,
  body: DeliveryBody,
  signal: AbortSignal,
): Promise<Uint8Array> {
  const { outputBytes } = record.requirements.limits;
  const maxBytes = outputBytes + Math.ceil(outputBytes / 8) + SEAL_OVERHEAD_BYTES;
  const maxBlocks = Math.ceil(maxBytes / MAX_BLOCK_BYTES) + 1;
  if (body.size > maxBytes || body.cids.length > maxBlocks) {
    throw new FatalError(
      "DELIVERY_TOO_LARGE",
      `The delivery of ${body.provider} says ${body.size} bytes, but the job's output is limited to ${outputBytes}.`,
    );
  }

  const sealed = new Uint8Array(body.size);
  let offset = 0;
  for (const cid of body.cids) {
    const block = await context.relays.getBlock(cid, { signal });
    if (offset + block.length > body.size) throw wrongSize(body);
    sealed.set(block, offset);
    offset += block.length;
  }

  if (offset !== body.size) throw wrongSize(body);
  return sealed;
}

function wrongSize({ provider, size }: DeliveryBody): FatalError {
  return new FatalError(
    "DELIVERY_MALFORMED",
    `The blocks of ${provider}'s delivery do not add up to its ${size} bytes.`,
  );
}
