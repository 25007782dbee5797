// Each front end's wiring, with scripted providers.

import assert from "node:assert/strict";
import { hash } from "node:crypto";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { type RunEvent, runJob } from "@quorate/sdk/internal/jobs";
import { previewPackage } from "@quorate/sdk/internal/steps";
import { connect, loadProgram } from "@quorate/sdk/node";
import { assertCode } from "@quorate/testkit";
import { pickOptions } from "../../../packages/sdk/src/common/pick-options.ts";
import { PROGRAM_SOURCE } from "../../../packages/sdk/src/load/load-program.ts";
import { notGreen, ok, quorate } from "../../e2e/cli/quorate.ts";
import { startCliMarket } from "../cli/scripted-market.ts";
import { enterProject, writeFiles } from "./project-folder.ts";

const FILES = {
  "scripts/split.js": `const fs = require("fs"), read = (file) => (fs.existsSync(file) ? fs.readFileSync(file, "utf8") : "");
    console.log(require("./settings").pool / (read(process.argv[2]).length - read(__dirname + "/excluded.txt").length));`,
  "scripts/settings.js": "exports.pool = 1200;",
  "scripts/excluded.txt": "d",
  "lists/2026-11.txt": "abcd",
  "lists/März.txt": "abd",
};
const PROGRAM = ["scripts/split.js"];
const PAY = ["--price", "1", "--spares", "0", "--yes"];

