import assert from "node:assert/strict";
import { readdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { after, before, describe, it, type TestContext } from "node:test";
import { jobMarketAbi } from "@quorate/abi";
import { markSignaturesPrivate } from "@quorate/core/internal";
import { type ConnectOptions, connect, type EndedRun } from "@quorate/sdk";
import { fixDraw } from "@quorate/sdk/internal/draws";
import { encodeJobRecord } from "@quorate/sdk/internal/steps";
import type { RunOptions } from "@quorate/sdk/jobs";
import { assertCode, startTcpLink } from "@quorate/testkit";
import { type LocalAccount, privateKeyToAccount, toAccount } from "viem/accounts";
import { newDatabase, newFolder, sql } from "../cluster/servers.ts";
import { type RelayMarket, startRelayMarket } from "../sdk/relay-market.ts";
import { expireLeases, newPooledDatabase, openStore } from "./support.ts";

const job = { id: "invoice", program: "main.js", files: { "main.js": "print(6 * 7)" }, maxPrice: "1" };
const draw = { list: "1".repeat(64), program: "2".repeat(64), settings: [] };

function stopOncePaid(): Pick<RunOptions, "signal"> & { onEvent(event: { readonly type: string }): void } {
  const stop = new AbortController();
  return { signal: stop.signal, onEvent: ({ type }) => void (type === "opened" && stop.abort(new Error("stopped"))) };
}

describe("replicas on PostgreSQL", () => {
  let market: RelayMarket;
  let wallet: LocalAccount;
  before(async () => {
    market = await startRelayMarket();
    wallet = privateKeyToAccount(market.privateKey);
  });
  after(() => market.stop());

  const open = (options: Partial<ConnectOptions>) =>
    connect({ network: market.network, wallet, home: newFolder(), onWarning: () => {}, ...options });
  const openTwo = (t: TestContext, url: string) =>
    Promise.all([open({ store: openStore(t, url) }), open({ store: openStore(t, url) })]);
  const dump = async (url: string) => JSON.stringify(await sql(url, "SELECT value FROM quorate_store.records"));

  /** Returns a function that counts the jobs that were paid for since. */
  async function countPayments(): Promise<() => Promise<number>> {
    const filter = { abi: jobMarketAbi, eventName: "JobOpened", fromBlock: 0n } as const;
    const count = async () => (await market.chain.public.getContractEvents(filter)).length;
    const earlier = await count();
    return async () => (await count()) - earlier;
  }

  /** A wallet that does something else right before it signs a payment, when every check has passed. */
  const beforeSigning = (interrupt: () => unknown): LocalAccount =>
    markSignaturesPrivate({
      ...wallet,
      async signTransaction(transaction) {
        await interrupt();
        return wallet.signTransaction(transaction);
      },
    });

  it("pay once for a job that another has started, and report it, with no file", async (t) => {
    const [url, home, getPaid] = [await newPooledDatabase(t), newFolder(), await countPayments()];
    const replicas = await openTwo(t, url);
    await (await open({ store: openStore(t, url), home, onWarning: assert.fail })).startJob(job);

    const texts = new Set<unknown>();
    const onResult = (run: EndedRun) => texts.add(run.status === "finished" && run.text);
    await Promise.all(replicas.map((each) => each.finishRuns({ wait: false, onResult, onError: assert.ifError })));
    assert.deepEqual([[...texts], await getPaid(), readdirSync(home)], [["42\n"], 1, []]);

    await replicas[1].finishRuns({
      wait: false,
      onResult: () => assert.fail("It was reported."),
      onError: assert.ifError,
    });
  });

  it("share batches, series, draws and nonces", async (t) => {
    const replicas = await openTwo(t, await newPooledDatabase(t));
    const [first, second] = replicas;
    const getPaid = await countPayments();

    const batches = await Promise.all(replicas.map((replica) => replica.runBatch({ ...job, tasks: [{}, {}] })));
    assert.deepEqual([batches.map(({ results }) => results[1]?.text), await getPaid()], [["42\n", "42\n"], 1]);

    const { id, ...work } = job;
    const getJob = (month: string) => (month === "2026-01" ? work : undefined);
    const series = { id, every: "month", from: "2026-01-01", budget: "10", getJob } as const;
    await assert.rejects(first.runSeries(series, { ...stopOncePaid(), onCertificate() {} }), /stopped/);
    assert.deepEqual(
      [(await second.runSeries(series, { onCertificate() {} })).done, await getPaid()],
      [["2026-01"], 2],
    );

    const clients = replicas.map(({ client }) => client.client);
    const calls = ["a", "b", "c"].flatMap((name) => clients.map((client) => fixDraw(client, { draw, name })));
    assert.equal(new Set((await Promise.all(calls)).map(({ note }) => note)).size, 3);
  });

  it("send nothing from a replica that was paused just before paying", async (t) => {
    const [url, getPaid] = [await newPooledDatabase(t), await countPayments()];
    const other = await open({ store: openStore(t, url) });
    // The other replica replaces the request, but leaves the nonce unused, so only the fence stops the payment.
    const takeOver = async (): Promise<void> => {
      await expireLeases(url);
      await assertCode(other.runJob(job, { confirm: () => false }), "RUN_DECLINED");
    };
    const paused = await open({ store: openStore(t, url), wallet: beforeSigning(takeOver) });

    await assertCode(paused.runJob(job), "LOCK_LOST");
    assert.equal(await getPaid(), 0);

    const { jobId } = await other.runJob(job);
    assert.deepEqual([(await paused.runJob(job)).jobId, await getPaid()], [jobId, 1]);
  });

  it("end a waiting call that has lost its lock", async (t) => {
    const url = await newDatabase();
    const replica = await open({ store: openStore(t, url, { leaseMs: 1_000 }) });
    const confirm = () => sql(url, "DELETE FROM quorate_store.locks").then(() => new Promise<boolean>(() => {}));

    await assertCode(replica.runJob(job, { confirm }), "LOCK_LOST");
  });

  it("pay nothing once the database is gone", async (t) => {
    using link = await startTcpLink([await newDatabase()]);
    const getPaid = await countPayments();
    const replica = await open({ store: openStore(t, link.url), wallet: beforeSigning(link[Symbol.dispose]) });

    await assertCode(replica.runJob(job), "DATABASE_UNREACHABLE");
    await assertCode(open({ store: openStore(t, link.url) }), "DATABASE_UNREACHABLE");
    assert.equal(await getPaid(), 0);
  });

  it("refuse a missing or different secret, and a URL in place of a store", async (t) => {
    const url = await newDatabase();
    const store = openStore(t, url);
    await assertCode(open({ store: url as never }), "INVALID_OPTIONS");
    await assertCode(open({ store, wallet: toAccount(wallet) }), "STORE_NEEDS_PASSPHRASE");

    await open({ store, passphrase: "right" });
    for (const passphrase of ["wrong", undefined])
      await assertCode(open({ store, passphrase }), "KEY_STORE_PASSPHRASE_WRONG");
  });

  it("move a folder in, after an interruption too, and never overwrite newer records", async (t) => {
    const [url, home, getPaid] = [await newPooledDatabase(t), newFolder(), await countPayments()];
    const store = openStore(t, url);
    const onFiles = await open({ home });
    const { note } = await fixDraw(onFiles.client.client, { draw });
    await assert.rejects(onFiles.runJob(job, stopOncePaid()), /stopped/);
    const backup = newFolder(home);

    const put: typeof store.put = async (key, text) =>
      key.includes("/runs/") ? assert.fail("cut") : store.put(key, text);
    await assert.rejects(open({ home, store: { ...store, put } }), /cut/);
    await open({ home, store });
    await open({ home, store, onWarning: assert.fail });

    const replica = await open({ store: openStore(t, url) });
    assert.deepEqual([(await replica.runJob(job)).text, await getPaid()], ["42\n", 1]);
    assert.equal((await fixDraw(replica.client.client, { draw })).note, note);

    const readRuns = () => sql(url, "SELECT value FROM quorate_store.records WHERE key LIKE '%/runs/%'");
    const [runs, onWarning] = [await readRuns(), t.mock.fn((_: string) => {})];
    await open({ home: backup, store, onWarning });
    assert.match(onWarning.mock.calls[0]?.arguments[0] ?? "", /kept its own version/);
    assert.deepEqual(await readRuns(), runs);

    await assertCode(onFiles.runJob(job), "FOLDER_MOVED");
    await assertCode(open({ home }), "FOLDER_MOVED");
    await assertCode(open({ home, store: openStore(t, await newDatabase()) }), "FOLDER_MOVED");
  });

  it("encrypt a plain folder as it moves, once nobody works in it", async (t) => {
    const [url, directory] = [await newDatabase(), newFolder()];
    const onFiles = await open({ directory });
    const move = () => open({ directory, wallet: toAccount(wallet), passphrase: "new", store: openStore(t, url) });
    const confirm = () => assertCode(move(), "RUN_LOCKED").then(() => false);
    await assertCode(onFiles.runJob(job, { confirm }), "RUN_DECLINED");

    const [record = assert.fail()] = await onFiles.client.requester.listJobs();
    writeFileSync(join(onFiles.directory, "jobs", `${record.jobId}.json`), encodeJobRecord(record));
    assert.deepEqual(await (await move()).client.requester.listJobs(), [record]);
    assert.ok(!(await dump(url)).includes(record.packageKey.slice(2)));
  });
});
