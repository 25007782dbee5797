import { join } from "node:path";
import type { Address, Hex } from "@quorate/core/internal";
import { attributeOf, encodeValue, type IdentityDocument, type PublicKey } from "@quorate/proofs/internal";
import { depositWithPermit } from "@quorate/sdk/internal/actions";
import { keyAccountFrom } from "@quorate/service/internal";
import type { PublicClient } from "viem";
import { generatePrivateKey } from "viem/accounts";
import { serializeSettings } from "../channel.ts";
import { deployDesk } from "../deploy.ts";
import { type EventQueue, listenTo } from "../event-queue.ts";
import { createFaucet } from "../faucet.ts";
import { createKey, createSigningClient } from "../keys.ts";
import type { Site } from "../market.ts";
import { dollars } from "../organizations.ts";
import type {
  ApplicantCommand,
  ApplicantConfig,
  ApplicantEvent,
  LenderCommand,
  LenderConfig,
  LenderEvent,
} from "./messages.ts";
import { getIdentityDocument, type Person } from "./people.ts";
import { type DataProviderSlug, datasets, enrollments, MIN_INCOME, queryScenarios } from "./scenarios.ts";
import { GAS_ETHER, type QueryServices, START_TIMEOUT_MS, writePrivate } from "./services.ts";

/** The events from an applicant's process. */
export type ApplicantEventQueue = EventQueue<ApplicantCommand, ApplicantEvent>;

/** A mortgage applicant. */
export type Applicant = {
  readonly person: Person;
  /** What the lender gets to see. */
  readonly identity: IdentityDocument;
  /** One for each provider that they've enrolled with. */
  readonly subjectKeys: readonly PublicKey[];
  readonly wallet: Address;
};

/** The asker and the subjects in the query scenarios. */
export type QueryActors = {
  readonly lender: EventQueue<LenderCommand, LenderEvent>;
  readonly applicants: Readonly<Record<string, ApplicantEventQueue>>;
  /** The contract that acts on an answer, and its deployment transactions. */
  readonly desk: Address;
  readonly deskDeployment: readonly Hex[];
  readonly cast: Readonly<Record<string, Applicant>>;
  /** Starts and enrolls the applicants that the first query doesn't need. */
  enrollOthers(): Promise<void>;
};

/** The lender's folder and contract. */
export type LenderSetup = Pick<QueryActors, "desk" | "deskDeployment"> & { readonly lenderHome: string };

/**
 * Creates and funds the lender's key, and deploys its contract. Nobody may use the faucet meanwhile, because the
 * deployment counts on that account's nonces.
 */
export async function setUpLender(market: Site, services: QueryServices): Promise<LenderSetup> {
  const { client, rpc, deployment, folder } = market;
  const { site } = services;

  const lenderHome = join(folder, "lender");
  const lenderKey = await createKey(lenderHome, "lender");
  await createFaucet(client, deployment.token).fund([
    { account: lenderKey.address, ether: GAS_ETHER, tokens: dollars(1_000) },
  ]);
  await depositWithPermit(
    createSigningClient({ rpc, client, chainId: site.chainId, market: site.market, account: lenderKey }),
    { token: site.token, amount: dollars(500) },
  );

  const [income] = datasets.payroll.attributes;
  if (income === undefined) throw new Error("the payroll has no attribute");
  const deskFrom = await client.getBlockNumber({ cacheTime: 0 });
  const desk = await deployDesk(rpc, join(folder, "ignition", "desk"), {
    market: site.market,
    lender: lenderKey.address,
    provider: services.providers.payroll.address,
    verifier: services.deployment.verifiers["sealed-answer"],
    attribute: attributeOf(income),
    minimum: encodeValue(String(MIN_INCOME), income),
    maxAge: 86_400,
  });
  return { lenderHome, desk, deskDeployment: await findDeployment(client, desk, deskFrom) };
}

