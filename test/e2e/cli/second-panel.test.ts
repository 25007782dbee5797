// `job run` on a market whose two cheapest providers collude in their first two jobs.
import assert from "node:assert/strict";
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { bundledDevnet } from "../../../scripts/lib/programs.ts";
import { step } from "../../support/fixtures.ts";
import { freePorts } from "../support/free-ports.ts";
import { fails, ok, quorate, runHere, startCommand } from "./quorate.ts";

type ListedJob = { jobId: string; outcome?: string; cost?: string; secondPanelOf?: string };

test("colluding providers never get a wrong result shown, saved or certified", async (t) => {
  const folder = mkdtempSync(join(tmpdir(), "quorate-panels-"));
  const { startLocalMarket } = await bundledDevnet();
  const market = await startLocalMarket({
    folder: join(folder, "market"),
    port: await freePorts(3),
    blockTimeMs: 1_000,
    corruptRuns: { dune: 2, ember: 2 },
    onStep: () => {},
  });
  t.after(async () => {
    await market.stop();
    rmSync(folder, { recursive: true, force: true });
  });
  const { home } = market.requester;
  const passphrase = readFileSync(join(home, "passphrase"), "utf8").trim();
  const user = { home, env: { QUORATE_PASSPHRASE: passphrase } };
  const colluders = market.providers.slice(0, 2).map(({ provider }) => provider);
  const [table, out] = [join(folder, "hours.csv"), join(folder, "result.json")];
  writeFileSync(table, "group,amount\nAda,7\nBela,8\nAda,1\n");
  const run = ["job", "run", "totals", "--data", table, "--price", "150", "--seats", "2", "--offers", "5", "--yes"];
  const listJobs = async (): Promise<ListedJob[]> => (await ok(["job", "list"], user)).jobs as ListedJob[];
  const wrong = { code: "RESULT_WRONG", exit: 5 };

  await step(t, "with --yes alone, one panel is paid, and the liars are named", async () => {
    const { code, stdout, stderr } = await quorate([...run, "--out", out], user);
    assert.equal(code, 5, stderr);
    assert.match(stderr, /Dune Data and Ember Grid gave a wrong result/);
    for (const provider of colluders) assert.ok(stderr.includes(`quorate trust deny ${provider}`));
    assert.deepEqual([stdout.length, existsSync(out)], [0, false]);
    const [job, ...others] = await listJobs();
    assert.deepEqual([job?.outcome, others], ["wrong", []]);
    await fails(["job", "result", job?.jobId ?? ""], wrong, user);
    await fails(["job", "certify", job?.jobId ?? ""], wrong, user);
  });

  const first = await step(t, "a run that is killed after paying doesn't repair itself in job result", async () => {
    await fails([...run, "--max-total", "100"], { code: "BUDGET_TOO_LOW", exit: 2 }, user);
    const killed = startCommand([...run, "--max-total", "900"], user);
    const [, jobId = ""] = await killed.says(
      /requested job (0x\w{64})[\s\S]*at most [\d.]+ tUSD in all[\s\S]*started\./,
    );
    killed.child.kill("SIGKILL");
    await killed.ended();
    await ok(["job", "watch", jobId], user);
    const refused = await fails(["job", "result", jobId], wrong, user);
    assert.match(String(refused.details?.next), /^quorate job resume /);
    assert.equal((await listJobs()).length, 2);
    return jobId;
  });

  await step(t, "job resume gets the right result from a second panel, in a few lines", async () => {
    const { code, stdout, stderr } = await runHere(["job", "resume", first], home, passphrase, true);
    assert.equal(code, 0, stderr);
    assert.equal(
      stdout.toString(),
      "3 lines in 2 groups, with a total of 16.\n  Group  Lines  Total\n  Ada        2      8\n  Bela       1      8\n",
    );
    const lines = stderr.split("\n").map((line) => line.split("\r\u001b[2K").at(-1) ?? "");
    assert.ok(lines.length < 10, stderr);
    assert.match(stderr, /Providers: Aurora Compute, Borealis Labs, and Cirrus Cloud\./);
    assert.match(stderr, /matches the chain and your own run\. You paid [\d.]+ tUSD for both panels/);
  });

  await step(t, "the first job leads to the second, which is certified as usual", async () => {
    const [, job, second] = await listJobs();
    const id = second?.jobId.slice(0, 10) ?? "";
    assert.deepEqual([job?.outcome, second?.outcome, second?.secondPanelOf], ["wrong", "result", first]);
    assert.ok(BigInt(job?.cost ?? "") + BigInt(second?.cost ?? "") <= 900_000_000n);
    for (const command of ["result", "certify"])
      assert.ok((await fails(["job", command, first], wrong, user)).message.includes(`quorate job ${command} ${id}`));
    assert.ok((await runHere(["job", "watch", first], home, passphrase)).stdout.includes(`quorate job result ${id}`));
    const listed = (await runHere(["job", "list"], home, passphrase)).stdout.toString();
    assert.match(
      listed,
      new RegExp(`wrong result +[\\d.]+ tUSD  totals\\n${id} .* settled +[\\d.]+ tUSD  └ second panel\\n$`),
    );
    const piped = await runHere(["job", "result", id], home, passphrase);
    assert.equal(JSON.parse(piped.stdout.toString()).total, "16");
    await ok(["job", "certify", id, "--out", out], user);
    assert.equal((await ok(["check", out], user)).verdict, "accepted");
  });
});
