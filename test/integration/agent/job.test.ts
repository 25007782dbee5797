import assert from "node:assert/strict";
import { after, before, describe, it } from "node:test";
import { createChainReader } from "@quorate/agent/internal";
import { Flag, JobStatus, Outcome, utf8, Verdict } from "@quorate/core/internal";
import { recordingLogger, until } from "@quorate/testkit";
import type { EnvelopeKind } from "@quorate/wire/internal";
import { startLocalAgent } from "./in-process.ts";
import { longWindows, patiently, TestMarket } from "./market.ts";

describe("agents on a chain", { concurrency: true }, () => {
  let market: TestMarket;
  before(async () => {
    market = await TestMarket.start();
  });
  after(() => market[Symbol.asyncDispose]());

  it("finish a job in two transactions after open: everyone is paid and delivers one result", async () => {
    const providers = await Promise.all([0, 1, 2].map((index) => market.provider({ hotKey: index === 0 })));
    const logger = recordingLogger();
    await using stack = new AsyncDisposableStack();
    const agents = providers.map((provider, index) =>
      stack.use(
        startLocalAgent(market, provider, {
          policy: { carrying: patiently },
          ...(index === 0 ? { logger } : {}),
        }),
      ),
    );
    const job = await market.request(longWindows);
    await market.open(job, providers);
    const { settled, committed, openings } = await market.settled(job.jobId);
    assert.equal(settled.status, JobStatus.Accepted);
    assert.equal(settled.outcome, Outcome.Ok);
    const reader = createChainReader([market.anvil.public], market.domain);
    assert.equal(await reader.wasOpened(job.jobId), true, "a provider that starts now offers nothing for it");
    assert.deepEqual(
      settled.results.map(({ verdict }) => verdict),
      [Verdict.Aligned, Verdict.Aligned, Verdict.Aligned],
    );
    assert.deepEqual(
      settled.results.map(({ paid }) => paid),
      [900_000n, 900_000n, 900_000n],
    );
    assert.equal(committed.length, 3);
    assert.equal(openings.length, 3);
    const logs = await market.anvil.public.getLogs({ address: market.domain.market, fromBlock: 0n });
    const senders = new Set(
      logs.filter(({ topics }) => topics[1] === job.jobId).map(({ transactionHash }) => transactionHash),
    );
    assert.equal(senders.size, 3, "open, one transaction with all commitments, one with all openings");
    for (const { account } of providers) {
      const bytes = await until(() => market.delivered(job, account.address), { timeoutMs: 30_000 });
      assert.deepEqual(Buffer.from(bytes).toString(), Buffer.from(utf8("42\n")).toString());
      // The agent whose turn it was to submit the reveals settled the job and earned the fee, unless it used a separate
      // key.
      const fee = settled.carrier === account.address ? job.request.carrierFee : 0n;
      assert.deepEqual(await market.balance(account.address), { free: 100_900_000n + fee, locked: 0n });
    }
    const told = agents[0]?.agent.explain(job.jobId);
    assert.match(told?.summary ?? "", /accepted.*paid 900000/);
    const withoutJob = logger.entries.filter(
      ({ event, fields }) =>
        /fact|vote|message|transaction/.test(event) && fields.jobId === undefined && !event.includes("."),
    );
    assert.deepEqual(withoutJob, [], "every line about a job names it");
  });

  it("use set votes where allowed: open, the shadow's commitment, and one transaction for the rest", async () => {
    const providers = await Promise.all([0, 1, 2, 3].map((index) => market.provider({ hotKey: index < 2 })));
    await using stack = new AsyncDisposableStack();
    const agents = providers.map((provider) =>
      stack.use(startLocalAgent(market, provider, { policy: { carrying: patiently } })),
    );
    const job = await market.request({ ...longWindows, shadows: 1, flags: Flag.SetVotes });
    await market.open(job, providers);
    const { settled, commitments } = await market.settled(job.jobId);
    assert.deepEqual(
      settled.results.map(({ verdict, paid }) => [verdict, paid]),
      providers.map(() => [Verdict.Aligned, 900_000n]),
    );
    assert.deepEqual(
      commitments.map(({ place }) => place),
      [3, 0, 1, 2, 3],
    );
    assert.deepEqual(await market.transactions(job.jobId), [
      ["JobOpened"],
      ["CommitmentPlaced"],
      ["CommitmentSetPlaced", ...providers.map(() => "CommitmentOpened"), "JobSettled"],
    ]);
    for (const { account } of providers) {
      const bytes = await until(() => market.delivered(job, account.address), { timeoutMs: 30_000 });
      assert.deepEqual(Buffer.from(bytes).toString(), "42\n");
    }
    const told = agents[0]?.agent.explain(job.jobId);
    assert.ok(told?.lines.some(({ text }) => /Signs one set of answers with places 0, 1, 2, 3/.test(text)));
  });

  it("fall back to on-chain commitments when a member withholds its set signature, and everyone is paid", async () => {
    // This test moves the clock, so it needs its own chain.
    await using market = await TestMarket.start();
    const providers = await Promise.all([0, 1, 2].map(() => market.provider()));
    await using stack = new AsyncDisposableStack();
    for (const [index, provider] of providers.entries())
      stack.use(
        startLocalAgent(market, provider, {
          policy: { carrying: { mode: "rotate", patienceSeconds: 4 } },
          lacks: index === 2 ? ["set-signature"] : [],
        }),
      );
    const half = 300;
    const job = await market.request({ commitWindow: 2 * half, flags: Flag.SetVotes });
    await market.open(job, providers);
    const countOf = async (wanted: EnvelopeKind): Promise<number> =>
      (await market.relays.list(job.jobId)).filter(({ kind }) => kind === wanted).length;
    await until(async () => (await countOf("set-signature")) >= 2, { timeoutMs: 120_000, what: "two signatures" });
    assert.deepEqual([await countOf("commitment"), await countOf("opening")], [0, 0]);
    // Skips to just before the middle of the window: an agent that gave up on the set too early would show it now.
    const skipped = ((await market.facts(job.jobId))?.openedAt ?? 0) + half - 5 - (await market.now());
    await market.anvil.rpc("evm_increaseTime", skipped);
    const { settled, bySet, openedAt, lastCommitAt } = await market.settled(job.jobId);
    assert.equal(bySet, false);
    assert.ok(lastCommitAt >= openedAt + half, "the set has the first half of the window for itself");
    assert.deepEqual(
      settled.results.map(({ verdict, paid }) => [verdict, paid]),
      providers.map(() => [Verdict.Aligned, 900_000n]),
    );
    for (const { kind, createdAt } of await market.relays.list(job.jobId)) {
      const chainTime = createdAt + skipped;
      if (kind === "opening") assert.ok(chainTime >= lastCommitAt, "nobody shows an opening to one that did not sign");
      // Chain and relay may differ by a second.
      if (kind === "commitment") assert.ok(chainTime >= openedAt + half - 1, "nor a commitment that can be carried");
    }
  });

  it("keep their bond and are paid when one loses its state after sharing its commitment for a set", async () => {
    // This test moves the clock, so it needs its own chain.
    await using market = await TestMarket.start();
    const [victim, ...peers] = await Promise.all([market.provider(), market.provider(), market.provider()]);
    const policy = { carrying: { mode: "rotate", patienceSeconds: 4 } };
    const wait = { timeoutMs: 120_000, everyMs: 500 };
    await using stack = new AsyncDisposableStack();
    for (const peer of peers) stack.use(startLocalAgent(market, peer, { policy }));

    const job = await market.request({ commitWindow: 1_200, revealWindow: 600, flags: Flag.SetVotes });
    {
      await using _original = startLocalAgent(market, victim, { policy, lacks: ["set-signature", "opening"] });
      await market.open(job, [victim, ...peers]);
      await until(async () => (await market.relays.list(job.jobId)).some(({ kind }) => kind === "set-signature"), wait);
    }
    const { agent } = stack.use(startLocalAgent(market, victim, { policy }));
    await until(() => agent.explain(job.jobId), wait);

    // The peers give up on the set at half time. A report would be due at three quarters.
    const openedAt = (await market.facts(job.jobId))?.openedAt ?? 0;
    await market.anvil.rpc("evm_increaseTime", openedAt + 750 - (await market.now()));
    await until(async () => (await market.facts(job.jobId))?.committed.length === 2, wait);
    await market.anvil.rpc("evm_increaseTime", openedAt + 895 - (await market.now()));

    const { settled } = await market.settled(job.jobId, wait.timeoutMs);
    assert.deepEqual(
      settled.results.map(({ verdict }) => verdict),
      [Verdict.Aligned, Verdict.Aligned, Verdict.Aligned],
    );
  });
});
