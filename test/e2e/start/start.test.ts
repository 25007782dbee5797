// The whole market, started by the command line as people install it.
import assert from "node:assert/strict";
import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { globSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { after, before, test } from "node:test";
import { scenarios } from "@quorate/devnet";
import { freePorts, startPostgres, until } from "@quorate/testkit";
import { installCommand } from "../support/installed.ts";

type Seat = { provider: string; role: string; status: string; paid: string };
type Job = {
  name: string;
  jobId: string;
  status: string;
  outcome: string;
  resultHash: string;
  seats: Seat[];
  transactions: number;
  gas: number;
  blocks: number;
};
type Query = {
  name: string;
  statement: string;
  expected: boolean | null;
  answer: boolean | null;
  status: string;
  askGas: number | null;
  answerGas: number | null;
  proveMs: number | null;
};
type Summary = {
  jobs: Job[];
  orders: { name: string; status: string }[];
  conservation: string;
  queries: Query[];
  leaks: number;
};

let folder = "";
let cli = "";
let exitCode: number | null = null;
let standardOutput = "";
let narrative = "";
let summary: Summary;

/** Jobs and questions take five minutes of chain time, and more on a busy machine. */
const timeout = 1_500_000;

before(
  async () => {
    folder = mkdtempSync(join(tmpdir(), "quorate-start-"));
    cli = await installCommand(folder);
    const port = await freePorts(6);
    const args = [
      cli,
      "devnet",
      "start",
      "--once",
      "--json",
      "--port",
      String(port),
      "--folder",
      join(folder, "market"),
    ];
    const child = spawn(process.execPath, args, { stdio: ["ignore", "pipe", "pipe"] });
    child.stdout.on("data", (chunk) => (standardOutput += chunk));
    child.stderr.on("data", (chunk) => (narrative += chunk));
    exitCode = await new Promise((resolve) => child.on("exit", resolve));
    assert.equal(exitCode, 0, `${narrative}${standardOutput}`);
    summary = JSON.parse(standardOutput.trimEnd().split("\n").at(-1) ?? "") as Summary;
  },
  { timeout },
);

after(() => rmSync(folder, { recursive: true, force: true }));

test("the last line is one JSON object with every scenario, each with its own job ID", () => {
  assert.deepEqual(Object.keys(summary), ["jobs", "orders", "conservation", "queries", "leaks"]);
  assert.deepEqual(
    summary.jobs.map(({ name }) => name),
    scenarios.map(({ name }) => name),
  );
  assert.equal(new Set(summary.jobs.map(({ jobId }) => jobId)).size, scenarios.length);
  for (const job of summary.jobs) {
    assert.match(job.jobId, /^0x[0-9a-f]{64}$/);
    assert.match(job.resultHash, /^0x[0-9a-f]{64}$/);
    // A job with set votes takes two transactions: open and the set.
    assert.ok(job.transactions >= 2 && job.gas > 0 && job.blocks > 0, JSON.stringify(job));
  }
});

test("no unit of money appeared or vanished", () => {
  assert.equal(summary.conservation, "0");
});

test("the corrupt provider is caught, unpaid, while the two that agree are paid their prices", () => {
  const job = jobNamed("caught");
  assert.equal(job.status, "Accepted");
  assert.equal(job.outcome, "Ok");
  assert.deepEqual(
    job.seats.map(({ role, status, paid }) => [role, status, paid]),
    [
      ["seat", "Fault", "0"],
      ["seat", "Aligned", "90000"],
      ["seat", "Aligned", "100000"],
    ],
  );
});

test("a spare replaces the silent provider and is paid like a seat", () => {
  const job = jobNamed("replaced");
  assert.equal(job.status, "Accepted");
  assert.deepEqual(
    job.seats.map(({ role, status, paid }) => [role, status, paid]),
    [
      ["seat", "Late", "0"],
      ["seat", "Aligned", "100000"],
      ["seat", "Aligned", "110000"],
      ["spare", "Aligned", "120000"],
    ],
  );
  const [caught] = summary.jobs;
  assert.ok(
    !job.seats.some(({ provider }) => provider === caught?.seats[0]?.provider),
    "on probation there is no seat",
  );
});

test("a provider that cannot open the package reports, and nobody is convicted", () => {
  const job = jobNamed("unreadable");
  assert.equal(job.status, "Accepted");
  assert.deepEqual(job.seats.map(({ status }) => status).sort(), ["Aligned", "Aligned", "Reported"]);
});

test("three shadow jobs reinstate the convicted provider, which claims its bond", () => {
  const convicted = jobNamed("caught").seats[0]?.provider;
  for (const name of ["shadow-1", "shadow-2", "shadow-3"]) {
    const shadow = jobNamed(name).seats.find(({ role }) => role === "shadow");
    assert.equal(shadow?.provider, convicted);
    assert.equal(shadow?.status, "Aligned");
    assert.equal(shadow?.paid, "80000");
  }
  assert.match(narrative, /off probation and has its bond of .* back/);
});

test("an auction contract orders its clearing, and an agent keeps the order", () => {
  assert.deepEqual(
    summary.orders.map(({ name, status }) => [name, status]),
    [["auction", "delivered"]],
  );
  assert.match(narrative, /the auction is cleared: Bob and Carol win/);
});

test("every question ends as expected: true, false, refused, without a proof, refunded", () => {
  assert.deepEqual(
    summary.queries.map(({ name, expected, answer, status }) => [name, expected, answer, status]),
    [
      ["income-true", true, true, "Answered"],
      ["income-false", false, false, "Answered"],
      ["refused", null, null, "RefusedBySubject"],
      ["stale-record", null, null, "RefusedByProvider"],
      ["borrowed-record", null, null, "RefusedByProvider"],
      ["scorecard", true, true, "Answered"],
      ["silent", null, null, "Refunded"],
      ["contract", true, true, "Answered"],
    ],
  );
  for (const { statement, status, askGas, answerGas, proveMs } of summary.queries) {
    assert.match(statement, /annual income/);
    const isAnswered = status === "Answered";
    assert.equal(askGas !== null && askGas > 21_000, isAnswered || status === "Refunded");
    assert.equal(answerGas !== null && answerGas > 200_000, isAnswered);
    assert.equal(proveMs !== null && proveMs > 0, isAnswered);
  }
});

test("nothing leaks: no secret in a public byte, no guess, no difference between true and false", () => {
  assert.deepEqual(narrative.match(/^.*\bLEAK\b.*$/gm) ?? [], []);
  assert.equal(summary.leaks, 0);
  assert.match(narrative, /bytes on chain and [\d,]+ at the relays for \d+ secrets: 0 found/);
  assert.match(narrative, /1,000 people, thresholds and dates known: 0 hits/);
  assert.match(narrative, /have the same length, logs and gas:\n +([\d,]+ gas) and \1 to answer/);
});

test("the narrative is about a hundred lines, in the manual's terms, and counts every paid query", () => {
  assert.ok(narrative.split("\n").length <= 120, narrative);
  for (const term of ["escrow", "commit", "reveal", "quorum", "zero-knowledge proof"])
    assert.ok(narrative.includes(term), term);

  const paid = summary.queries.filter(({ askGas }) => askGas !== null);
  const answered = summary.queries.filter(({ status }) => status === "Answered");
  assert.match(narrative, new RegExp(`${paid.length} paid queries, and ${answered.length} encrypted answers`));
});

test("the first job and the first query come before the other scenarios", () => {
  assert.deepEqual(narrative.match(/^(Job|Query) [12]\b/gm), ["Job 1", "Query 1", "Job 2", "Query 2"]);
});

function jobNamed(name: string): Job {
  const job = summary.jobs.find((candidate) => candidate.name === name);
  assert.ok(job, `there is a job called ${name}`);
  return job;
}

test("the same installation runs a worker, and moves an agent's data to PostgreSQL and back", {
  timeout,
}, async (t) => {
  await using postgres = await startPostgres();
  const command = [cli, "--home", join(folder, "operator"), "--json"];
  const quorate = (...args: string[]) =>
    JSON.parse(execFileSync(process.execPath, [...command, ...args], { encoding: "utf8", stdio: "pipe" }));
  assert.equal(quorate("worker", "use", postgres.url).workers, 0);
  const worker = spawn(process.execPath, [...command, "worker", "start", "--slots", "1"], {
    stdio: "pipe",
    signal: t.signal,
  });
  const ended = once(worker, "exit");
  assert.match(String(await Promise.race([once(worker.stdout, "data"), ended])), /"ready":true/);
  assert.match(String(await once(worker.stderr, "data")), /add --isolation bubblewrap/);
  assert.equal((await until(() => quorate("worker", "list").workers[0], { timeoutMs: 60_000 })).slots, 1);
  worker.kill("SIGTERM");
  await ended;
  const [journal = ""] = globSync(join(folder, "market", "**", "agent.db"));
  const [there, back] = [postgres.url, "sqlite"].map(
    (to) => quorate("migrate", "--to", to, "--data", dirname(journal)).moved,
  );
  assert.ok(there[0].rows > 0);
  assert.deepEqual(back, there);
});
