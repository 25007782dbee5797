// What the job commands say and refuse after a wrong quorum. run-job.test.ts has the rules of a second panel.
import assert from "node:assert/strict";
import { existsSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { type Address, utf8 } from "@quorate/core/internal";
import { fails, notGreen, ok, quorate, runHere, startCommand } from "../../e2e/cli/quorate.ts";
import { step } from "../../support/fixtures.ts";
import { PASSPHRASE, startCliMarket } from "./scripted-market.ts";

type ListedJob = { jobId: string; outcome?: string; cost?: string; secondPanelOf?: string };

test("colluding providers never get a wrong result shown, saved or certified", async (t) => {
  let lastPanel: readonly Address[] = [];
  const { market, folder, user } = await startCliMarket(t, {
    accounts: [2, 3, 4, 5, 6],
    // First panels have two seats, and both lie.
    misbehave({ pkg, panel }) {
      lastPanel = panel;
      const files = new Map([...pkg.files, [pkg.manifest.program, utf8("print(41)")]]);
      return panel.length === 2 ? { runs: { ...pkg, files } } : undefined;
    },
  });
  const { home } = user;
  const nameLastPanel = (): string =>
    new Intl.ListFormat("en").format(lastPanel.map((provider) => `Lab ${market.providers.indexOf(provider) + 1}`));

  const [table, out] = [join(folder, "hours.csv"), join(folder, "result.json")];
  writeFileSync(table, "group,amount\nAda,7\nBela,8\nAda,1\n");
  const terms = ["--price", "1", "--seats", "2", "--spares", "0", "--offers", "5"];
  const run = ["job", "run", "totals", "--data", table, ...terms, "--yes"];
  const listJobs = async (): Promise<ListedJob[]> => (await ok(["job", "list"], user)).jobs as ListedJob[];
  const wrong = { code: "RESULT_WRONG", exit: 5 };

  await step(t, "with --yes alone, one panel is paid, and the liars are named", async () => {
    const { code, stdout, stderr } = await quorate([...run, "--out", out], user);
    assert.equal(code, 5, stderr);
    assert.match(stderr, new RegExp(`${nameLastPanel()} gave a wrong result`));
    for (const provider of lastPanel) assert.ok(stderr.includes(`quorate trust deny ${provider}`));
    assert.deepEqual([stdout.length, existsSync(out)], [0, false]);
    const [job, ...others] = await listJobs();
    assert.deepEqual([job?.outcome, others], ["wrong", []]);
    await fails(["job", "result", job?.jobId ?? ""], wrong, user);
    await fails(["job", "certify", job?.jobId ?? ""], wrong, user);
  });

  const first = await step(t, "a run that is killed after paying doesn't repair itself in job result", async () => {
    await fails([...run, "--max-total", "1"], { code: "BUDGET_TOO_LOW", exit: 2 }, user);
    const killed = startCommand([...run, "--max-total", "6"], user);
    const [, jobId = ""] = await killed.says(
      /requested job (0x\w{64})[\s\S]*at most [\d.]+ TUSD in all[\s\S]*started\./,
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
    const colluders = lastPanel;
    const { code, stdout, stderr } = await runHere(["job", "resume", first], home, PASSPHRASE, true);
    assert.equal(code, 0, stderr);
    assert.equal(
      stdout.toString(),
      "3 lines in 2 groups, with a total of 16.\n  Group  Lines  Total\n  Ada        2      8\n  Bela       1      8\n",
    );
    assert.deepEqual(new Set([...colluders, ...lastPanel]), new Set(market.providers));
    const lines = stderr.split("\n").map((line) => line.split("\r\u001b[2K").at(-1) ?? "");
    assert.ok(lines.length < 10, stderr);
    assert.match(stderr, new RegExp(`Providers: ${nameLastPanel()}\\.`));
    assert.match(stderr, /matches the chain and your own run\. You paid [\d.]+ TUSD for both panels/);
  });

  await step(t, "the first job leads to the second, which is certified as usual", async () => {
    const [, job, second] = await listJobs();
    const id = second?.jobId.slice(0, 10) ?? "";
    assert.deepEqual([job?.outcome, second?.outcome, second?.secondPanelOf], ["wrong", "result", first]);
    assert.ok(BigInt(job?.cost ?? "") + BigInt(second?.cost ?? "") <= 6_000_000n);
    for (const command of ["result", "certify"])
      assert.ok((await fails(["job", command, first], wrong, user)).message.includes(`quorate job ${command} ${id}`));
    assert.ok((await runHere(["job", "watch", first], home, PASSPHRASE)).stdout.includes(`quorate job result ${id}`));
    const listed = (await runHere(["job", "list"], home, PASSPHRASE)).stdout.toString();
    assert.match(
      listed,
      new RegExp(`wrong result +[\\d.]+ TUSD  totals\\n${id} .* settled +[\\d.]+ TUSD  └ second panel\\n$`),
    );
    const piped = await runHere(["job", "result", id], home, PASSPHRASE);
    assert.equal(JSON.parse(piped.stdout.toString()).total, "16");
    await ok(["job", "certify", id, "--out", out], user);
    assert.equal((await notGreen(["check", out], user)).verdict, "accepted");
  });
});
