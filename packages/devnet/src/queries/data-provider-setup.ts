import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { Address } from "@quorate/core/internal";
import {
  type DomainConfig,
  importRecords,
  initDomain,
  registerSubject,
  signDomainProfile,
} from "@quorate/domain/internal";
import type { KeyAccount } from "@quorate/service/internal";
import { encodeProfile } from "@quorate/wire/internal";
import { dollars } from "../organizations.ts";
import type { DataProviderConfig, QuerySite } from "./messages.ts";
import { getIdentityDocument, type Person } from "./people.ts";
import { type DataProviderSlug, datasets } from "./scenarios.ts";
import { testEmployees } from "./test-people.ts";

/** A data provider's initial state. */
export type DataProviderSetupOptions = {
  readonly slug: DataProviderSlug;
  readonly home: string;
  readonly name: string;
  readonly site: QuerySite;
  readonly provider: KeyAccount;
  readonly agent: KeyAccount;
  readonly circuit: "sealed-answer" | "scorecard";
  readonly verifier: Address;
  /** Seconds allowed for an answer. */
  readonly window: number;
  readonly port: number;
  /** The settings of its consent page. */
  readonly consent: Pick<DomainConfig, "relays" | "login">;
  readonly people: readonly Person[];
  /** The people who get an enrollment code. */
  readonly enrolling: readonly Person[];
  /** The person whose record has expired. */
  readonly stale: Person | undefined;
  /** The demo person, who is queried repeatedly. */
  readonly demo: Person | undefined;
  /** Unix seconds. */
  readonly now: number;
};

const DAY_S = 86_400;
const PROFILE_LIFETIME_S = 30 * DAY_S;
/** How many answers one record may give. */
const BUDGET = 5;
/** The budget of the demo person and the test people. */
const DEMO_BUDGET = 60_000;

const records = {
  payroll: { attribute: "annual income", unit: "USD", value: { column: "income" } },
  credit: {
    scorecard: "credit file",
    values: {
      "annual income": { column: "income" },
      "debt service": { column: "debt_service" },
      "credit score": { column: "score" },
    },
  },
} as const;

/**
 * Sets up a data provider as its operator would: the dataset, a CSV import and enrollment codes. Returns the agent's
 * settings and the codes.
 */
export async function setUpDataProvider(
  options: DataProviderSetupOptions,
): Promise<{ readonly config: DataProviderConfig; readonly codes: ReadonlyMap<Person, string> }> {
  const { slug, home, site, provider, agent } = options;
  const { chainId, market, fromBlock, rpc, token } = site;
  const access = { dataDir: join(home, "data"), account: agent };
  await initDomain({ ...access, chainId, market, provider: provider.address, definition: datasets[slug] });
  const path = join(home, "records.csv");
  writeFileSync(path, toCsv(options), { mode: 0o600 });
  await importRecords({
    ...access,
    source: { format: "csv", path },
    mapping: {
      version: 1,
      subject: { column: "number" },
      papers: {
        name: { column: "name" },
        birthDate: { column: "birth_date" },
        documentNumber: { column: "document" },
      },
      records: [
        {
          ...records[slug],
          validFrom: { column: "valid_from" },
          validUntil: { column: "valid_until" },
          budget: { column: "answers" },
        },
      ],
    },
  });
  const codes = new Map<Person, string>();
  for (const person of [...options.enrolling, ...testEmployees.values()]) {
    const { code } = await registerSubject({
      ...access,
      reference: person.number,
      papers: getIdentityDocument(person),
    });
    codes.set(person, code);
  }
  const named = { name: options.name, agent: agent.address, lifetimeS: PROFILE_LIFETIME_S };
  const profile = await signDomainProfile(named, provider, { chainId, market });
  const config = {
    chainId,
    market,
    fromBlock,
    provider: provider.address,
    rpcUrls: [rpc],
    dataDir: access.dataDir,
    keystore: {
      file: join(home, "keys", "agent.json"),
      passphrase: readFileSync(join(home, "passphrase"), "utf8").trim(),
    },
    name: options.name,
    profile: encodeProfile(profile),
    identifier: "tax number",
    ...options.consent,
    listen: { host: "127.0.0.1", port: options.port },
    finality: { confirmations: 1 },
    offers: [
      {
        dataset: datasets[slug].name,
        circuit: options.circuit,
        verifier: options.verifier,
        token,
        price: dollars(0.25).toString(),
        bond: dollars(0.5).toString(),
        window: options.window,
      },
    ],
    // A test suite asks far more often than a lender, and from one address.
    limits: { quotesPerAskerPerDay: DEMO_BUDGET, openKeysPerSource: 10_000, writesPerMinute: 6_000 },
    publish: { everyS: 1 },
    answer: { reserveS: 5 },
  };
  return { config, codes };
}

function toCsv({ people, stale, demo, now }: DataProviderSetupOptions): string {
  const day = (time: number): string => new Date(time * 1000).toISOString().slice(0, 10);
  const expired = [stale, testEmployees.get("expired")];
  const reusable = [demo, ...testEmployees.values()];
  const rows = [...people, ...testEmployees.values()].map((person) =>
    [
      person.number,
      person.name,
      person.birthDate,
      person.documentNumber,
      person.income,
      person.debtService,
      person.score,
      day(now - 180 * DAY_S),
      day(expired.includes(person) ? now - 30 * DAY_S : now + 180 * DAY_S),
      reusable.includes(person) ? DEMO_BUDGET : BUDGET,
    ].join(","),
  );
  return (
    `${["number,name,birth_date,document,income,debt_service,score,valid_from,valid_until,answers", ...rows].join("\n")}` +
    "\n"
  );
}