/**
 * Starts the lender and the first applicant as separate processes. They stop with the query services.
 *
 * @throws FatalError `ACTOR_NOT_READY`
 */
export async function startQueryActors(
  { folder }: Site,
  services: QueryServices,
  { lenderHome, desk, deskDeployment }: LenderSetup,
  signal: AbortSignal,
): Promise<QueryActors> {
  const { site, players } = services;

  const lenderFile = join(lenderHome, "lender.json");
  const lenderConfig: LenderConfig = { ...site, home: lenderHome, passphraseFile: join(lenderHome, "passphrase") };
  writePrivate(lenderFile, serializeSettings(lenderConfig));
  const lender: QueryActors["lender"] = listenTo(
    services.start("lender", "lender-process", [lenderFile]),
    "The lender",
  );

  const wallets = Object.fromEntries(Object.keys(players).map((slug) => [slug, generatePrivateKey()]));
  const applicants: Record<string, ApplicantEventQueue> = {};
  const cast: Record<string, Applicant> = {};
  for (const [slug, person] of Object.entries(players)) {
    const wallet = keyAccountFrom(wallets[slug] as Hex).address;
    cast[slug] = { person, identity: getIdentityDocument(person), subjectKeys: [], wallet };
  }

  const enroll = async ({ at, slug }: Enrollment): Promise<void> => {
    const applicant = cast[slug] as Applicant;
    const home = join(folder, "applicants", slug);
    const eventQueue = startApplicant(services, home, slug, applicant.person, wallets[slug] as Hex);
    applicants[slug] = eventQueue;
    await eventQueue.until("ready", START_TIMEOUT_MS, signal);

    const { codes, address, url } = services.providers[at];
    eventQueue.send({ type: "enrol", at: { provider: address, url }, code: codes.get(applicant.person) as string });
    const { subjectKey } = await eventQueue.until("enrolled", START_TIMEOUT_MS, signal);
    cast[slug] = { ...applicant, subjectKeys: [subjectKey] };
  };

  const all = listEnrollments();
  const first = all.filter(({ slug }) => slug === queryScenarios[0]?.applicant);
  await Promise.all([lender.until("ready", START_TIMEOUT_MS, signal), ...first.map(enroll)]);

  const enrollOthers = async (): Promise<void> => {
    await Promise.all(all.filter((each) => !first.includes(each)).map(enroll));
  };
  return { lender, applicants, desk, deskDeployment, cast, enrollOthers };
}

type Enrollment = { readonly at: DataProviderSlug; readonly slug: string };

function listEnrollments(): readonly Enrollment[] {
  const providers = Object.keys(enrollments) as DataProviderSlug[];
  return providers.flatMap((at) => enrollments[at].map((slug) => ({ at, slug })));
}

function startApplicant(
  { site, start }: QueryServices,
  home: string,
  slug: string,
  person: Person,
  wallet: Hex,
): ApplicantEventQueue {
  const secretFile = join(home, "wallet.key");
  writePrivate(secretFile, `${wallet}\n`);
  const config: ApplicantConfig = {
    ...site,
    name: person.name,
    home,
    secretFile,
    identity: getIdentityDocument(person),
  };
  const file = join(home, "applicant.json");
  writePrivate(file, serializeSettings(config));
  return listenTo(start(`applicant-${slug}`, "applicant-process", [file]), person.name);
}

/** The transaction that created a contract. */
async function findDeployment(client: PublicClient, contract: Address, fromBlock: bigint): Promise<readonly Hex[]> {
  const last = await client.getBlockNumber({ cacheTime: 0 });
  const found: Hex[] = [];
  for (let blockNumber = fromBlock; blockNumber <= last; blockNumber++) {
    const { transactions } = await client.getBlock({ blockNumber });
    for (const hash of transactions) {
      const { contractAddress } = await client.getTransactionReceipt({ hash });
      if (contractAddress?.toLowerCase() === contract.toLowerCase()) found.push(hash);
    }
  }
  return found;
}
