// `job map` and its folder of results. run-batch.test.ts has the rules of a batch.
import assert from "node:assert/strict";
import { readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { utf8 } from "@quorate/core/internal";
import { listAccountFolders } from "@quorate/sdk/internal/node";
import { type CliOptions, fails, notGreen, ok, quorate, startCommand } from "../../e2e/cli/quorate.ts";
import { PRICE } from "../sdk/fixture.ts";
import { startCliMarket } from "./scripted-market.ts";

const JOB_FLAGS = ["--price", "1", "--spares", "0"];

const countJobs = async (user: CliOptions): Promise<number> =>
  ((await ok(["job", "list"], user)).jobs as unknown[]).length;

test("publishes a program and maps it over a table through a stop, resume and retry; anyone can read the results", async (t) => {
  const { market, user, folder } = await startCliMarket(t);
  const { address } = market.chain.account(1);
  const stranger = { home: join(folder, "stranger") };
  const source = 'export default ({ args }) => ({ square: Number(BigInt(args[0].split("=")[1])) ** 2 });\n';
  const name = "square";
  const option = { name: "side", about: "Length of a side.", otherwise: "1" };
  const example = { file: "sides.csv", text: "side\n2\n", options: { side: "2" } };
  const about = { name, version: "1.0", title: "Square", about: "Squares.", columns: [], options: [option], example };
  writeFileSync(join(folder, "square.js"), source);
  writeFileSync(join(folder, "square.json"), JSON.stringify(about));
  await ok(["program", "publish", join(folder, "square.js"), join(folder, "square.json")], user);
  writeFileSync(join(folder, "network.json"), JSON.stringify(market.network));
  await ok(["network", "add", "test", "--file", join(folder, "network.json")], stranger);
  const added = await ok(["program", "add", "square", "--author", address], stranger);
  assert.equal(added.author, address);
  assert.deepEqual((await quorate(["program", "show", "square@1.0", "--source"], stranger)).stdout.toString(), source);

  const table = join(folder, "sides.csv");
  const out = join(folder, "squares");
  writeFileSync(table, "side\n2\nthre\n4\n5\n");
  const map = ["job", "map", "square@1.0", "--each", table, "--out", out, ...JOB_FLAGS, "--public", "--yes"];
  const jobsOfMap = (): Record<string, string> => JSON.parse(readFileSync(join(out, "map.json"), "utf8")).jobs;
  const begun = startCommand(map, user);
  t.after(() => begun.child.kill("SIGKILL"));
  await begun.says(/job 1 started/);
  begun.child.kill("SIGINT");
  assert.match((await begun.ended()).stderr, /Stopped\..*job map --resume/);
  const jobs = jobsOfMap();
  // Without its id, the folder is what the released version left: all progress is in map.json.
  const { id: _, ...released } = JSON.parse(readFileSync(join(out, "map.json"), "utf8"));
  writeFileSync(join(out, "map.json"), JSON.stringify(released));
  await fails(["job", "map", "--resume", "--quorum", "3"], { code: "USAGE_TASKS", exit: 2 }, user);
  const resumed = await quorate(["job", "map", "--resume", "--json"], user);
  assert.equal(resumed.code, 5, resumed.stderr);
  const { cost, tables, ...mapped } = JSON.parse(resumed.stdout.toString());
  assert.equal((tables as { rows: number }[])[0]?.rows, 4);
  assert.deepEqual(mapped, { folder: out, tasks: 4, done: 3, failed: 1, jobs: 1, checked: 1, dishonest: [] });
  assert.ok(BigInt(cost as string) > 0n);
  assert.deepEqual(jobsOfMap(), { 0: jobs[0] }, "the job is paid for once");
  assert.equal(readFileSync(join(out, "failed.csv"), "utf8"), "side\r\nthre\r\n");
  assert.match(readFileSync(join(out, "results.csv"), "utf8"), /\nthre,,.*SyntaxError/);

  writeFileSync(table, "side\n2\n3\n4\n5\n");
  assert.equal((await ok([...map, "--retry"], user)).done, 4);
  assert.deepEqual(JSON.parse(readFileSync(join(out, "map.json"), "utf8")).only, [1]);
  assert.equal(readFileSync(join(out, "results.csv"), "utf8"), "side,square\r\n2,4\r\n3,9\r\n4,16\r\n5,25\r\n");
  const again = await fails([...map, "--retry", "--per-job", "1"], { code: "USAGE_TASKS", exit: 2 }, user);
  assert.match(again.message, /nothing to retry/);
  const checked = await notGreen(["check", jobs[0] as string, "--again"], stranger);
  assert.equal(checked.verdict, "accepted");
  writeFileSync(table, "side\n2\n2\n");
  const twice = await quorate(
    ["job", "map", "square@1.0", "--each", table, "--out", `${out} twice`, ...JOB_FLAGS, "--no-preview"],
    user,
  );
  assert.match(twice.stderr, /1 line of the table repeats an earlier one[\s\S]*USAGE_CONFIRM/);
  const tooLow = ["job", "map", "square@1.0", "--each", table, "--out", `${out} low`, ...JOB_FLAGS, "--max-total", "1"];
  await fails(tooLow, { code: "BUDGET_TOO_LOW", exit: 2 }, user);
  assert.equal(await countJobs(user), 2);
});

test("a finished batch keeps its results when it's run again without its jobs' keys", async (t) => {
  const { user, folder } = await startCliMarket(t);
  const [script, table, out] = [join(folder, "echo.js"), join(folder, "words.csv"), join(folder, "echoes")];
  writeFileSync(script, "export default ({ args }) => ({ echo: args[0] });\n");
  writeFileSync(table, "city\nParis\nRome\n");
  const map = ["job", "map", script, "--each", table, "--out", out, ...JOB_FLAGS, "--yes"];
  assert.equal((await ok([...map, "--header", "1"], user)).done, 2);
  assert.equal((await ok(map, user)).done, 2, "a batch continues with the heading that it began with");
  const results = readFileSync(join(out, "results.csv"), "utf8");
  for (const { jobs } of listAccountFolders(user.home)) rmSync(jobs, { recursive: true });

  await fails(map, { code: "MAP_UNFINISHED", exit: 3 }, user);
  assert.equal(readFileSync(join(out, "results.csv"), "utf8"), results);
  assert.equal(await countJobs(user), 0, "nothing is requested again");
});

test("a batch gets the memory that its tasks need, and the same command doesn't pay again", async (t) => {
  const { user, folder } = await startCliMarket(t);
  const [program, table, out] = [join(folder, "large.js"), join(folder, "sizes.csv"), join(folder, "results")];
  writeFileSync(program, "print(new Uint8Array(quorate.args[0] * 1e6).length)");
  writeFileSync(table, "megabytes\n1\n250\n");

  const map = ["job", "map", program, "--each", table, "--arg", "{megabytes}", "--out", out, ...JOB_FLAGS, "--yes"];
  for (const _ of ["first", "again"]) {
    const { done, failed, jobs } = await ok(map, user);
    assert.deepEqual([done, failed, await countJobs(user)], [2, 0, jobs]);
    assert.equal(JSON.parse(readFileSync(join(out, "map.json"), "utf8")).limits.memoryBytes, 2 ** 29);
  }
});

test("no command saves a paid job's output over its input, and the result stays available", async (t) => {
  const { user, folder } = await startCliMarket(t);
  const [program, input] = [join(folder, "write.js"), join(folder, "results.csv")];
  writeFileSync(program, 'quorate.files.write("results.csv", "new")');
  writeFileSync(input, "side\n1\n");
  const refusal = { code: "FILE_EXISTS", exit: 2 };
  const flags = ["--out", folder, ...JOB_FLAGS, "--no-preview", "--yes"];

  await fails(["job", "map", program, "--each", input, ...flags], refusal, user);
  const series = ["--every", "month", "--budget", "20", "--publish", folder, ...JOB_FLAGS, "--yes"];
  writeFileSync(join(folder, "index.html"), "");
  await fails(["job", "repeat", program, "--data", join(folder, "index.html"), ...series], refusal, user);
  assert.equal(await countJobs(user), 0);

  await fails(["job", "run", program, "--data", input, "--overwrite", ...flags], refusal, user);
  const [{ jobId }] = (await ok(["job", "list"], user)).jobs as [{ jobId: string }];
  await fails(["job", "result", jobId, "--out", folder, "--overwrite"], refusal, user);
  await fails(["job", "certify", jobId, "--out", program], refusal, user);
  await ok(["job", "result", jobId, "--out", join(folder, "other")], user);
  assert.equal(readFileSync(join(folder, "other/results.csv"), "utf8"), "new");
  assert.equal(readFileSync(input, "utf8"), "side\n1\n");
});

test("job map drops results that a later check refutes, also while their second panel can't be paid for", async (t) => {
  const lie = utf8('export default () => "LIE"');
  const { user, folder } = await startCliMarket(t, {
    accounts: [2, 3, 4, 5, 6, 7],
    funds: 4n * PRICE,
    misbehave: ({ pkg }) => ({ runs: { ...pkg, files: new Map([[pkg.manifest.program, lie]]) } }),
  });
  const [script, table, out] = [join(folder, "main.js"), join(folder, "sides.csv"), join(folder, "out")];
  writeFileSync(script, "export default ({ args }) => args[0];\n");
  writeFileSync(table, "side\n2\n3\n");
  const map = ["job", "map", script, "--each", table, "--out", out, ...JOB_FLAGS, "--second-panel", "--yes"];
  const readResults = (): string => readFileSync(join(out, "results.csv"), "utf8");

  await ok([...map, "--check", "0"], user);
  assert.match(readResults(), /LIE/);
  const { message } = await fails(
    [...map, "--check", "100", "--wait", "5s"],
    { code: "MAP_UNFINISHED", exit: 3 },
    user,
  );
  assert.match(message, /^0 of 2 tasks gave a result/);
  assert.doesNotMatch(readResults(), /LIE/);
});
