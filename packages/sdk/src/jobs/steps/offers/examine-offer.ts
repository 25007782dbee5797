import { jobMarketAbi } from "@quorate/abi";
import type { QuorumReadResult } from "@quorate/chain/internal";
import {
  type Address,
  checkEncryptionKey,
  Flag,
  isQuorateError,
  type OfferFault,
  offerDigest,
  type PanelRule,
  type Request,
  Role,
  type SignedOffer,
  unixSeconds,
  ZERO_ADDRESS,
  ZERO_HASH,
} from "@quorate/core/internal";
import { type Envelope, openOffer } from "@quorate/wire/internal";
import { checkOffers } from "../../../chain/actions/check-offers.ts";
import { getAccount } from "../../../chain/actions/get-account.ts";
import { verifySigner } from "../../../chain/actions/verify-signer.ts";
import type { MarketClient } from "../../../chain/clients/market-client.ts";
import { quorumRead } from "../../../chain/reading/quorum-read.ts";
import { read } from "../../../chain/reading/read.ts";
import { shareRead } from "../../../chain/reading/share-read.ts";
import { getProviderHistory, type ProviderHistory } from "../../../market/trust/history.ts";
import {
  judgeOffer,
  type OfferBacking,
  type OfferFacts,
  type OfferJudgement,
} from "../../../market/trust/judge-offer.ts";
import { explain, type RequesterContext } from "../context.ts";
import type { JobRecord } from "../storage/record.ts";
import { estimateChainTime, getSharedHead } from "../tracking/shared-reads.ts";
import { confirmHistory } from "./confirm-history.ts";

/** The current on-chain state of an offer's provider. */
export type ProviderFacts = {
  /** Its available balance in the job's token, in base units. */
  readonly free: bigint;
  readonly onProbation: boolean;
};

/** A message that was received as an offer. */
export type ReceivedOffer =
  | {
      readonly kind: "offer";
      /** Account that sent the message: the provider or its agent. */
      readonly sender: Address;
      /** Has no key wrap yet. */
      readonly offer: SignedOffer;
      /** The key that the message claims signed for the provider. */
      readonly agent: Address;
      /** Why the market would reject it right now. */
      readonly faults: readonly (keyof typeof OfferFault)[];
      readonly facts: ProviderFacts;
      /** Evidence beyond a single RPC endpoint. Absent if the offer is rejected anyway. */
      readonly backing?: OfferBacking | undefined;
      readonly judgement: OfferJudgement;
      /** The panels that its provider stays on. An offer that doesn't say is rejected. */
      readonly panelRule?: PanelRule | undefined;
      readonly newcomer?: OfferFacts["newcomer"];
      readonly newcomerDoubt?: OfferFacts["newcomerDoubt"];
      /** The track record that it was judged by. */
      readonly history?: ProviderHistory | undefined;
    }
  | {
      readonly kind: "unusable";
      readonly sender: Address;
      /** A stable, machine-readable code. */
      readonly code: string;
      /** A description for people. */
      readonly reason: string;
    };

/** A decrypted offer that hasn't been verified. */
export type OpenedOffer = {
  readonly kind: "opened";
  readonly sender: Address;
  /** Has no key wrap yet. */
  readonly offer: SignedOffer;
  readonly agent: Address;
  readonly panelRule?: PanelRule | undefined;
};

/** Decrypts one offer, without any RPC calls. Errors that the sender caused make it `unusable`. */
export async function readOffer(
  context: RequesterContext,
  record: JobRecord,
  envelope: Envelope<"offer">,
): Promise<OpenedOffer | Extract<ReceivedOffer, { kind: "unusable" }>> {
  const { sender } = envelope;
  try {
    const { offer, signature, ...rest } = await openOffer(envelope, record.encryptionPrivateKey, context.domain);
    checkEncryptionKey(offer.encryptionKey);
    const { jobId: _jobId, ...fields } = offer;
    return { kind: "opened", sender, offer: { ...fields, signature, keyWrap: "0x" }, ...rest };
  } catch (error) {
    const { code, message } = explain(error);
    return { kind: "unusable", sender, code, reason: message };
  }
}

