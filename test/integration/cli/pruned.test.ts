// What the job commands do once the endpoint has pruned a job's events.
import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { startLimitedNode } from "@quorate/testkit";
import { ok, runHere, startCommand } from "../../e2e/cli/quorate.ts";
import { joinMarket, PASSPHRASE, startCliMarket } from "./scripted-market.ts";

test("an abandoned job is watched and refunded from its saved panel", async (t) => {
  const { market, folder, user } = await startCliMarket(t, { misbehave: () => ({ abandons: true }) });
  const { chain, network } = market;
  const node = await startLimitedNode({}, (method, params) => chain.public.request({ method, params } as never));
  t.after(() => node.close());

  const home = join(folder, "pruned");
  const requester = { ...user, home };
  await joinMarket({ ...market, network: { ...network, rpc: [node.url] } }, home);

  const table = join(folder, "hours.csv");
  writeFileSync(table, "group,amount\nAda,7\n");
  const request = ["job", "request", "totals", "--data", table, "--price", "1", "--spares", "0"];
  const jobId = String((await ok(request, requester)).jobId);
  await ok(["job", "open", jobId, "--yes"], requester);

  await chain.test.mine({ blocks: 100, interval: 3_600 });
  node.change({ keepsLogs: 50 });

  const watching = startCommand(["job", "watch", jobId], requester);
  await watching.says(/settling/);
  assert.equal((await ok(["job", "settle", jobId], requester)).action, "settle");
  assert.match((await watching.ended()).stdout.toString(), /came back/);

  await chain.test.mine({ blocks: 100, interval: 3_600 });
  const { stdout, stderr } = await runHere(["job", "watch", jobId], home, PASSPHRASE);
  assert.match(stdout.toString(), /^Settled: inconclusive\.\nYour RPC endpoints have pruned/, stderr);
});
