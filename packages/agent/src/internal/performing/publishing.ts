import {
  blocksOf,
  type Hex,
  type Offer,
  offerTypes,
  openingOf,
  pause,
  sealAad,
  sealTo,
  typedDomain,
  unixSeconds,
} from "@quorate/core/internal";
import {
  type Envelope,
  type EnvelopeBodies,
  type EnvelopeDraft,
  type EnvelopeKind,
  type RelayClient,
  sealOffer,
  signEnvelope,
} from "@quorate/wire/internal";
import { getJobFacts, type JobState } from "../journal/state.ts";
import type { Effect } from "../planning/effect.ts";
import { checkPeerMessage } from "./peer-messages.ts";
import type { PerformPorts } from "./perform-ports.ts";
import { fixedVote, signCommitment, signSet } from "./voting.ts";

/** Signs, encrypts and publishes the recorded offer. */
export async function publishOffer(
  ports: PerformPorts,
  job: JobState,
  validUntil: number,
  signal: AbortSignal,
): Promise<void> {
  const { domain, provider, signer, relays } = ports;
  const { offer: fixed, request, jobId } = job;
  if (fixed === undefined || request === undefined) return;

  const { price, encryptionKey, roles, expiry } = fixed;
  const offer: Offer = { jobId, provider, price, encryptionKey, roles, expiry };
  const signature = await signer.signTypedData({
    domain: typedDomain(domain),
    types: offerTypes,
    primaryType: "Offer",
    message: offer,
  });

  const document = { offer, signature, agent: signer.address, panelRule: fixed.panelRule };
  const body = await sealOffer(document, request.encryptionKey, signer.address, domain);
  await publish(ports, "offer", jobId, body, validUntil, relays, signal);
  ports.record({ kind: "offer-published", jobId });
}

/** Publishes the signed commitment for a carrier to submit. */
export async function publishCommitment(
  ports: PerformPorts,
  job: JobState,
  place: number,
  validUntil: number,
  signal: AbortSignal,
): Promise<void> {
  const facts = getJobFacts(job);
  if (facts === undefined) return;
  const { commitment, signature } = await signCommitment(ports, job.jobId, facts.terms, place);
  const body = { provider: ports.provider, place, commitment, signature };
  await publish(ports, "commitment", job.jobId, body, validUntil, ports.relays, signal);
  ports.record({ kind: "commitment-published", jobId: job.jobId });
}

/** Publishes the unsigned commitment for a set. */
export async function publishSetCommitment(
  ports: PerformPorts,
  { jobId }: JobState,
  place: number,
  validUntil: number,
  signal: AbortSignal,
): Promise<void> {
  const { commitment } = fixedVote(ports, jobId);
  const body = { provider: ports.provider, place, commitment };
  await publish(ports, "set-commitment", jobId, body, validUntil, ports.relays, signal);
  ports.record({ kind: "set-commitment-published", jobId });
}

/** Publishes the signature over the recorded set. */
export async function publishSetSignature(
  ports: PerformPorts,
  job: JobState,
  place: number,
  validUntil: number,
  signal: AbortSignal,
): Promise<void> {
  const facts = getJobFacts(job);
  if (facts === undefined) return;
  const body = { provider: ports.provider, ...(await signSet(ports, job, facts.terms, place)) };
  await publish(ports, "set-signature", job.jobId, body, validUntil, ports.relays, signal);
  ports.record({ kind: "set-signature-published", jobId: job.jobId });
}

/** Publishes the reveal. */
export async function publishOpening(
  ports: PerformPorts,
  job: JobState,
  place: number,
  validUntil: number,
  signal: AbortSignal,
): Promise<void> {
  const opening = openingOf(place, fixedVote(ports, job.jobId));
  const reportCode = job.vote?.reportCode;
  const body = { provider: ports.provider, opening, ...(reportCode === undefined ? {} : { reportCode }) };
  await publish(ports, "opening", job.jobId, body, validUntil, ports.relays, signal);
  ports.record({ kind: "opening-published", jobId: job.jobId });
}

/** Encrypts the result for the requester, uploads it and announces it. */
export async function deliver(
  ports: PerformPorts,
  job: JobState,
  effect: Extract<Effect, { type: "deliver" }>,
  signal: AbortSignal,
): Promise<void> {
  const { provider, relays } = ports;
  const { jobId } = job;
  const facts = getJobFacts(job);
  if (facts === undefined) return;

  const recordDelivery = (bytes: number): void =>
    ports.record(
      effect.askedAt === undefined
        ? { kind: "result-delivered", jobId, bytes }
        : { kind: "result-redelivered", jobId, askedAt: effect.askedAt },
    );

  const sealed = await sealResultOnce(ports, jobId, facts.request.encryptionKey);
  if (sealed === undefined) {
    // The vote was recovered without its result. The other agreeing seats will deliver it.
    ports.logger.warn("result_missing", { jobId });
    recordDelivery(0);
    return;
  }

  const blocks = blocksOf(sealed);
  for (const { cid, bytes } of blocks) {
    signal.throwIfAborted();
    await relays.putBlock(cid, bytes, { signal, uploader: { signer: ports.signer, purpose: "result" } });
  }

  const body = { provider, place: effect.place, cids: blocks.map(({ cid }) => cid), size: sealed.length };
  const validUntil = (ports.state().horizons?.head.timestamp ?? 0) + ports.policy.retentionSeconds;
  try {
    await publish(ports, "delivery", jobId, body, validUntil, relays, signal);
  } catch (error) {
    // Relays take only a few deliveries per job, and an earlier one names the same blocks.
    if (!(await isAnnounced(ports, jobId, body, signal))) throw error;
  }
  recordDelivery(sealed.length);
}

