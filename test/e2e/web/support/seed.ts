// What a test starts from, made through the SDK. Each call uses new accounts, so tests can't disturb each other.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect } from "@playwright/test";
import { fuelFor, toDenseLinkPart } from "@quorate/core/internal";
import { registerSubject } from "@quorate/domain/internal";
import { deriveSubjectSecret, type IdentityDocument, type KnownVerifiers, toJson } from "@quorate/proofs/internal";
import { engines } from "@quorate/sandbox/internal";
import type { MarketClient } from "@quorate/sdk";
import {
  createSubject,
  encodeSubjectState,
  memorySubjectStore,
  type SubjectClient,
} from "@quorate/sdk/internal/queries";
import {
  createRequester,
  deriveRequesterSecrets,
  encodeJobRecord,
  makePackage,
  memoryKeyStore,
  type PreparedPackage,
  parseTrustPolicy,
  type Requester,
  type Selection,
} from "@quorate/sdk/internal/steps";
import { type Address, createWalletClient, defineChain, type Hex, http } from "viem";
import { generatePrivateKey, privateKeyToAccount } from "viem/accounts";
import { dollars } from "../../../../packages/devnet/src/organizations.ts";
import { root } from "../../../../scripts/lib/workspace.ts";
import type { JobMarket, WebMarket } from "./local-market.ts";
import { createJob, importJobs, openPayroll } from "./payroll.ts";

/** Somebody who has used the app before. */
export type User = {
  readonly privateKey: Hex;
  /** What their browser's database holds, by store and key. */
  readonly stored: Partial<Record<"jobs" | "queries" | "subjects" | "settings", Record<string, unknown>>>;
};

const TIMEOUT_MS = 120_000;

/** A client of the job market or the query market that signs with a key. */
export function marketClient({ network, rpc, client }: JobMarket, market: Address, privateKey: Hex): MarketClient {
  const { chainId, name } = network;
  const nativeCurrency = { name: "Ether", symbol: "ETH", decimals: 18 };
  const chain = defineChain({ id: chainId, name, nativeCurrency, rpcUrls: { default: { http: [rpc] } } });
  const wallet = createWalletClient({ account: privateKeyToAccount(privateKey), chain, transport: http(rpc) });
  return { public: client, wallet, chainId, market };
}

/** A funded requester who trusts the three cheapest providers by default, and derives job keys from their wallet. */
export type SeededRequester = {
  readonly sdk: Requester;
  /** Publishes a request for the app's stock example. */
  publishJob(): Promise<Hex>;
  /** Publishes such a request, or one for another package, pays, and waits until the job is settled. */
  settleJob(prepared?: PreparedPackage, label?: string): Promise<Hex>;
  /** Publishes such a request, selects a panel, and stops just before the payment is sent. */
  interruptPayment(): Promise<Hex>;
  /** The requester as a user of the app, with their jobs so far. */
  user(): Promise<User>;
};

/** Seeds a requester without jobs. */
export async function seedRequester(
  market: JobMarket,
  allow: JobMarket["providers"] = market.providers.slice(0, 3),
): Promise<SeededRequester> {
  const { network, relays, token } = market;
  const privateKey = generatePrivateKey();
  await market.fund(privateKeyToAccount(privateKey).address, 5_000);
  const client = marketClient(market, network.market, privateKey);
  const [secret] = await deriveRequesterSecrets(client);
  assert.ok(secret);
  const trust = { version: 1, allow };
  const trustPolicy = parseTrustPolicy(trust);
  const keyStore = memoryKeyStore();
  const settings = { client, relays, keyStore, trustPolicy, secret, confirmations: 1 };
  const sdk = createRequester(settings);
  const publishJob = async (prepared = stockExample(), label = "Risk and return of five stocks"): Promise<Hex> => {
    const wishes = { token, priceCeiling: dollars(150), seats: 3, spares: 0 };
    return (await sdk.requestJob({ prepared, wishes, label })).jobId;
  };
  const selectPanel = async (jobId: Hex): Promise<Selection> => {
    const offers = [];
    for await (const offer of sdk.collectOffers(jobId, { timeoutMs: TIMEOUT_MS })) {
      offers.push(offer);
      if ((await sdk.selectOffers(jobId, offers)).complete) break;
    }
    return await sdk.selectOffers(jobId, offers);
  };
  return {
    sdk,
    publishJob,
    async interruptPayment() {
      const jobId = await publishJob();
      // A transaction is saved before it's broadcast.
      const put: typeof keyStore.put = (record) =>
        record.transactions.length > 0 ? Promise.reject(new Error("interrupted")) : keyStore.put(record);
      const interrupted = createRequester({ ...settings, keyStore: { ...keyStore, put } });
      await assert.rejects(interrupted.openJob(jobId, await selectPanel(jobId)));
      assert.ok((await keyStore.get(jobId))?.selection);
      return jobId;
    },
    async settleJob(prepared, label) {
      const jobId = await publishJob(prepared, label);
      await sdk.openJob(jobId, await selectPanel(jobId));
      for await (const _ of sdk.watchJob(jobId, { signal: AbortSignal.timeout(TIMEOUT_MS) }));
      assert.equal((await sdk.resume(jobId)).stage, "settled");
      return jobId;
    },
    async user() {
      const jobs = Object.fromEntries((await sdk.listJobs()).map((job) => [job.jobId, encodeJobRecord(job)]));
      const networkKey = [network.chainId, network.market, network.queryMarket].join("-").toLowerCase();
      return { privateKey, stored: { jobs, settings: { [`trust/${networkKey}`]: trust } } };
    },
  };
}