/**
 * Checks a decrypted offer against the chain and the trust policy.
 *
 * @returns The offer, which is `unusable` with `NODES_DISAGREE` if RPC endpoints disagree about it.
 * @throws RetryableError `NODE_UNREACHABLE`, `NODE_REFUSED`.
 */
export async function judgeReceived(
  context: RequesterContext,
  record: JobRecord,
  opened: Omit<OpenedOffer, "kind">,
): Promise<ReceivedOffer> {
  try {
    return await judgeOpened(context, record, opened);
  } catch (error) {
    if (!isQuorateError(error, "NODES_DISAGREE")) throw error;
    return { kind: "unusable", sender: opened.sender, code: error.code, reason: error.message };
  }
}

async function judgeOpened(
  context: RequesterContext,
  record: JobRecord,
  opened: Omit<OpenedOffer, "kind">,
): Promise<ReceivedOffer> {
  const { client, trustPolicy: policy } = context;
  const { offer } = opened;
  const { request } = record;

  const check = await quorumRead(client, (reader) => checkSingleOffer(reader, request, offer));
  const faults = check.value;
  const facts = await readProviderFacts(context, request, offer, faults);
  const newcomer = await classifyNewcomer(context, record, offer, faults);
  const history = await findHistory(context, record, offer, faults);

  const known: OfferFacts = {
    ...newcomer,
    lacksPanelRule: opened.panelRule === undefined,
    request,
    faults,
    onProbation: facts.onProbation,
    history,
    now: estimateChainTime(context),
  };

  const received = { ...opened, kind: "offer" as const, faults, facts, ...newcomer, history };
  const judgement = judgeOffer(policy, offer, known);
  // Evidence costs RPC calls, which a flood of unwanted offers mustn't trigger.
  if (!judgement.accepted) return { ...received, judgement };

  const backing = await readBacking(context, record, offer, check);
  return { ...received, backing, judgement: judgeOffer(policy, offer, { ...known, backing }) };
}

type Faults = readonly (keyof typeof OfferFault)[];

async function classifyNewcomer(
  context: RequesterContext,
  { request, welcomeNewcomers }: JobRecord,
  { provider }: SignedOffer,
  faults: Faults,
): Promise<Pick<OfferFacts, "newcomer" | "newcomerDoubt">> {
  if (welcomeNewcomers !== true || isListed(context, provider)) return { newcomer: undefined };
  if (faults.length > 0) return { newcomer: "unproven" };

  const { judgeNewcomer } = await import("./judge-newcomer.ts");
  return judgeNewcomer(context, request, provider);
}

async function findHistory(
  context: RequesterContext,
  { request }: JobRecord,
  { provider }: SignedOffer,
  faults: Faults,
): Promise<ProviderHistory> {
  const { trustPolicy: policy, history, trackRecords } = context;
  const isUsable = faults.every((fault) => fault === "OnProbation");
  const isNeeded = policy.accept === "history" && isUsable && !isListed(context, provider);
  if (trackRecords === undefined || !isNeeded) return getProviderHistory(history, provider);

  const { lookUpHistory } = await import("./look-up-history.ts");
  return lookUpHistory(context, trackRecords, request.requester, provider);
}

function isListed({ trustPolicy: policy }: RequesterContext, provider: Address): boolean {
  return [...policy.allow, ...policy.deny].some((entry) => entry.provider.toLowerCase() === provider.toLowerCase());
}

/** Bounds how long a lagging endpoint's answer is kept on a chain without new blocks. */
const FACTS_MAX_AGE_MS = 15_000;

