// A paid run keeps its interpreter. packages/runtimes tests how one is chosen.
import assert from "node:assert/strict";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { type TestContext, test } from "node:test";
import { utf8 } from "@quorate/core/internal";
import type { RunEvent } from "@quorate/sdk/internal/jobs";
import { connect } from "@quorate/sdk/node";
import { ok, quorate } from "../../e2e/cli/quorate.ts";
import { startCliMarket } from "./scripted-market.ts";

const SCRIPT = "import sys\ntype Minor = int\nprint(sys.version_info.minor)";
const JOB = { program: "a.py", files: { "a.py": SCRIPT }, maxPrice: "1", spares: 0 };
const NEWER = { runtime: "python-3.13" };
const NO_PAYMENT = { confirm: () => assert.fail("it asks to pay again") };
const FLAGS = ["--price", "1", "--spares", "0", "--yes"];

async function connectToMarket(t: TestContext, options?: Parameters<typeof startCliMarket>[1]) {
  const { market, user } = await startCliMarket(t, options);
  return await connect({ network: "test", home: user.home, wallet: market.chain.account(1), onWarning: () => {} });
}

test("a job that fell back resumes without a preview, and its second panel gets that interpreter", async (t) => {
  const connection = await connectToMarket(t, {
    accounts: [2, 3, 4, 5, 6],
    // The first panel has two seats, and both lie.
    misbehave: ({ pkg, panel }) =>
      panel.length === 2 ? { runs: { ...pkg, files: new Map(pkg.files).set("a.py", utf8("print(0)")) } } : undefined,
  });
  const job = { ...JOB, seats: 2, quorum: 2, secondPanel: true };

  const stop = new AbortController();
  const onEvent = ({ type }: RunEvent): void => void (type === "opened" && stop.abort());
  await assert.rejects(connection.runJob(job, { signal: stop.signal, onEvent }), { name: "AbortError" });

  const { text, verified, dishonest, warnings } = await connection.runJob({ ...job, localRun: false }, NO_PAYMENT);
  assert.deepEqual([text, verified, dishonest.length], ["13\n", true, 2]);
  assert.match(warnings.join(), /^The script fails on Python 3.11.2, so it runs on Python 3.13.5/);
});

test("choosing the Python that a job falls back to is the same job, and choosing the other is refused", async (t) => {
  const connection = await connectToMarket(t);

  for (const [first, second, code] of [
    [JOB, { ...JOB, ...NEWER }, "USAGE_RUNTIME"],
    [{ ...JOB, id: "a" }, { ...JOB, ...NEWER, id: "a" }, "RUN_ID_REUSED"],
    [{ ...JOB, ...NEWER }, JOB, undefined],
  ] as const) {
    const stop = new AbortController();
    const onEvent = ({ type }: RunEvent): void => void (type === "opened" && stop.abort());
    await assert.rejects(connection.runJob(first, { signal: stop.signal, onEvent }), { name: "AbortError" });

    if (code !== undefined) await assert.rejects(connection.runJob({ ...first, runtime: "python-3.11" }), { code });
    assert.partialDeepStrictEqual(await connection.runJob(second, NO_PAYMENT), { text: "13\n", verified: true });
  }
});

test("a batch's remaining jobs get the interpreter that its preview chose", async (t) => {
  const connection = await connectToMarket(t);
  const batch = { ...JOB, tasks: [{ args: ["1"] }, { args: ["2"] }], perJob: 1 };

  const stop = new AbortController();
  const onProgress = (): void => stop.abort();
  await assert.rejects(connection.runBatch(batch, { signal: stop.signal, onProgress }), { name: "AbortError" });
  await assert.rejects(connection.runBatch({ ...batch, runtime: "python-3.11" }), { code: "BATCH_CHANGED" });

  const { results, jobs } = await connection.runBatch({ ...batch, localRun: false });
  assert.partialDeepStrictEqual(results, [{ text: "13\n" }, { text: "13\n" }]);
  assert.deepEqual((await connection.runBatch({ ...batch, ...NEWER }, NO_PAYMENT)).jobs, jobs);

  const other = { ...JOB, tasks: [{}] };
  const chosen = await connection.runBatch({ ...other, ...NEWER });
  assert.deepEqual((await connection.runBatch(other, NO_PAYMENT)).jobs, chosen.jobs);
});