/**
 * Returns the same bytes for every delivery of a job. Encryption is randomized and asking again is free, so a requester
 * could otherwise fill the relays with copies.
 */
async function sealResultOnce(
  { domain, provider, store }: PerformPorts,
  jobId: Hex,
  recipient: Hex,
): Promise<Uint8Array | undefined> {
  const plaintext = store.getResult(jobId);
  if (plaintext !== undefined) {
    const aad = sealAad({ jobId, provider, chainId: domain.chainId, market: domain.market });
    store.saveSealedResult(jobId, await sealTo({ recipient, purpose: "result", aad, plaintext }));
  }

  return store.getSealedResult(jobId);
}

/** Whether a relay holds this agent's delivery of the same blocks. */
async function isAnnounced(
  { relays, signer }: PerformPorts,
  jobId: Hex,
  { cids }: EnvelopeBodies["delivery"],
  signal: AbortSignal,
): Promise<boolean> {
  const envelopes = await relays.list(jobId, { signal }).catch((): readonly Envelope[] => []);
  const own = envelopes.filter(({ sender }) => sender.toLowerCase() === signer.address.toLowerCase());
  return own.some(({ kind, body }) => kind === "delivery" && body.cids.join() === cids.join());
}

async function publish<K extends EnvelopeKind>(
  ports: PerformPorts,
  kind: K,
  jobId: Hex,
  body: EnvelopeBodies[K],
  validUntil: number,
  relays: RelayClient,
  signal: AbortSignal,
): Promise<void> {
  // Relays use wall-clock time. No decision depends on this timestamp.
  const createdAt = unixSeconds(ports.clock);
  const remaining = Math.max(0, validUntil - (ports.state().horizons?.head.timestamp ?? 0));
  const draft = {
    kind,
    topic: jobId,
    body,
    createdAt,
    expiry: createdAt + remaining + (kind === "offer" ? OFFER_GRACE_S : MESSAGE_GRACE_S),
  } as EnvelopeDraft<K>;

  const envelope = await signEnvelope(draft, ports.signer, ports.domain);
  signal.throwIfAborted();
  const { accepted, failed } = await relays.publish(envelope as Envelope, { signal });
  ports.logger.info("message_published", { jobId, kind, accepted: accepted.length, failed: failed.length });
}

/** Extra message lifetime, so that relays with a skewed clock still accept the message. */
const MESSAGE_GRACE_S = 86_400;

/** Offers get less, because there are many and relays limit the messages per sender. */
const OFFER_GRACE_S = 300;

/** Subscribes to a job's messages until aborted. */
export async function followMessages(ports: PerformPorts, jobId: Hex, signal: AbortSignal): Promise<void> {
  const { relays, logger } = ports;

  // Messages that may become valid: reveals ahead of their commitments, or from unconfirmed agents. There are few, and
  // they're retried with every message and block.
  let early: Envelope[] = [];
  const take = async (envelope: Envelope): Promise<boolean> => {
    const { jobs, horizons } = ports.state();
    const job = jobs.get(jobId);
    const facts = job === undefined ? undefined : getJobFacts(job);
    if (facts === undefined) return false;

    try {
      const message = await checkPeerMessage(envelope, facts, horizons?.head.timestamp ?? 0, {
        ...ports,
        confirmedBlock: horizons?.confirmed?.number,
        set: job?.set?.commitments,
      });
      if (message === "later") return false;
      if (message !== undefined) ports.dispatch(message);
      return true;
    } catch (error) {
      signal.throwIfAborted();
      // The signer lookup failed. The sender can submit its own transactions, but a set depends on us.
      logger.warn("peer_message_not_checked", { jobId, kind: envelope.kind, error });
      return envelope.kind !== "set-signature";
    }
  };

  const retry = async (): Promise<void> => {
    while (!signal.aborted) {
      await pause(500, signal);
      const waiting = early;
      early = [];
      for (const envelope of waiting) if (!(await take(envelope))) early.push(envelope);
    }
  };

  const read = async (): Promise<void> => {
    for await (const envelope of relays.subscribe(jobId, { signal })) {
      if (!(await take(envelope))) early = [...early, envelope].slice(-64);
    }
  };

  await Promise.all([read(), retry()]);
}
