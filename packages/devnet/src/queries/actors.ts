import { join } from "node:path";
import type { Address, Hex } from "@quorate/core";
import { attributeOf, encodeValue, type IdentityDocument, type PublicKey } from "@quorate/proofs";
import { depositWithPermit } from "@quorate/sdk/actions";
import { keyAccountFrom } from "@quorate/service";
import type { PublicClient } from "viem";
import { generatePrivateKey } from "viem/accounts";
import { serializeSettings } from "../channel.ts";
import { deployDesk } from "../deploy.ts";
import { type EventQueue, listenTo } from "../event-queue.ts";
import { createFaucet } from "../faucet.ts";
import { createKey, createSigningClient } from "../keys.ts";
import type { LocalMarket } from "../market.ts";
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
import { type DataProviderSlug, datasets, enrollments, MIN_INCOME } from "./scenarios.ts";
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
};

/** The lender's folder and contract. */
export type LenderSetup = Pick<QueryActors, "desk" | "deskDeployment"> & { readonly lenderHome: string };

/**
 * Creates and funds the lender's key, and deploys its contract. Nobody may use the faucet meanwhile, because the
 * deployment counts on that account's nonces.
 */
export async function setUpLender(market: LocalMarket, services: QueryServices): Promise<LenderSetup> {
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
 * Starts the lender and the applicants as separate processes, and enrolls the applicants. They stop with the query
 * services.
 *
 * @throws FatalError `ACTOR_NOT_READY`
 */
export async function startQueryActors(
  { folder }: LocalMarket,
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
  await lender.until("ready", START_TIMEOUT_MS, signal);

  const wallets = Object.fromEntries(Object.keys(players).map((slug) => [slug, generatePrivateKey()]));
  const applicants: Record<string, ApplicantEventQueue> = {};
  const subjectKeys: Record<string, PublicKey[]> = {};
  for (const [at, slugs] of Object.entries(enrollments) as [DataProviderSlug, readonly string[]][]) {
    await Promise.all(
      slugs.map(async (slug) => {
        const person = players[slug] as Person;
        const home = join(folder, "applicants", slug);
        const eventQueue = startApplicant(services, home, slug, person, wallets[slug] as Hex);
        applicants[slug] = eventQueue;
        const { codes, address, url } = services.providers[at];
        const known = { provider: address, url };
        await eventQueue.until("ready", START_TIMEOUT_MS, signal);
        eventQueue.send({ type: "enrol", at: known, code: codes.get(person) as string });
        const { subjectKey } = await eventQueue.until("enrolled", START_TIMEOUT_MS, signal);
        subjectKeys[slug] = [subjectKey];
      }),
    );
  }

  return {
    lender,
    applicants,
    desk,
    deskDeployment,
    cast: Object.fromEntries(
      Object.entries(players).map(([slug, person]) => [
        slug,
        {
          person,
          identity: getIdentityDocument(person),
          subjectKeys: subjectKeys[slug] ?? [],
          wallet: keyAccountFrom(wallets[slug] as Hex).address,
        },
      ]),
    ),
  };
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