function stockExample(): ReturnType<typeof makePackage> {
  const engine = engines.find(({ name }) => name === "quickjs");
  assert.ok(engine);
  const limits = { fuel: fuelFor(20_000), memoryBytes: 64 * 1024 ** 2, outputBytes: 65_536, wallTimeMs: 20_000 };
  return makePackage({
    manifest: { version: 1, engine, program: "stocks.js", args: ["MSFT"], env: {}, limits },
    files: {
      "stocks.js": readFileSync(join(root, "packages/web/app/features/request/programs/stocks.js")),
      "stocks.csv": readFileSync(join(root, "node_modules/vega-datasets/data/stocks.csv")),
    },
  });
}

/** Somebody on the payroll who has an enrollment code. */
export type Employee = { readonly papers: IdentityDocument; readonly code: string };

/** Adds a person who earns 150,000 a year to the running payroll provider, as its operator would. */
export async function seedEmployee(market: WebMarket): Promise<Employee & Pick<SeededSubject, "issueCode">> {
  const access = await openPayroll(market);
  const job = createJob(150_000);
  const { reference, papers } = job;
  await importJobs(access, [job]);

  const { code } = await registerSubject({ ...access, reference, papers });
  return { papers, code, issueCode: async () => (await registerSubject({ ...access, reference })).code };
}

/** An employee who has enrolled with their wallet. */
export type SeededSubject = {
  readonly sdk: SubjectClient;
  readonly address: Address;
  readonly papers: IdentityDocument;
  /** Has the data provider issue another enrollment code. */
  issueCode(): Promise<string>;
  /** The app's address for asking about them. */
  readonly cardLink: string;
  /** The subject as a user of the app, with what they have seen and agreed to so far. */
  user(): Promise<User>;
};

/** Seeds a subject whose record is published, and whose wallet has no money. */
export async function seedSubject(market: WebMarket): Promise<SeededSubject> {
  const subject = await enrollSubject(market);
  const states = async () => (await subject.sdk.records()).map(({ state }) => state);
  await expect.poll(states, { intervals: [1_000] }).toStrictEqual(["published"]);
  return subject;
}

/** Like {@link seedSubject}, but doesn't wait for the data provider to publish the record. */
export async function enrollSubject(market: WebMarket): Promise<SeededSubject> {
  const { queryMarket, demo, verifiers } = market.network;
  assert.ok(queryMarket && demo);
  // The demo person's provider is the payroll provider.
  const { provider, providerUrl } = demo;
  const { papers, code, issueCode } = await seedEmployee(market);
  const privateKey = generatePrivateKey();
  const account = privateKeyToAccount(privateKey);
  const sdk = createSubject({
    client: marketClient(market, queryMarket, privateKey),
    secret: await deriveSubjectSecret(account, provider),
    provider,
    providerUrl,
    store: memorySubjectStore(),
    verifiers: verifiers as KnownVerifiers,
  });
  await sdk.enrol({ code, papers });
  return {
    sdk,
    address: account.address,
    papers,
    issueCode,
    cardLink: `#/ask/${toDenseLinkPart(toJson(await sdk.card()))}`,
    async user() {
      const states = (await sdk.states()).map((state) => [state.stateId, encodeSubjectState(state)]);
      return { privateKey, stored: { subjects: Object.fromEntries(states) } };
    },
  };
}