test("the SDK lists what it sends, stops before payment, and finds its run until an import changes", async (t) => {
  const { market, user } = await startCliMarket(t);
  const warnings: string[] = [];
  const onWarning = (warning: string): void => void warnings.push(warning);
  const connection = await connect({ network: "test", home: user.home, wallet: market.chain.account(1), onWarning });
  enterProject(t, FILES);

  const list = "lists/2026-11.txt";
  const incomplete = {
    program: "scripts/split.js",
    data: [list],
    args: [list],
    maxPrice: "1",
    spares: 0,
  };
  const noPayment = { confirm: () => assert.fail("it asks to pay") };
  await assertCode(connection.runJob(incomplete, noPayment), "PROJECT_INCOMPLETE");
  await assertCode(connection.runBatch({ ...incomplete, tasks: [{}] }, noPayment), "PROJECT_INCOMPLETE");
  assert.match(
    warnings[0] ?? "",
    /\n {2}code: scripts\/settings\.js, scripts\/split\.js\n {2}data: lists\/2026-11\.txt$/,
  );

  const pkg = await loadProgram(pickOptions(incomplete, PROGRAM_SOURCE));
  const lowLevel = {
    package: pkg,
    options: { token: market.network.token ?? assert.fail("no token"), priceCeiling: 1n },
    localRun: await previewPackage(pkg),
  };
  await assertCode(runJob(connection.client, lowLevel, noPayment), "PROJECT_INCOMPLETE");

  const job = { ...incomplete, data: [list, "scripts/excluded.txt"] };
  const interrupt = async (): Promise<void> => {
    const stop = new AbortController();
    const onEvent = ({ type }: RunEvent): void => void (type === "opened" && stop.abort());
    await assert.rejects(connection.runJob(job, { signal: stop.signal, onEvent }), { name: "AbortError" });
  };
  await interrupt();
  assert.partialDeepStrictEqual(await connection.runJob(job, noPayment), { text: "400\n", verified: true });

  await interrupt();
  writeFiles({ "scripts/settings.js": "exports.pool = 900;" });
  const unchecked = await connection.runJob({ ...job, localRun: false });
  assert.equal(unchecked.text, "300\n");
  assert.match(unchecked.warnings.join(), /Without a complete run here/);

  const tasks = [list, "lists/März.txt", list, list, list].map((name) => ({ args: [name] }));
  const batch = await connection.runBatch({ ...job, args: [], tasks });
  assert.match(batch.warnings.join(), /The others won't find lists\/März\.txt/);
});

test("the command line announces rules before the data exists, and runs a job, a batch and a series", async (t) => {
  const { user } = await startCliMarket(t);
  const cwd = enterProject(t, { ...FILES, "next.txt": "abcde" });
  const run = (...args: string[]) => quorate(args, { ...user, cwd });
  const sent = ["--data", "scripts/excluded.txt"];

  const input = [...sent, "lists/Mäi.txt", "--stdin", "later/in.csv", "--arg", "lists/Mäi.txt"];
  const { rules, requester, dataFiles } = JSON.parse(
    (await run("job", "rules", ...PROGRAM, ...input, "--json")).stdout.toString(),
  );
  assert.ok(dataFiles.includes("lists/Mäi.txt"));
  assert.match(
    (await run("job", "rules", ...PROGRAM, "--data", "lists/{period}.txt")).stderr,
    /none of its jobs will match/,
  );

  writeFiles({ "lists/Mäi.txt": "abcde", "later/in.csv": "1" });
  const job = await run("job", "run", ...PROGRAM, ...input, ...PAY, "--json");
  assert.match(job.stderr, /A job sends this to its providers.*data: lists\/Mäi\.txt, scripts\/excluded\.txt.*paying/s);
  await ok(["job", "certify", JSON.parse(job.stdout.toString()).jobId, "--show", "everything", "--out", "a.json"], {
    ...user,
    cwd,
  });

  const shown = await run(
    "job",
    "certify",
    JSON.parse(job.stdout.toString()).jobId,
    "--show",
    "program",
    "--out",
    "b.json",
  );
  assert.match(shown.stderr, /this certificate shows them: scripts\/settings\.js, scripts\/split\.js/);

  const verdict = JSON.parse(
    (await run("check", "a.json", "--rules", rules, "--requester", requester, "--json")).stdout.toString(),
  );
  assert.deepEqual(
    verdict.caveats.filter(({ id }: { id: string }) => ["otherCode", "typedChoice"].includes(id)),
    [],
  );

  await ok(["job", "map", ...PROGRAM, ...sent, "--each-file", "lists", "--out", "results", ...PAY], { ...user, cwd });
  assert.match(readFileSync("results/results.csv", "utf8"), /2026-11\.txt,400.*Mäi\.txt,300.*März\.txt,600/s);

  // Only with this option does a period's file keep its path.
  const series = ["--project", "--every", "month", "--from", "2026-11-01", "--budget", "20", "--publish", "site"];
  const period = ["lists/{period}.txt", "--arg", "lists/{period}.txt"];
  const repeated = await run("job", "repeat", ...PROGRAM, ...sent, ...period, ...series, ...PAY, "--json");
  assert.deepEqual(JSON.parse(repeated.stdout.toString()).done, ["2026-11"]);

  const requested = await run("job", "request", ...PROGRAM, "--arg", "next.txt", "--price", "1");
  assert.match(requested.stderr, /PROJECT_INCOMPLETE: The program looks for next\.txt and scripts\/excluded\.txt/);
  assert.equal(requested.code, 2);

  for (const file of ["answer.js", "answer.py"])
    await t.test(`the certificate of ${file} shows that file, and not its launcher`, async () => {
      const source = "print(6 * 7)";
      writeFiles({ [file]: source });
      const { jobId } = await ok(["job", "run", file, ...PAY], user);
      const certificate = `${file}.json`;
      await ok(["job", "certify", jobId as string, "--show", "everything", "--out", certificate], user);
      const { evidence: _evidence, ...shown } = JSON.parse(readFileSync(certificate, "utf8"));
      assert.ok(JSON.stringify(shown).length < 5_000);

      const { program, caveats, steps } = await notGreen(["check", certificate, "--again"], user);
      assert.partialDeepStrictEqual(program, { kind: "custom", file, sha256: hash("sha256", source) });
      assert.deepEqual(
        (caveats as { id: string }[]).map(({ id }) => id),
        ["programCustom"],
      );
      assert.partialDeepStrictEqual(steps, [{ id: "again", state: "passed" }]);
    });
});
