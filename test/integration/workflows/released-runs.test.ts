// Paid runs that were saved without a call hash, and whose call now loads another package.
import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { globSync, mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { after, before, describe, it, type TestContext } from "node:test";
import { jobMarketAbi } from "@quorate/abi";
import type { QuorateError } from "@quorate/core";
import { startRelay } from "@quorate/relay";
import { type RunEvent, runJob } from "@quorate/sdk/internal/jobs";
import { connect, loadProgram } from "@quorate/sdk/node";
import { root } from "../../../scripts/lib/workspace.ts";
import { unpackReleasedData } from "../../support/released.ts";
import { startAnvil } from "../chain/anvil.ts";
import { joinMarket, PASSPHRASE } from "../cli/scripted-market.ts";
import { connectChain, temporaryFolder } from "../sdk/fixture.ts";
import { type RelayMarket, startRelayMarket } from "../sdk/relay-market.ts";

/** The one ID that a call's stop names. */
async function getNamedId(call: Promise<unknown>): Promise<string> {
  const { code, details } = (await call.then(
    () => assert.fail("It didn't stop."),
    (error) => error,
  )) as QuorateError;
  assert.equal(code, "RUN_UNMATCHED");
  return String(details?.ids);
}

it("a stored job and batch each stop one call, and are continued by the id that it names", async (t) => {
  const unpacked = await temporaryFolder(t);
  unpackReleasedData("9c138307", unpacked, "interrupted");
  const folder = join(unpacked, "interrupted");
  const { nowMs, genesis, jobs, batch, jobIds, ...calls } = JSON.parse(
    readFileSync(join(folder, "calls.json"), "utf8"),
  );

  // Runs and messages expire, so the clock goes on from when they were stored.
  const startedAt = performance.now();
  t.mock.method(Date, "now", () => nowMs + Math.round(performance.now() - startedAt));

  const anvil = await startAnvil("--timestamp", String(genesis), "--load-state", join(folder, "chain.json"));
  t.after(() => anvil.stop());
  const chain = connectChain(anvil.url, calls.network.market, calls.network.token);
  const relay = await startRelay({
    host: "127.0.0.1",
    port: 0,
    dataDir: join(folder, "relay"),
    markets: [chain.domain],
  });
  t.after(() => relay.close());

  const network = { ...calls.network, rpc: [anvil.url], relays: [relay.url] };
  const open = () => connect({ network, home: join(folder, "home"), wallet: chain.account(1), onWarning() {} });
  const quorate = await open();
  const options = { confirm: () => assert.fail("It asks to pay again."), signal: t.signal };

  // Another file stands for whatever a loader does differently.
  const reload = <Call extends { files: object }>(call: Call) => ({ ...call, files: { ...call.files, "a.txt": "" } });

  const jobId = await getNamedId(quorate.runJob(reload(jobs[0]), options));
  const batchId = await getNamedId((await open()).runBatch(reload(batch), options));

  const job = await quorate.runJob({ ...reload(jobs[0]), id: jobId }, options);
  assert.deepEqual([job.jobId, job.text, job.dishonest], [jobIds[0], "42\n", []]);
  assert.match(job.warnings.join(), /read differently/);

  // From then on, that id is only this call's.
  assert.equal((await quorate.runJob({ ...reload(jobs[0]), id: jobId }, options)).jobId, jobIds[0]);
  const otherData = { ...reload(jobs[0]), id: jobId, args: ["other"] };
  await assert.rejects(quorate.runJob(otherData, options), { code: "RUN_UNKNOWN" });

  const fewer = { ...reload(batch), id: batchId, tasks: batch.tasks.slice(1) };
  await assert.rejects(quorate.runBatch(fewer, options), { code: "BATCH_CHANGED" });

  // From then on, the batch has its call's hash.
  for (const id of [batchId, undefined]) {
    const { results } = await quorate.runBatch({ ...reload(batch), id }, options);
    assert.deepEqual(
      results.map((result) => result?.text),
      ["4\n", "9\n", "16\n"],
    );
  }

  await assert.rejects(quorate.runJob(reload(jobs[1]), options), { code: "RUN_ID_REUSED", message: /saved:job-id-/ });
  assert.equal((await quorate.resumeRun(jobs[1].id, options)).text, "56\n");
});

describe("on a live market", () => {
  let market: RelayMarket;
  before(async () => {
    market = await startRelayMarket();
  });
  after(() => market.stop());

  async function countPaid(): Promise<number> {
    const { public: client, domain } = market.chain;
    const opened = { address: domain.market, abi: jobMarketAbi, eventName: "JobOpened", fromBlock: 0n } as const;
    return (await client.getContractEvents(opened)).length;
  }

  /** Leaves a folder's runs and batches as formats without call hashes have them. */
  function removeCallHashes(home: string): void {
    for (const file of globSync("**/{call,known}-*.json", { cwd: home })) rmSync(join(home, file));
    for (const file of globSync("**/{job-*,batch-*,map}.json", { cwd: home })) {
      const {
        callHash: _callHash,
        call: _call,
        loader: _loader,
        ...saved
      } = JSON.parse(readFileSync(join(home, file), "utf8"));
      writeFileSync(join(home, file), JSON.stringify(saved));
    }
  }

  async function setUpSdk(t: TestContext) {
    const home = await temporaryFolder(t);
    const open = () => connect({ network: market.network, wallet: market.chain.account(1), home, onWarning() {} });
    return { home, open, quorate: await open() };
  }

  it("a job stops a draw before its list is locked, and nothing after a restart", async (t) => {
    const { home, open, quorate } = await setUpSdk(t);
    const script = { program: "a.js", files: { "a.js": "print(1)" }, maxPrice: "1", spares: 0 };
    const stop = new AbortController();
    const onEvent = ({ type }: RunEvent) => void (type === "opened" && stop.abort());
    await assert.rejects(quorate.runJob(script, { signal: stop.signal, onEvent }), { name: "AbortError" });
    removeCallHashes(home);

    const draw = { name: "Raffle", seedFrom: "block", confirm: () => assert.fail("It asks to lock.") } as const;
    await getNamedId(quorate.runJob({ ...script, program: "draw", files: { "a.csv": "name\nAda\nBen\n" }, draw }));

    const pkg = await loadProgram({ program: "a.js", files: { "a.js": "print(2)" } });
    const options = { token: market.chain.token, priceCeiling: 10n ** 6n, spares: 0 };
    assert.equal((await runJob((await open()).client, { package: pkg, options })).text, "2\n");

    await assert.rejects(quorate.runJob({ ...script, id: `saved:job-id-${"0".repeat(32)}` }), { code: "RUN_UNKNOWN" });
  });

  it("an unpaid batch starts over under its id, although its call has another hash now", async (t) => {
    const { home, quorate } = await setUpSdk(t);
    const batch = { id: "May", program: "a.js", files: { "a.js": "print(1)" }, maxPrice: "1", spares: 0, tasks: [{}] };

    const stop = new AbortController();
    const stopAtOnce = { signal: stop.signal, onProgress: () => stop.abort() };
    await assert.rejects(quorate.runBatch(batch, stopAtOnce), { name: "AbortError" });
    removeCallHashes(home);

    assert.equal((await quorate.runBatch({ ...batch, files: { "a.js": "print(2)" } })).results[0]?.text, "2\n");
  });

  /** Kills a command once it has paid, and changes its package. */
  async function interrupt(t: TestContext, command: readonly string[]) {
    const home = await temporaryFolder(t);
    await joinMarket(market, home);
    const write = (name: string, text: string) => writeFileSync(join(home, name), text, { mode: 0o600 });
    write("passphrase", PASSPHRASE);
    write("tasks.csv", "name\nAda\n");
    write("a.js", 'print("first")');

    const run = async (words: readonly string[], killsAt?: RegExp) => {
      const args = [
        join(root, "scripts/quorate.ts"),
        "job",
        ...words,
        "--home",
        home,
        "--passphrase-file",
        "passphrase",
      ];
      const child = spawn(process.execPath, args, { cwd: home, signal: t.signal });
      const output = { stdout: "", stderr: "" };
      for (const stream of ["stdout", "stderr"] as const)
        child[stream].on("data", (chunk) => {
          output[stream] += chunk;
          if (killsAt?.test(output.stderr)) child.kill("SIGKILL");
        });
      const [status] = await once(child, "close");
      return { status, ...output };
    };
    const repeat = (killsAt?: RegExp) => run([...command, "--yes", "--price", "1", "--spares", "0"], killsAt);

    const { status, stderr } = await repeat(/contract holds/);
    assert.equal(status, null, stderr);
    removeCallHashes(home);
    write("a.js", 'print("second")');
    return { home, run, repeat, paid: await countPaid() };
  }

  it("job run names the job, which job resume finishes", async (t) => {
    const { run, repeat, paid } = await interrupt(t, ["run", "a.js"]);
    const { stderr } = await repeat();
    const jobId = /job resume (0x\w{64})/.exec(stderr)?.[1] ?? assert.fail(stderr);

    assert.deepEqual([(await run(["resume", jobId])).stdout, await countPaid()], ["first\n", paid]);
  });

  it("job run stops once for a job that only has a note", async (t) => {
    const { home, repeat, paid } = await interrupt(t, ["run", "a.js"]);
    const [file = assert.fail()] = globSync("**/job-*.json", { cwd: home });
    const { jobId } = JSON.parse(readFileSync(join(home, file), "utf8")).parts[0][0];
    rmSync(join(home, file));
    mkdirSync(join(home, "runs"), { recursive: true });
    writeFileSync(join(home, "runs", `${"0".repeat(32)}.json`), JSON.stringify({ jobId, at: Date.now() }));

    assert.match((await repeat()).stderr, new RegExp(`job resume ${jobId}`));
    assert.equal(await countPaid(), paid);
    assert.deepEqual([(await repeat()).stdout, await countPaid()], ["second\n", paid + 1]);
  });

  it("job map names its folder's batch, which --resume collects, and only --retry pays for the rest", async (t) => {
    const map = ["map", "a.js", "--each", "tasks.csv", "--out", "results", "--per-job", "1"];
    const { home, run, repeat, paid } = await interrupt(t, map);
    const readResults = () => readFileSync(join(home, "results/results.csv"), "utf8");

    // A second task, which it hadn't requested yet.
    const [file = assert.fail()] = globSync(join(home, "**/batch-*.json"));
    const { parts, split, ...state } = JSON.parse(readFileSync(file, "utf8"));
    writeFileSync(file, JSON.stringify({ ...state, parts: [...parts, []], split: { ...split, taskCount: 2 } }));
    writeFileSync(join(home, "tasks.csv"), "name\nAda\nBen\n");

    assert.match((await repeat()).stderr, /earlier release saved it.*job map --resume/s);
    for (const collect of [() => run(["map", "--resume"]), () => repeat()]) {
      const { status, stderr } = await collect();
      assert.deepEqual([status, await countPaid()], [4, paid], stderr);
      assert.match(stderr, /Tasks that are left: 2\. .*--retry/);
      assert.match(readResults(), /^(?!.*second).*first/s);
    }

    const { status, stderr } = await run(["map", "--resume", "--retry", "--yes"]);
    assert.deepEqual([status, await countPaid()], [0, paid + 1], stderr);
    assert.match(stderr, /may not be comparable/);
    assert.match(readResults(), /first.*second/s);
  });
});
