// Scenarios with custom code.
import assert from "node:assert/strict";
import { hexToString } from "viem";
import type { Market } from "./market.ts";
import { runCleanly, runJson } from "./member.ts";

/** Numbers that formatting would change. */
const PRINTED = "rate,-5%\n3.1,-5%\n2.25,+7%";

export async function runAnnouncedJob(
  market: Pick<Market<"job">, "requesters" | "providers" | "addStranger">,
): Promise<void> {
  const requester = market.requesters.job;
  requester.write("rates.js", 'print(quorate.files.text("rates.csv"));');
  const { rules } = await runJson(requester, "job rules rates.js --data rates.csv");

  requester.write("rates.csv", PRINTED);
  const { stdout, stderr } = await runCleanly(requester, "job run rates.js --data rates.csv --yes --json");
  const { jobId, bytes, from, recomputed, verified } = JSON.parse(stdout);
  assert.deepEqual([hexToString(bytes).trim(), recomputed, verified], [PRINTED, false, true]);
  assert.ok(market.providers.some(({ address }) => address.toLowerCase() === from.toLowerCase()));
  assert.equal(stderr.match(/settled: accepted/g)?.length, 1);
  assert.match(stderr, /about \d+ s per transaction/);

  await runCleanly(requester, `job certify ${jobId} --show everything --out rates.json`);
  const check = `check rates.json ${await market.addStranger()}`;
  const shown = (await requester.runAmber(check)).stdout;
  assert.match(shown, /^The result:\n> rate,-5%\n> 3\.1,-5%\n> 2\.25,\+7%$/m);

  const [, engine] = /^Engine: (quickjs@\S+)$/m.exec(shown) ?? assert.fail(shown);
  const providers = market.providers.map(({ address }) => address).join(" ");
  const { verdict, caveats } = await runJson(
    requester,
    `${check} --rules ${rules} --requester ${requester.address} --engine ${engine} --provider ${providers}`,
  );
  assert.deepEqual([verdict, caveats], ["accepted", []]);
}

export async function runBatch(
  { requesters: { batch: requester } }: Pick<Market<"batch">, "requesters">,
  flags = "--yes",
): Promise<void> {
  requester.write("pick.js", 'print(["3.1", "3.10", "-5%", "16"][process.argv.at(-1)]);');
  requester.write("numbers.csv", "n\n0\n1\n2\n3\n");

  await runCleanly(requester, `job map pick.js --each numbers.csv --arg {n} --per-job 2 --out picks ${flags}`);

  const rows = requester.read("picks/results.csv").trim().split("\r\n");
  assert.deepEqual(rows, ["n,result", "0,3.1", "1,3.10", "2,-5%", "3,16"]);
}