/** Reads a provider's state once per block, for all jobs. */
async function readProviderFacts(
  context: RequesterContext,
  { token, flags }: Request,
  { provider, roles }: SignedOffer,
  faults: Faults,
): Promise<ProviderFacts> {
  const { client } = context;
  const head = await getSharedHead(context);
  const readOnce = <T>(name: string, reading: () => Promise<T>): Promise<T> =>
    shareRead(client, `${name} ${provider} ${head.number}`, FACTS_MAX_AGE_MS, reading);

  const { free } = await readOnce(`account ${token}`, () => getAccount(client, { token, account: provider }));

  // The market's verdict on a seat usually tells whether its provider is on probation.
  const wouldBeFault = (roles & Role.Seat) !== 0 && (flags & Flag.AcceptProbation) === 0;
  if (faults.includes("OnProbation")) return { free, onProbation: true };
  if (wouldBeFault && faults.length === 0) return { free, onProbation: false };

  const call = { address: client.market, abi: jobMarketAbi, functionName: "onProbation", args: [provider] } as const;
  return { free, onProbation: await readOnce("probation", () => read(client.public.readContract(call))) };
}

/**
 * Faults that mean the signer isn't authorized, plus the one that the market reports without checking the signature.
 */
const signerFaults: Faults = [
  "BadSignature",
  "AgentExpired",
  "BondBeyondAgent",
  "WindowBeyondAgent",
  "RoleNotAccepted",
];

/**
 * Gathers evidence for an offer beyond a single RPC endpoint, because whoever is trusted here gets the package.
 *
 * @param check Why the market would reject the offer, according to a quorum read.
 * @throws RetryableError `NODE_UNREACHABLE`, `NODE_REFUSED`, `NODES_DISAGREE`.
 */
export async function readBacking(
  context: RequesterContext,
  record: JobRecord,
  offer: SignedOffer,
  check: QuorumReadResult<Faults>,
): Promise<OfferBacking> {
  const { client, domain, relays, fromBlock, clock } = context;
  const { jobId, request } = record;
  const { provider, signature } = offer;

  const given = {
    provider,
    digest: offerDigest({ jobId, ...offer }, domain),
    signature,
    tokens: [request.token],
    now: unixSeconds(clock),
    profile: async () => (await relays.getProfile(provider))?.profile,
    fromBlock,
  };

  const isSignerAccepted = !check.value.some((fault) => signerFaults.includes(fault));
  const signer = await verifySigner(client, given, { value: isSignerAccepted, sure: check.sure });
  return { signer, ...(await confirmHistory(context, request, provider)) };
}

/**
 * Asks `checkOffers` about a single offer, by putting it in a place that it accepts and filling the rest with blanks,
 * whose faults are ignored.
 */
async function checkSingleOffer(
  client: MarketClient,
  request: Request,
  offer: SignedOffer,
): Promise<readonly (keyof typeof OfferFault)[]> {
  const places: { place: number; spares: number }[] = [];
  if ((offer.roles & Role.Seat) !== 0) places.push({ place: 0, spares: 0 });
  else if ((offer.roles & Role.Spare) !== 0 && request.spares > 0) places.push({ place: request.seats, spares: 1 });
  if ((offer.roles & Role.Shadow) !== 0 && request.shadows > 0) places.push({ place: request.seats, spares: 0 });
  if (places.length === 0) return ["RoleNotAccepted"];

  const perPlace = await Promise.all(
    places.map(async ({ place, spares }) => {
      const size = Math.max(request.seats, place + 1);
      const offers = Array.from({ length: size }, (_, index) => (index === place ? offer : blank));
      const bad = await checkOffers(client, { request, spares, offers });
      return bad.filter((item) => item.place === place).map(({ fault }) => fault);
    }),
  );
  return [...new Set(perPlace.flat())];
}

const blank: SignedOffer = {
  provider: ZERO_ADDRESS,
  price: 0n,
  encryptionKey: ZERO_HASH,
  roles: 0,
  expiry: 0,
  signature: "0x",
  keyWrap: "0x",
};
