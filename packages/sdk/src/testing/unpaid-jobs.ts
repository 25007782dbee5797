import { encryptionPublicKey, jobIdOf, offerDigest, type SignedOffer } from "@quorate/core/internal";
import { buildManifest, buildOffer, buildRequest, buildSignedOffer, testDomain, testHash } from "@quorate/testkit";
import { type Envelope, sealOffer } from "@quorate/wire/internal";
import { type Address, bytesToHex, type Hex } from "viem";
import { privateKeyToAccount } from "viem/accounts";
import type { RequesterContext } from "../jobs/steps/context.ts";
import { createRequesterContext } from "../jobs/steps/create-requester.ts";
import { memoryKeyStore } from "../jobs/steps/storage/key-store.ts";
import type { JobRecord, StoredSelection } from "../jobs/steps/storage/record.ts";
import { parseTrustPolicy } from "../market/trust/policy.ts";
import type { ChosenOffer, Selection } from "../market/trust/select-offers.ts";
import { makePackage } from "../programs/make-package.ts";
import { FakeChain } from "./fake-chain.ts";
import { memoryRelays } from "./memory-relays.ts";

const keys = [1, 2, 3].map((index) => privateKeyToAccount(testHash(index)));

/** All are trusted. The cheapest comes first. */
export const PROVIDERS = keys.map(({ address }) => address) as [Address, Address, Address];

/** A published request for two seats, with each provider's offer. */
export type UnpaidJob = {
  readonly jobId: Hex;
  readonly record: JobRecord;
  readonly offers: readonly SignedOffer[];
  readonly envelopes: readonly Envelope[];
  readonly blocks: readonly { readonly cid: string; readonly bytes: Uint8Array }[];
  /** The two cheapest offers. */
  readonly selection: Selection;
  readonly stored: StoredSelection;
};

export function toSelection(offers: readonly SignedOffer[], spares = 0): Selection {
  const chosen = offers.map((offer) => ({ offer, role: "seat", reasons: [] }) as unknown as ChosenOffer);
  return { chosen, spares, refused: [], complete: true, missing: [] };
}

async function createJob(): Promise<UnpaidJob> {
  const { encrypted, packageKey, requirements } = makePackage({ manifest: buildManifest(), files: { "main.js": "" } });
  const encryptionPrivateKey = testHash(9);
  const encryptionKey = encryptionPublicKey(encryptionPrivateKey);
  const request = buildRequest({ seats: 2, packageHash: encrypted.root, encryptionKey });
  const jobId = jobIdOf(request, testDomain);

  const offers: SignedOffer[] = [];
  const envelopes: Envelope[] = [];
  for (const [index, { address, sign }] of keys.entries()) {
    const terms = { provider: address, price: BigInt(1_000 + index), encryptionKey };
    const offer = buildOffer({ ...terms, jobId });
    const signature = await sign({ hash: offerDigest(offer, testDomain) });
    const document = { offer, signature, agent: address, panelRule: { deny: [], require: [] } };
    const body = await sealOffer(document, encryptionKey, address, testDomain);
    offers.push(buildSignedOffer({ ...terms, signature }));
    envelopes.push({ kind: "offer", topic: jobId, sender: address, body } as Envelope);
  }

  const secrets = { packageCid: encrypted.cid, packageKey: bytesToHex(packageKey), encryptionPrivateKey };
  const progress = { createdAt: 1, createdAtBlock: 1, publishedAt: 1, transactions: [] };
  const cheapest = offers.slice(0, 2);
  return {
    jobId,
    record: { version: 1, ...testDomain, jobId, request, requirements, ...secrets, ...progress },
    offers,
    envelopes,
    blocks: encrypted.blocks,
    selection: toSelection(cheapest),
    stored: { spares: 0, offers: cheapest, reasons: [] },
  };
}

export const JOB: UnpaidJob = await createJob();
export const OTHER_JOB: UnpaidJob = await createJob();

/** Two seats at the higher of their prices, and the settlement fee. */
export const ESCROW = 12_002n;

/** The contract's numbers. */
export const Phase = { None: 0, Open: 1, Accepted: 2 } as const;

export type UnpaidJobs = {
  readonly context: RequesterContext & { readonly relays: ReturnType<typeof memoryRelays> };
  readonly chain: FakeChain;
  readonly phases: Map<Hex, number>;
  read(job?: UnpaidJob): Promise<JobRecord>;
  update(changes: Partial<JobRecord>, job?: UnpaidJob): Promise<void>;
};

/** A funded requester that has both jobs, with changes to the first. A transaction opens the jobs that it names. */
export async function setUpUnpaidJobs(changes: Partial<JobRecord> = {}): Promise<UnpaidJobs> {
  const jobs = [JOB, OTHER_JOB];
  const [chain, phases] = [new FakeChain(), new Map<Hex, number>()];
  chain.views.accountOf = () => [10n ** 9n, 0n];
  chain.views.checkOffers = () => [];
  chain.views.onProbation = () => false;
  chain.views.jobState = ([jobId]) => ({ phase: phases.get(jobId) ?? Phase.None });
  chain.onMined = ({ input }) => {
    const named = jobs.filter(({ record }) => input.includes(record.request.packageHash.slice(2)));
    for (const { jobId } of named) phases.set(jobId, Phase.Open);
  };

  const [relays, keyStore] = [memoryRelays(testDomain), memoryKeyStore()];
  relays.messages.push(...jobs.flatMap(({ envelopes }) => envelopes));
  for (const { cid, bytes } of jobs.flatMap(({ blocks }) => blocks)) await relays.putBlock(cid, bytes);
  for (const record of [{ ...JOB.record, ...changes }, OTHER_JOB.record]) await keyStore.put(record);

  const trustPolicy = parseTrustPolicy({ version: 1, allow: PROVIDERS.map((provider) => ({ provider })) });
  const context = {
    ...createRequesterContext({ client: chain.keyClient, relays, keyStore, trustPolicy, sources: [] }),
    relays,
  };
  const read = async ({ jobId } = JOB): Promise<JobRecord> => (await keyStore.get(jobId)) as JobRecord;
  return { context, chain, phases, read, update: async (more, job) => keyStore.put({ ...(await read(job)), ...more }) };
}