test("a job or batch that moved to the default Python is paid once, however its call is repeated", async (t) => {
  const connection = await connectToMarket(t);
  const script = '# /// script\n# requires-python = "==3.12.*"\n# ///\nimport xdrlib\nprint(11)';
  const job = { ...JOB, files: { "a.py": script } };
  const older = { runtime: "python-3.11" };

  const stop = new AbortController();
  const onEvent = ({ type }: RunEvent): void => void (type === "opened" && stop.abort());
  await assert.rejects(connection.runJob(job, { signal: stop.signal, onEvent }), { name: "AbortError" });
  await assert.rejects(connection.runJob({ ...job, ...NEWER }), { code: "USAGE_RUNTIME" });
  assert.equal((await connection.runJob({ ...job, ...older }, NO_PAYMENT)).text, "11\n");

  const batch = { ...job, tasks: [{}] };
  const early = new AbortController();
  const stopping = { signal: early.signal, onProgress: () => early.abort() };
  await assert.rejects(connection.runBatch(batch, stopping), { name: "AbortError" });

  const { results, jobs } = await connection.runBatch({ ...batch, localRun: false });
  assert.partialDeepStrictEqual(results, [{ text: "11\n" }]);
  assert.deepEqual((await connection.runBatch({ ...batch, ...older }, NO_PAYMENT)).jobs, jobs);
});

test("job rules warns of a fallback, and names that job's rules once the version is chosen", async (t) => {
  const { user, folder } = await startCliMarket(t);
  const options = { ...user, cwd: folder };
  writeFileSync(join(folder, "a.py"), SCRIPT);

  const open = await quorate(["job", "rules", "a.py"], options);
  assert.match(String(open.stdout), /runs as Python 3.11.2/);
  assert.match(open.stderr, /won't match.*--runtime python-3.13/s);

  const { rules, language } = await ok(["job", "rules", "a.py", "--runtime", "python-3.13"], options);
  const { jobId } = await ok(["job", "run", "a.py", "--public", ...FLAGS], options);
  const checked = await ok(["check", `${jobId}`, "--rules", `${rules}`], options);
  assert.deepEqual([language, checked.verdict], ["Python 3.13.5", "accepted"]);
  assert.match(JSON.stringify(checked), /Python 3.13.5/);
});

test("job map keeps a fallback in its folder, and doesn't pay again", async (t) => {
  const { user, folder } = await startCliMarket(t);
  const options = { ...user, cwd: folder };
  writeFileSync(join(folder, "a.py"), SCRIPT);
  writeFileSync(join(folder, "sides.csv"), "side\n2\n3\n");

  const map = ["job", "map", "a.py", "--each", "sides.csv", "--out", "out", ...FLAGS];
  assert.match((await quorate([...map, "--check", "0"], options)).stderr, /so it runs on Python 3.13.5/);

  const { done, dishonest } = await ok([...map, "--no-preview", "--check", "100"], options);
  const { jobs } = await ok(["job", "list"], options);
  assert.deepEqual([done, dishonest, (jobs as unknown[]).length], [2, [], 1]);
  assert.equal(JSON.parse(readFileSync(join(folder, "out/map.json"), "utf8")).interpreter, "python-3.13.5.wasm");
});

test("a retry and a series warn before they change the version of Python", async (t) => {
  const { user, folder } = await startCliMarket(t);
  const run = async (...args: string[]) => (await quorate(["job", ...args, ...FLAGS], { ...user, cwd: folder })).stderr;
  const files = {
    "a.py": "import sys\nassert sys.version_info.minor >= int(sys.argv[-1][-2:])\nprint(1)",
    "minors.csv": "minor\n11\n12\n",
    "2026-11.txt": "a",
    "2026-12.txt": "b",
  };
  for (const [name, text] of Object.entries(files)) writeFileSync(join(folder, name), text);

  const map = ["map", "a.py", "--each", "minors.csv", "--arg", "{minor}", "--out", "out"];
  assert.doesNotMatch(await run(...map, "--no-preview"), /earlier results/);
  assert.match(await run(...map, "--retry"), /runs on Python 3.13, but the earlier results/);

  const series = ["repeat", "a.py", "--every", "month", "--from", "2026-11-01", "--budget", "20", "--publish", "site"];
  const log = await run(...series, "--data", "{period}.txt", "--arg", "{period}");
  assert.match(log, /2026-12: This runs on Python 3.13, but the earlier results/);
});
