import { mkdirSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import type { Address, Hex } from "@quorate/core/internal";
import { definitionHash, generateSubjectSecret } from "@quorate/proofs/internal";
import { authorizeAgent, depositWithPermit, registerDataset } from "@quorate/sdk/internal/actions";
import type { KeyAccount } from "@quorate/service/internal";
import type { DemoPerson } from "@quorate/web/internal";
import { bytesToHex, keccak256, type PublicClient } from "viem";
import { awaitBoth } from "../await-both.ts";
import { serializeSettings } from "../channel.ts";
import { deployQueryMarket, type QueryDeployment } from "../deploy.ts";
import { createFaucet } from "../faucet.ts";
import { createKey, createSigningClient } from "../keys.ts";
import type { Site } from "../market.ts";
import { dollars } from "../organizations.ts";
import {
  type Actor,
  type CrashedActor,
  findCrashedActors,
  type Restartable,
  siblingModule,
  startActor,
  startRestartable,
  waitForServer,
} from "../processes.ts";
import { setUpDataProvider } from "./data-provider-setup.ts";
import type { DataProviderEvent, QuerySite } from "./messages.ts";
import { getIdentityDocument, type Person } from "./people.ts";
import {
  createPopulation,
  type DataProviderSlug,
  DEMO_PERSON,
  datasets,
  enrollments,
  STALE_APPLICANT,
  VISITOR,
} from "./scenarios.ts";
import { startTestLogin } from "./test-login.ts";
import { enrollTestPeople } from "./test-people.ts";

/** A running data provider. */
export type DataProvider = Restartable & {
  readonly name: string;
  readonly address: Address;
  readonly url: string;
  /** Enrollment codes. */
  readonly codes: Codes;
  /** Listens for each proof's duration, in milliseconds. */
  onProved(listener: (query: bigint, ms: number) => void): () => void;
};

/** The local market's running query services. */
export type QueryServices = {
  readonly client: PublicClient;
  readonly site: QuerySite;
  readonly deployment: QueryDeployment;
  readonly providers: Readonly<Record<DataProviderSlug, DataProvider>>;
  readonly relayFolders: readonly string[];
  /**
   * People with an enrollment code but no client, for web app users to play. `file` has the code and identity document
   * as JSON.
   */
  readonly visitors: readonly { readonly name: string; readonly code: string; readonly file: string }[];
  /** The demo person that anyone can play in the web app. */
  readonly demo: DemoPerson;
  /** Everyone who has a record. */
  readonly people: readonly Person[];
  /** The possible mortgage applicants, by slug. */
  readonly players: Readonly<Record<string, Person>>;
  /** Starts another process, which stops with these services. */
  start(name: string, module: string, args: readonly string[]): Actor;
  /** The processes that exited unexpectedly, each with the end of its log. */
  casualties(): readonly CrashedActor[];
  stop(): Promise<void>;
};

export const START_TIMEOUT_MS = 120_000;
/** Ether for each account's gas. */
export const GAS_ETHER = "10";
const AUTHORIZATION_LIFETIME_S = 365 * 86_400;
/** How long a superseded Merkle root can still be queried. */
const GRACE_S = 3_600;

const providerNames: Readonly<Record<DataProviderSlug, string>> = {
  payroll: "Tidewater Payroll",
  credit: "Granite Credit",
};
const circuits = { payroll: "sealed-answer", credit: "scorecard" } as const;
/** Seconds that a provider has to answer. It's short for the one that goes silent, to keep the demo quick. */
const windows = { payroll: 60, credit: 45 } as const;
/** The number of records at the credit data provider. */
const CREDIT_FILES = 2_000;

/**
 * Starts two data providers as separate processes next to a running market.
 *
 * @param port - The first of their two ports.
 * @param count - The number of people on the payroll. Up to 2,000 of them have a credit file.
 * @throws FatalError `ACTOR_NOT_READY`
 */
export async function startQueryServices(
  market: Site,
  port: number,
  count: number,
  onStep: (text: string) => void,
): Promise<QueryServices> {
  const { client, rpc, deployment, folder } = market;
  const actors: Actor[] = [];
  const start = (name: string, module: string, args: readonly string[]): Actor => {
    const main = siblingModule(`queries/${module}`);
    const actor = startActor({ name, main, args, logFile: join(folder, "logs", `${name}.log`) });
    actors.push(actor);
    return actor;
  };
  const getUrl = (number: number): string => `http://127.0.0.1:${port + number}`;
  const login = await startTestLogin([getUrl(0), getUrl(1)]);
  const stop = async (): Promise<void> => {
    await Promise.all([login, ...actors].map((each) => each.stop()));
  };

  try {
    onStep("deploying the query market and its verifiers");
    const queries = await deployQueryMarket(rpc, join(folder, "ignition", "queries"));
    const site: QuerySite = {
      rpc,
      chainId: deployment.chainId,
      market: queries.market,
      token: deployment.token,
      fromBlock: deployment.fromBlock,
      verifiers: await codeHashes(client, queries),
    };

    const { people, applicants: players } = await createPopulation(count);
    onStep(`two data providers import the records of ${people.length.toLocaleString("en")} made-up people`);
    const homes = { payroll: join(folder, "payroll"), credit: join(folder, "credit") };
    const keys = {
      payroll: await createDataProviderKeys(homes.payroll),
      credit: await createDataProviderKeys(homes.credit),
    };
    await createFaucet(client, deployment.token).fund([
      ...Object.values(keys).flatMap(({ provider, agent }) => [
        { account: provider.address, ether: GAS_ETHER, tokens: dollars(1_000) },
        { account: agent.address, ether: GAS_ETHER },
      ]),
    ]);

    const getClient = (account: KeyAccount): ReturnType<typeof createSigningClient> =>
      createSigningClient({ rpc, client, chainId: site.chainId, market: site.market, account });
    const { timestamp } = await client.getBlock();

    const startProvider = async (slug: DataProviderSlug, number: number): Promise<DataProvider> => {
      const { provider, agent } = keys[slug];
      const own = getClient(provider);
      await depositWithPermit(own, { token: site.token, amount: dollars(1_000) });
      await authorizeAgent(own, {
        agent: agent.address,
        token: site.token,
        maxBondPerSeat: dollars(100),
        minCommitWindow: 10,
        validUntil: Number(timestamp) + AUTHORIZATION_LIFETIME_S,
      });
      await registerDataset(own, {
        definition: definitionHash(datasets[slug]),
        grace: GRACE_S,
        publisher: agent.address,
      });

      const { config, codes } = await setUpDataProvider({
        slug,
        home: homes[slug],
        name: providerNames[slug],
        site,
        provider,
        agent,
        verifier: queries.verifiers[circuits[slug]],
        circuit: circuits[slug],
        window: windows[slug],
        port: port + number,
        consent: {
          relays: { urls: market.relays.map(({ url }) => url), market: deployment.market },
          login: login.getConfig(getUrl(number)),
        },
        people:
          slug === "payroll"
            ? people
            : selectCreditFiles(
                people,
                enrollments.credit.map((name) => players[name]),
              ),
        enrolling: [...enrollments[slug], ...(slug === "payroll" ? [VISITOR, DEMO_PERSON] : [])].map(
          (name) => players[name] as Person,
        ),
        stale: players[STALE_APPLICANT],
        demo: players[DEMO_PERSON],
        now: Number(timestamp),
      });
      const file = join(homes[slug], "domain.json");
      writePrivate(file, serializeSettings(config));

      const listeners = new Set<(query: bigint, ms: number) => void>();
      const launch = (): Actor => {
        const launched = start(slug, "data-provider-process", [file]);
        launched.onMessage((message) => {
          const { query, ms } = message as DataProviderEvent;
          for (const listener of listeners) listener(query, ms);
        });
        return launched;
      };
      const running = startRestartable(actors, launch, "ready ", START_TIMEOUT_MS);
      const url = await waitForServer(running.process(), "ready ", port + number, START_TIMEOUT_MS);
      await enrollTestPeople(own, { provider: provider.address, providerUrl: url }, codes);
      return {
        ...running,
        name: providerNames[slug],
        address: provider.address,
        url,
        codes,
        onProved(listener) {
          listeners.add(listener);
          return () => listeners.delete(listener);
        },
      };
    };
    const [payroll, credit] = await awaitBoth(startProvider("payroll", 0), startProvider("credit", 1));
    const providers = { payroll, credit };

    const demo = players[DEMO_PERSON] as Person;
    login.addPerson(demo);
    const visitor = players[VISITOR] as Person;
    const visitorFile = join(folder, "visitor.json");
    const code = payroll.codes.get(visitor) as string;
    writePrivate(
      visitorFile,
      `${JSON.stringify({ code, papers: getIdentityDocument(visitor), provider: payroll.address, providerUrl: payroll.url }, null, 2)}` +
        "\n",
    );

    return {
      client,
      site,
      deployment: queries,
      providers,
      visitors: [{ name: visitor.name, code, file: visitorFile }],
      demo: {
        ...getIdentityDocument(demo),
        provider: payroll.address,
        providerUrl: payroll.url,
        code: payroll.codes.get(demo) as string,
        secret: bytesToHex(generateSubjectSecret()),
      },
      relayFolders: market.relays.map((_, index) => join(folder, `relay-${index + 1}`)),
      people,
      players,
      start,
      casualties: () => findCrashedActors(actors),
      stop,
    };
  } catch (error) {
    await stop();
    throw error;
  }
}

export type Codes = ReadonlyMap<Person, string>;

async function createDataProviderKeys(home: string): Promise<{ provider: KeyAccount; agent: KeyAccount }> {
  return { provider: await createKey(home, "provider"), agent: await createKey(home, "agent") };
}

async function codeHashes(
  client: PublicClient,
  { verifiers }: QueryDeployment,
): Promise<Readonly<Record<string, readonly Hex[]>>> {
  const hashes = await Promise.all(
    Object.entries(verifiers).map(async ([circuit, address]) => {
      const code = await client.getCode({ address });
      return [circuit, [keccak256(code ?? "0x")]] as const;
    }),
  );
  return Object.fromEntries(hashes);
}

/** The people with a credit file: the first ones, plus the applicants. */
function selectCreditFiles(people: readonly Person[], applicants: readonly (Person | undefined)[]): readonly Person[] {
  const files = new Set(people.slice(0, CREDIT_FILES));
  for (const person of applicants) if (person !== undefined) files.add(person);
  return [...files];
}

/** Writes a file that only its owner can read, and creates missing folders. */
export function writePrivate(file: string, text: string): void {
  mkdirSync(dirname(file), { recursive: true, mode: 0o700 });
  writeFileSync(file, text, { mode: 0o600 });
}
