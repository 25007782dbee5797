import assert from "node:assert/strict";
import { after, before, describe, test } from "node:test";
import { jobMarketAbi } from "@quorate/abi";
import type { Hex, TaskResult } from "@quorate/core/internal";
import {
  type MapOptions,
  type MapParameters,
  memoryKeyStore,
  type Requester,
  type RequesterOptions,
} from "@quorate/sdk/internal/steps";
import { memoryRelays } from "../../../packages/sdk/src/testing/memory-relays.ts";
import { type Chain, jobOptions, PRICE, requesterOf, smallPackage, startChain } from "./fixture.ts";
import { scriptedProvider, scriptedProviders } from "./scripted-provider.ts";
import { serveConcurrently } from "./serve-jobs.ts";

describe("one program over many tasks", { timeout: 120_000 }, () => {
  let chain: Chain;
  let requester: Requester;
  let requesterWith: (options: Partial<RequesterOptions>) => Requester;
  const stop = new AbortController();
  let serving: Promise<void>;

  before(async () => {
    chain = await startChain();
    const relays = memoryRelays(chain.domain);
    const providers = await scriptedProviders(chain, relays, [2, 3, 4]);
    await chain.mint(chain.account(1).address, 1_000_000_000n);
    const trusted = providers.map(({ address }) => address);
    requesterWith = (options) => requesterOf(chain, relays, trusted, options);
    requester = requesterWith({});
    serving = serveConcurrently(chain, relays, providers, stop.signal);
  });
  after(async () => {
    stop.abort();
    await serving;
    await chain?.stop();
  });

  test("uses as many jobs as needed, resumes after an interruption, and pays for each job once", async () => {
    const program = `export default ({ args, files }) => {
      if (args[0] === "3") throw new Error("no three");
      return args[0] + files.text("common") + files.text("own" + args[0]);
    }`;
    const { manifest, files } = smallPackage(program, { common: "+" }).package;
    const tasks = ["1", "left out", "2", "3"].map((number) => ({
      args: [number],
      files: { [`own${number[0]}`]: number },
    }));
    tasks.push({ args: ["left out with its whole job"], files: {} });
    const leaveOut = new Set([1, 4]);
    const parameters: MapParameters = { manifest, files, tasks, perJob: 2, leaveOut, wishes: jobOptions(chain) };
    const jobs = new Map<number, Hex>();
    let escrows = 0;
    const options = {
      atOnce: 1,
      onJob: (number: number, jobId: Hex) => void jobs.set(number, jobId),
      onOpened: () => {
        escrows += 1;
      },
    };
    const found: TaskResult[] = [];
    for await (const { results, error } of requester.map(parameters, options)) {
      found.push(...(results ?? assert.fail(String(error))));
      break;
    }
    assert.equal(escrows, 1);
    for await (const { first, results, error } of requester.map({ ...parameters, jobs }, options)) {
      found.splice(first, 2, ...(results ?? assert.fail(String(error))));
    }
    const leftOut = { kind: "failed", cause: "Trap", exitCode: 0 };
    assert.deepEqual(
      found.map((result) => (result.kind === "ok" ? new TextDecoder().decode(result.output) : result)),
      ["1+1", leftOut, "2+2", { kind: "failed", cause: "NonZeroExit", exitCode: 1 }, leftOut],
    );
    const done = new Set([0, 1, 2]);
    for await (const { number } of requester.map({ ...parameters, done })) assert.fail(`job ${number} was done`);
    assert.equal(escrows, 2);
    assert.equal((await requester.listJobs()).length, 2);
  });

  /** Runs a job for each word. Gives each one's result, or the code of its error. */
  async function echo(
    own: Requester,
    words: readonly string[],
    jobs = new Map<number, Hex>(),
    options: MapOptions = {},
  ) {
    const { manifest, files } = smallPackage("export default ({ args }) => args[0]").package;
    const tasks = words.map((word) => ({ args: [word] }));
    const parameters = { manifest, files, tasks, perJob: 1, wishes: jobOptions(chain), jobs: new Map(jobs) };
    const found: unknown[] = [];
    const onJob = (number: number, jobId: Hex): void => void jobs.set(number, jobId);
    for await (const { number, results: [result] = [], error } of own.map(parameters, { ...options, onJob }))
      found[number] =
        result?.kind === "ok" ? new TextDecoder().decode(result.output) : (error as { code: string }).code;
    return found;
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
    assert.deepEqual(await echo(requesterWith({ client: chain.client(5) }), ["a", "b", "c"]), ["a", "b", "c"]);
    const openings = await listOpenings(5);
    assert.deepEqual([openings.length, new Set(openings).size], [3, 1]);
  });

  test("with money for one of two jobs, one runs, and the other says what's missing", async () => {
    await chain.mint(chain.account(6).address, 4n * PRICE);
    const found = await echo(requesterWith({ client: chain.client(6) }), ["a", "a"]);
    assert.deepEqual(found.toSorted(), ["TOKEN_BALANCE_TOO_LOW", "a"]);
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
    const trusted = providers.map(({ address }) => address);
    const own = requesterOf(chain, relays, trusted, { client: chain.client(8) });
    assert.deepEqual(await echo(own, ["a", "b"]), ["a", "b"]);
    assert.equal(new Set(await listOpenings(8)).size, 2);
  });

  test("a crash when only one record has the transaction for both jobs costs neither twice", async () => {
    await chain.mint(chain.account(7).address, 100n * PRICE);
    const [keyStore, crash, jobs] = [memoryKeyStore(), new AbortController(), new Map<number, Hex>()];
    let noted = 0;
    const put: typeof keyStore.put = async (record) => {
      noted += record.transactions.length;
      if (noted > 1) crash.abort(new Error("crash"));
      crash.signal.throwIfAborted();
      await keyStore.put(record);
    };
    const dying = requesterWith({ client: chain.client(7), keyStore: { ...keyStore, put } });
    await assert.rejects(echo(dying, ["a", "b"], jobs, { signal: crash.signal }), /crash/);
    assert.deepEqual((await keyStore.list()).map(({ transactions }) => transactions.length).toSorted(), [0, 1]);
    assert.deepEqual(await listOpenings(7), []);

    assert.deepEqual(await echo(requesterWith({ client: chain.client(7), keyStore }), ["a", "b"], jobs), ["a", "b"]);
    assert.deepEqual([(await listOpenings(7)).length, (await keyStore.list()).length], [2, 2]);
  });
});
