// 0.4.0 pays for a script that it loads differently than today's code does. The upgrade scenario covers `runJob`.
import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { after, before, it, type TestContext } from "node:test";
import { jobMarketAbi } from "@quorate/abi";
import { runPackage } from "@quorate/sandbox";
import * as jobs from "@quorate/sdk/internal/jobs";
import * as today from "@quorate/sdk/internal/node";
import { checkOutRelease, importReleased } from "../../../scripts/lib/releases.ts";
import { root } from "../../../scripts/lib/workspace.ts";
import { joinMarket, PASSPHRASE } from "../cli/scripted-market.ts";
import { temporaryFolder } from "../sdk/fixture.ts";
import { type RelayMarket, startRelayMarket } from "../sdk/relay-market.ts";

/** The comment made 0.4.0 keep one file's space, so that the script missed that file. */
const FILES = {
  "join.js": `// Such as part 2.txt
import fs from "node:fs";
print(fs.readdirSync(".").filter((name) => /^part_/.test(name)).map((name) => fs.readFileSync(name, "utf8")).join("+"));`,
  "part 1.txt": "first",
  "part 2.txt": "second",
};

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

/** Kills a command of 0.4.0 once it has paid, and repeats it with today's code. */
async function repeatCommand(t: TestContext, command: readonly string[]) {
  const home = await temporaryFolder(t);
  await joinMarket(market, home);
  for (const [name, text] of Object.entries({ ...FILES, passphrase: PASSPHRASE, "tasks.csv": "name\nAda\n" }))
    writeFileSync(join(home, name), text, { mode: 0o600 });

  const flags = ["--home", home, "--passphrase-file", "passphrase", "--yes", "--price", "1", "--spares", "0"];
  const run = async (entry: string, killsAt?: RegExp) => {
    const args = [entry, "job", ...command, ...flags, "--data", "part 1.txt", "part 2.txt"];
    const child = spawn(process.execPath, args, { cwd: home, signal: t.signal });
    const output = { stdout: "", stderr: "" };
    for (const stream of ["stdout", "stderr"] as const)
      child[stream].on("data", (chunk) => {
        output[stream] += chunk;
        if (killsAt?.test(output.stderr)) child.kill("SIGKILL");
      });

    assert.deepEqual(await once(child, "close"), killsAt ? [null, "SIGKILL"] : [0, null], output.stderr);
    return output;
  };

  const earlier = await countPaid();
  await run(join(checkOutRelease("0.4.0"), "packages/cli/src/main.ts"), /contract holds/);
  const { stdout, stderr } = await run(join(root, "scripts/quorate.ts"));

  assert.equal(await countPaid(), earlier + 1);
  assert.match(stderr, /read differently/);
  return { stdout, home };
}

it("job run finishes the job that 0.4.0 paid for, with a warning", async (t) => {
  assert.equal((await repeatCommand(t, ["run", "join.js"])).stdout, "first\n");
});

it("job map finishes the batch that 0.4.0 paid for, with a warning", async (t) => {
  const { home } = await repeatCommand(t, ["map", "join.js", "--each", "tasks.csv", "--out", "results"]);
  assert.match(readFileSync(join(home, "results/results.csv"), "utf8"), /first(?!\+)/);
});

it("runBatch returns what 0.4.0 paid for with a warning, and the corrected result under a new id", async (t) => {
  const options = { network: market.network, wallet: market.chain.account(1), home: await temporaryFolder(t) };
  const runBatch = async ({ connect }: typeof today, id?: string) => {
    const quorate = await connect({ ...options, onWarning() {} });
    const { results, warnings } = await quorate.runBatch({
      program: "join.js",
      files: FILES,
      tasks: [{}],
      maxPrice: "1",
      id,
    });
    return { text: results[0]?.text, warns: /read differently/.test(warnings.join()), paid: await countPaid() };
  };

  const { paid } = await runBatch(await importReleased("0.4.0", "packages/sdk/src/node.ts"));
  assert.deepEqual(await runBatch(today), { text: "first\n", warns: true, paid });
  assert.deepEqual(await runBatch(today, "again"), { text: "first+second\n", warns: false, paid: paid + 1 });
});

it("the low-level runJob returns what 0.4.0 paid for, and doesn't hold today's local result against it", async (t) => {
  const options = { network: market.network, wallet: market.chain.account(1), home: await temporaryFolder(t) };
  const source = { program: "join.js", files: FILES };
  const released = await importReleased<typeof today>("0.4.0", "packages/sdk/src/node.ts");
  const quorate = await released.connect({ ...options, onWarning() {} });

  const stop = new AbortController();
  const onEvent = ({ type }: jobs.RunEvent) => void (type === "opened" && stop.abort());
  const paying = quorate.runJob({ ...source, maxPrice: "1", spares: 0 }, { signal: stop.signal, onEvent });
  await assert.rejects(paying, { name: "AbortError" });
  const paid = await countPaid();

  const pkg = await today.loadProgram(source);
  const terms = { token: market.chain.token, priceCeiling: 10n ** 6n, spares: 0 };
  const { client } = await today.connect(options);
  const parameters = { package: pkg, options: terms, localRun: await runPackage(pkg) };
  const output = await jobs.runJob(client, parameters, { onEvent: ({ type }) => assert.notEqual(type, "localRun") });

  assert.deepEqual([output.text, output.dishonest, await countPaid()], ["first\n", [], paid]);
  assert.match(output.warnings?.join() ?? "", /read differently/);
});

it("a request that 0.4.0 left unpaid is replaced by its call, and not paid for by its id", async (t) => {
  const home = await temporaryFolder(t);
  const options = { network: market.network, wallet: market.chain.account(1), home, onWarning() {} };
  const request = { id: "parts", program: "join.js", files: FILES, maxPrice: "1", spares: 0 };
  const released = await (await importReleased<typeof today>("0.4.0", "packages/sdk/src/node.ts")).connect(options);
  await assert.rejects(released.runJob(request, { confirm: () => false }), { code: "RUN_DECLINED" });

  const quorate = await today.connect(options);
  await assert.rejects(quorate.resumeRun("parts"), { code: "REQUEST_EXPIRED", message: /earlier release/ });
  assert.equal((await quorate.runJob(request)).text, "first+second\n");
});

it("a job and a batch that 0.4.0 began stay on its Python, although their script's header chooses another", async (t) => {
  const home = await temporaryFolder(t);
  const options = { network: market.network, wallet: market.chain.account(1), home, onWarning() {} };
  const script = '# /// script\n# requires-python = ">=3.13"\n# ///\nimport sys\nprint(sys.version_info.minor)';
  const job = { id: "minor", program: "a.py", files: { "a.py": script }, maxPrice: "1", spares: 0 };
  const batch = { ...job, tasks: [{}] };

  const released = await (await importReleased<typeof today>("0.4.0", "packages/sdk/src/node.ts")).connect(options);
  const { jobId } = await released.runJob(job);
  const stop = new AbortController();
  const stopAtOnce = { signal: stop.signal, onProgress: () => stop.abort() };
  await assert.rejects(released.runBatch(batch, stopAtOnce), { name: "AbortError" });

  const quorate = await today.connect(options);
  assert.partialDeepStrictEqual(await quorate.runJob(job), { jobId, text: "11\n" });
  assert.equal((await quorate.runBatch(batch)).results[0]?.text, "11\n");
  assert.equal((await quorate.runJob({ ...job, id: "again" })).text, "13\n");
});
