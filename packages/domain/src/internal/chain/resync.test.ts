import assert from "node:assert/strict";
import { test } from "node:test";
import { type BlockHeader, type BlockSource, type ChainProfile, chainOf } from "@quorate/chain/internal";
import { QuestionStatus, untilAborted } from "@quorate/core/internal";
import { recordingLogger, testDomain, testHash, until } from "@quorate/testkit";
import { stubProver } from "../../testing/stub-prover.ts";
import { startS, World } from "../../testing/world.ts";
import { createDomain } from "../domain.ts";
import { type ChainReader, createChainReader } from "./chain-reader.ts";

const MONTH_OF_BLOCKS = 1_296_000;

/** Runs the data provider a month later, through an endpoint that has no logs, until it has caught up. */
async function comeBack(world: World, changes: Partial<ChainReader> = {}) {
  const { identity, state, clock } = world;
  const header = (number: number): BlockHeader => ({
    number,
    hash: testHash(number + 1),
    parentHash: testHash(number),
    timestamp: startS + 2 * number,
    logsBloom: `0x${"00".repeat(256)}`,
    verified: true,
  });
  const source: BlockSource = {
    name: "pruned",
    chainId: async () => identity.chainId,
    latest: async () => header(MONTH_OF_BLOCKS),
    header: async (number) => header(Number(number)),
    headers: async (from, to) => Array.from({ length: to - from + 1 }, (_, index) => header(from + index)),
    logs: async () => [],
    logsRange: async (from) => (from > MONTH_OF_BLOCKS - 100 ? [] : assert.fail("old logs were read")),
  };

  const logger = recordingLogger();
  const domain = createDomain({
    identity,
    state,
    clock,
    signer: world.account,
    prover: stubProver,
    logger,
    sources: [source],
    // The first final block then comes before the checked one.
    config: { ...world.config(), chain: { ...(chainOf("optimism") as ChainProfile), depth: 60 } },
    reader: { ...world.market.reader(new Map()), ...changes },
    outbox: { ...world.outbox, run: untilAborted, pending: () => [] } as never,
  });
  const stop = new AbortController();
  const running = domain.run(stop.signal);
  await until(() => domain.status().caughtUp).finally(() => stop.abort());
  await running;
  await domain.step(AbortSignal.timeout(10_000));

  return { ...domain.status(), logged: logger.entries };
}

test("tells a lapsed quote from one that was asked in the gap, and refunds the overdue question", async () => {
  using world = await World.start();
  await world.quote();
  const { quote } = await world.quote();
  world.market.ask(quote);

  const { questions, logged } = await comeBack(world);
  world.outbox.deliver(world.market);

  assert.deepEqual([questions.lapsed, questions.expiring], [1, 1]);
  assert.equal(world.market.statusOf(quote)?.status, "expired");
  assert.ok(!logged.some(({ event }) => event === "bonds_of_unknown_questions"));
});

for (const status of ["answered", "expired"] as const) {
  test(`ends a question that was ${status} in the gap`, async () => {
    using world = await World.start();
    const { quote } = await world.quote();
    world.ask(quote);
    Object.assign(world.market.statusOf(quote) ?? assert.fail(), { status });

    assert.equal((await comeBack(world)).questions[status], 1);
  });
}

test("reports bonds that none of its questions explains", async () => {
  using world = await World.start();
  const { logged } = await comeBack(world, { locked: async () => 5_000n });

  assert.equal(logged.find(({ event }) => event === "bonds_of_unknown_questions")?.fields.amount, 5_000n);
});

for (const [what, change, isCurrent] of [
  ["is still current", {}, true],
  ["was revoked", { revoked: true }, false],
  ["was replaced", { supersededAt: startS + 500 }, false],
] as const) {
  test(`learns that its root ${what}`, async () => {
    using world = await World.start();
    const root = world.domain.status().datasets[0]?.root ?? assert.fail();
    const publishedAt = world.state.db.prepare("SELECT published_at FROM publication").get()?.published_at as number;
    const { datasets } = await comeBack(world, {
      root: async () => ({ publishedAt, supersededAt: 0, revoked: false, ...change }),
    });

    assert.equal(datasets[0]?.root, isCurrent ? root : undefined);
  });
}

test("learns that the root it had sent was published in the gap", async () => {
  using world = await World.start();
  const root = world.domain.status().datasets[0]?.root ?? assert.fail();
  world.state.db.exec("UPDATE publication SET published_at = NULL");
  const { datasets } = await comeBack(world, {
    root: async () => ({ publishedAt: startS + 9, supersededAt: 0, revoked: false }),
  });

  assert.equal(datasets[0]?.root, root);
});

test("takes a question's state only from a majority of the answers, and from enough of them", async () => {
  const { None, Pending } = QuestionStatus;
  const read = (statuses: readonly (number | "down")[]) => {
    const clients = statuses.map((status) => ({
      readContract: async () => (status === "down" ? assert.fail() : [status, 0]),
    }));
    const question = createChainReader(clients as never, testDomain).question(
      { provider: testDomain.market, query: 1n },
      1,
    );
    return question.then(
      ({ status }) => status,
      ({ code }) => code,
    );
  };

  assert.deepEqual(await Promise.all([read([None, Pending, Pending]), read(["down", Pending])]), [Pending, Pending]);
  assert.deepEqual(await Promise.all([read([None, Pending]), read([None, "down", "down"])]), [
    "NODES_DISAGREE",
    "NODES_DISAGREE",
  ]);
});
