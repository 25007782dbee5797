import assert from "node:assert/strict";
import { describe, it } from "node:test";
import { type Agent, getAgentStorage, runAgent, runTasks } from "@quorate/agent/internal";
import { moveToPostgres, runWorker } from "@quorate/cluster/internal";
import { silentLogger as logger, ReportCode, requirementsOf, Verdict } from "@quorate/core/internal";
import { keyAccountFrom } from "@quorate/service/internal";
import { buildPackage, until } from "@quorate/testkit";
import { generatePrivateKey, privateKeyToAccount } from "viem/accounts";
import { startLocalAgent, testSandbox } from "../agent/in-process.ts";
import { engine, TestMarket } from "../agent/market.ts";
import { newDatabase, newFolder } from "./servers.ts";

describe("a provider with workers and a standby", { timeout: 600_000 }, () => {
  it("offers once a worker is there, and is paid though its leader ends and a run fails", async () => {
    await using stack = new AsyncDisposableStack();
    const market = stack.use(await TestMarket.start());
    const run = (service: (signal: AbortSignal) => Promise<void>): (() => Promise<void>) => {
      const ending = new AbortController();
      const running = service(ending.signal);
      const stop = (): Promise<void> => {
        ending.abort();
        return running;
      };
      stack.defer(stop);
      return stop;
    };
    const key = generatePrivateKey();
    const account = privateKeyToAccount(key);
    await market.fund(account.address);
    await market.deposit(account, 100_000_000n);
    const peers = [await market.provider(), await market.provider()];
    const policy = { carrying: { mode: "rotate", patienceSeconds: 2 }, retentionSeconds: 900 };
    for (const peer of peers) stack.use(startLocalAgent(market, peer, { policy }));
    const [url, first] = [await newDatabase(), newFolder()];
    await moveToPostgres(getAgentStorage(first), { url: await newDatabase(), name: "provider" });
    const second = newFolder(first);
    const ready = Promise.withResolvers<Agent>();
    const config = { ...market.agentConfig(account.address, policy), workers: url };
    const ports = { account: keyAccountFrom(key), onReady: ready.resolve };
    const stopFirst = run((signal) => runAgent({ ...config, dataDir: first }, signal, ports));
    const leader = await ready.promise;
    run((signal) => runAgent({ ...config, dataDir: second }, signal, ports));

    const pkg = buildPackage({
      engine,
      limits: { fuel: 10 ** 9, memoryBytes: 2 ** 25, outputBytes: 1_024, wallTimeMs: 60_000 },
    });
    const job = await market.request({ commitWindow: 600, revealWindow: 600 }, {}, pkg);
    const { reasons } = await leader.wouldTake(job.request, requirementsOf(pkg.manifest), AbortSignal.timeout(60_000));
    assert.deepEqual(
      reasons.map(({ code }) => code),
      ["WORKERS_BUSY"],
    );

    let runs = 0;
    const troubled: typeof testSandbox.run = async (...given) => {
      const turn = ++runs;
      if (turn === 1) await stopFirst();
      const result = await testSandbox.run(...given);
      return turn === 2 ? { ...result, kind: "report", code: ReportCode.HostFailure, detail: "out of memory" } : result;
    };
    run(async (signal) => {
      const machine = {
        cacheDir: newFolder(),
        isolation: "process",
        memoryBytes: 2 ** 28,
        logger,
        onBroken: assert.fail,
      } as const;
      const tasks = await runTasks({ ...machine, sandbox: { ...testSandbox, run: troubled } }, signal);
      await runWorker({ url, tasks, slots: 1, logger, leaseMs: 60_000 }, signal);
    });
    await market.open(job, [{ account, agent: account }, ...peers]);
    assert.equal((await market.settled(job.jobId)).settled.results[0]?.verdict, Verdict.Aligned);
    assert.ok(runs >= 3);
    const result = await until(() => market.delivered(job, account.address), { timeoutMs: 60_000, everyMs: 200 });
    assert.equal(Buffer.from(result).toString(), "42\n");
  });
});
