import assert from "node:assert/strict";
import { after, before, describe, test } from "node:test";
import { jobMarketAbi } from "@quorate/abi";
import type { Hex } from "@quorate/core/internal";
import {
  createJobClient,
  type JobClient,
  type JobClientOptions,
  memoryRunStore,
  runBatch,
} from "@quorate/sdk/internal/jobs";
import { memoryKeyStore, parseTrustPolicy } from "@quorate/sdk/internal/steps";
import { memoryRelays } from "../../../packages/sdk/src/testing/memory-relays.ts";
import { type Chain, jobOptions, PRICE, smallPackage, startChain } from "./fixture.ts";
import { scriptedProvider, scriptedProviders } from "./scripted-provider.ts";
import { serveConcurrently } from "./serve-jobs.ts";

const trust = (providers: readonly { address: Hex }[]) =>
  parseTrustPolicy({ version: 1, allow: providers.map(({ address }) => ({ provider: address })) });

describe("the payments of a batch", { timeout: 120_000 }, () => {
  let chain: Chain;
  let market: Pick<JobClientOptions, "relays" | "trustPolicy">;
  const stop = new AbortController();
  let serving: Promise<void>;

  before(async () => {
    chain = await startChain();
    const relays = memoryRelays(chain.domain);
    const providers = await scriptedProviders(chain, relays, [2, 3, 4]);
    market = { relays, trustPolicy: trust(providers) };
    serving = serveConcurrently(chain, relays, providers, stop.signal);
  });
  after(async () => {
    stop.abort();
    await serving;
    await chain?.stop();
  });

  const createClient = (account: number, options: Partial<JobClientOptions> = {}): JobClient =>
    createJobClient({
      ...market,
      client: chain.client(account),
      keyStore: memoryKeyStore(),
      runStore: memoryRunStore(),
      pollIntervalMs: 25,
      ...options,
    });

  /** Runs a job for each word. Returns the results, and then the codes of the errors. */
  async function echo(client: JobClient, words: readonly string[], signal?: AbortSignal): Promise<readonly string[]> {
    const pkg = smallPackage("export default ({ args }) => args[0]").package;
    const tasks = words.map((word) => ({ args: [word] }));
    const batch = { package: pkg, tasks, perJob: 1, options: jobOptions(chain) };
    const { results, problems } = await runBatch(client, batch, { signal });
    return [
      ...results.flatMap((result) => (result?.kind === "ok" ? new TextDecoder().decode(result.output) : [])),
      ...problems.map(({ error }) => (error as { code: string }).code),
    ];
  }

  /** The transaction of each job that an account has opened. */
  async function listOpenings(account: number): Promise<readonly Hex[]> {
    const market = { address: chain.domain.market, abi: jobMarketAbi, fromBlock: 0n, strict: true } as const;
    const logs = await chain.public.getContractEvents({ ...market, eventName: "JobOpened" });
    const own = logs.filter(({ args }) => args.request.requester === chain.account(account).address);
    return own.map(({ transactionHash }) => transactionHash);
  }

  test("jobs that have their offers together are paid in and opened by one transaction", async () => {
    await chain.mint(chain.account(5).address, 100n * PRICE);
    assert.deepEqual(await echo(createClient(5), ["a", "b", "c"]), ["a", "b", "c"]);
    const openings = await listOpenings(5);
    assert.deepEqual([openings.length, new Set(openings).size], [3, 1]);
  });

  test("with money for one of two jobs, one runs, and the other says what's missing", async () => {
    await chain.mint(chain.account(6).address, 4n * PRICE);
    const found = await echo(createClient(6), ["a", "a"]);
    assert.deepEqual(found, ["a", "TOKEN_BALANCE_TOO_LOW"]);
    assert.equal((await listOpenings(6)).length, 1);
  });

  test("a provider whose balance covers one bond of two is replaced in the other job", async (t) => {
    const relays = memoryRelays(chain.domain);
    const poor = await scriptedProvider(chain, relays, 10, { deposit: PRICE });
    // The cheapest is chosen for both jobs.
    const cheap: typeof poor = { ...poor, offer: (job) => poor.offer(job, { price: PRICE / 2n }) };
    const providers = [cheap, ...(await scriptedProviders(chain, relays, [0, 1, 11]))];
    const end = new AbortController();
    const served = serveConcurrently(chain, relays, providers, end.signal);
    t.after(() => Promise.all([end.abort(), served]));
    await chain.mint(chain.account(8).address, 100n * PRICE);
    const own = createClient(8, { relays, trustPolicy: trust(providers) });
    assert.deepEqual(await echo(own, ["a", "b"]), ["a", "b"]);
    assert.equal(new Set(await listOpenings(8)).size, 2);
  });
});
