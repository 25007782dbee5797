import { FatalError, MAX_BLOCK_BYTES, offerDigest, recoverSigner, sealAad } from "@quorate/core";
import type { DeliveryBody, Envelope } from "@quorate/wire";
import { type Address, type Hex, isAddressEqual } from "viem";
import { explain, type RequesterContext } from "./context.ts";
import type { JobRecord } from "./record.ts";

/** A result that matches what the chain settled. */
export type JobResult = {
  readonly outcome: "ok";
  /** Bytes that the program gave back; `readProgramResult` tells its output from its files. */
  readonly bytes: Uint8Array;
  readonly resultHash: Hex;
  /** Whose delivery it was. */
  readonly from: Address;
  /**
   * Whether more than one node's word says that the panel agreed on it: nodes that say the same, or openings that a quorum of the panel
   * signed. False with one node once the relays have dropped the openings.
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

/** Most deliveries of one sender, and of all in one go, that are looked at: anybody can post, and each costs a download. */
const MAX_PER_SENDER = 4;
const MAX_DELIVERIES = 256;

/** Room for HPKE and padding on top of the result: padding adds at most an eighth, and never less than this. */
const SEAL_OVERHEAD_BYTES = 64 * 1024;

export type SettledPanel = {
  /** All 32 bytes. */
  readonly resultHash: Hex;
  /** By place. */
  readonly providers: readonly Address[];
  /** By place. */
  readonly aligned: readonly boolean[];
};

export type Expected = {
  readonly panel: SettledPanel | undefined;
  /** By provider in lower case, itself included: accounts that are known to send for it. */
  readonly speakers: ReadonlyMap<string, ReadonlySet<string>>;
  readonly resultKey: Uint8Array;
  readonly hashPrefix: Hex;
};

/** Goes through the deliveries that are there, those that aligned providers sent first, then what was not tried yet. */
export async function tryDeliveries(
  context: RequesterContext,
  record: JobRecord,
  expected: Expected,
  tried: Map<string, DeliveryProblem>,
  signal: AbortSignal,
  reach: { isReached: boolean },
): Promise<JobResult | undefined> {
  let deliveries: readonly Envelope<"delivery">[];
  try {
    const envelopes = await context.relays.list(record.jobId, { signal });
    reach.isReached = true;
    const perSender = new Map<string, number>();
    deliveries = envelopes.filter((envelope): envelope is Envelope<"delivery"> => {
      if (envelope.kind !== "delivery") return false;
      const count = (perSender.get(envelope.sender) ?? 0) + 1;
      perSender.set(envelope.sender, count);
      return count <= MAX_PER_SENDER;
    });
  } catch (error) {
    if (!signal.aborted) context.logger.warn("result.relays-failed", { jobId: record.jobId, ...explain(error) });
    return undefined;
  }
  const candidates = deliveries
    .map(({ sender, body }) => ({ body, key: JSON.stringify(body), rank: rankOf(expected, sender, body) }))
    // What the bytes said stays so; what a relay could not give may be there next time.
    .filter(({ key }) => /^(BLOCK_|RELAY|$)/.test(tried.get(key)?.code ?? ""))
    .sort((a, b) => a.rank - b.rank || Number(tried.has(a.key)) - Number(tried.has(b.key)));
  for (const { body, key } of candidates.slice(0, MAX_DELIVERIES)) {
    const { provider, place } = body;
    try {
      const sealed = await fetchDelivery(context, record, body, signal);
      const { bytes, resultHash: found } = await context.openResult({
        encryptionPrivateKey: record.encryptionPrivateKey,
        resultKey: expected.resultKey,
        aad: sealAad({ jobId: record.jobId, provider, ...context.domain }),
        sealed,
      });
      // The contract keeps 27 bytes, its event has all 32.
      const isSettled = found.startsWith(expected.hashPrefix) && found === (expected.panel?.resultHash ?? found);
      if (isSettled) return { outcome: "ok", bytes, resultHash: found, from: provider };
      tried.set(key, { place, provider, code: "RESULT_MISMATCH" });
    } catch (error) {
      if (signal.aborted) return undefined;
      tried.set(key, { place, provider, code: explain(error).code });
    }
    context.logger.warn("result.bad-delivery", { jobId: record.jobId, provider, place, code: tried.get(key)?.code });
  }
  return undefined;
}

/**
 * What an aligned provider sent comes first, then the rest of the panel, then what others say in their names, then
 * strangers: the hash decides, the order saves work, and keeps a flood from hiding what is true.
 */
function rankOf({ panel, speakers }: Expected, sender: Address, { place, provider }: DeliveryBody): number {
  const expected = panel?.providers[place];
  const isClaimed = expected !== undefined && isAddressEqual(expected, provider);
  const speaks =
    isAddressEqual(sender, provider) || speakers.get(provider.toLowerCase())?.has(sender.toLowerCase()) === true;
  if (isClaimed && speaks) return panel?.aligned[place] === true ? 0 : 1;
  return isClaimed ? 2 : 3;
}

/** Who signed the offers of the panel: the agents that deliver, as a rule. */
export async function readSpeakers(
  { domain }: RequesterContext,
  { jobId, selection }: JobRecord,
): Promise<ReadonlyMap<string, ReadonlySet<string>>> {
  const speakers = (selection?.offers ?? []).map(async (offer) => {
    const provider = offer.provider.toLowerCase();
    const signer = await recoverSigner(offerDigest({ jobId, ...offer }, domain), offer.signature);
    // An account with code signs in its own way; its agents are not known from here.
    return [provider, new Set([provider, signer?.toLowerCase() ?? provider])] as const;
  });
  return new Map(await Promise.all(speakers));
}

async function fetchDelivery(
  context: RequesterContext,
  record: JobRecord,
  body: DeliveryBody,
  signal: AbortSignal,
): Promise<Uint8Array> {
  const { outputBytes } = record.requirements.limits;
  const most = outputBytes + Math.ceil(outputBytes / 8) + SEAL_OVERHEAD_BYTES;
  if (body.size > most || body.cids.length > Math.ceil(most / MAX_BLOCK_BYTES) + 1) {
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
