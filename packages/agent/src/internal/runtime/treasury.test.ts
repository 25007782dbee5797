import assert from "node:assert/strict";
import { test } from "node:test";
import { setImmediate } from "node:timers/promises";
import type { ChainProfile } from "@quorate/chain/internal";
import type { Address } from "@quorate/core/internal";
import { encodeClaimQuarantine, encodeWithdraw } from "@quorate/sdk/internal/actions";
import type { Intent, Outbox, OutboxItem, OutboxStatus } from "@quorate/service/internal";
import { recordingLogger, testAddress, testDomain } from "@quorate/testkit";
import { buildPolicy, fakeReader } from "../../testing/ports.ts";
import { World } from "../../testing/world.ts";
import { replay } from "../journal/reduce.ts";
import { emptyState } from "../journal/state.ts";
import { createTreasury } from "./treasury.ts";

test("retries a failed claim with backoff until the bond is returned", async () => {
  const sent = new Map<string, OutboxStatus>();
  const logger = recordingLogger();
  let isReturnable = true;
  const treasury = createTreasury({
    provider: testAddress(1),
    domain: testDomain,
    policy: buildPolicy(),
    signer: { address: testAddress(2) },
    reader: fakeReader({ probation: async () => 1, isReturnable: async () => isReturnable }),
    outbox: {
      status: (key: string) => (sent.has(key) ? ({ status: sent.get(key) } as OutboxItem) : undefined),
      submit: async ({ key }: Intent) => void sent.set(key, "queued"),
      pending: () => [],
    } as unknown as Outbox,
    logger,
    state: () => emptyState,
  });
  const look = async (times: number): Promise<number> => {
    for (let count = 0; count < times; count++) await treasury.poll();
    return sent.size;
  };
  assert.equal(await look(5), 1, "one at a time");
  for (const key of sent.keys()) sent.set(key, "abandoned");
  assert.equal(await look(2), 1);
  assert.equal(await look(1), 2);
  assert.deepEqual(
    logger.entries.filter(({ level }) => level === "error").map(({ fields }) => fields.attempt),
    [1],
  );
  for (const key of sent.keys()) sent.set(key, "reverted");
  assert.equal(await look(4), 2);
  assert.equal(await look(1), 3);
  isReturnable = false;
  assert.equal(await look(50), 3);
});

const [PROVIDER, RECIPIENT, TOKEN] = [testAddress(1), testAddress(3), testAddress(0x70ce).toLowerCase() as Address];
const { market } = testDomain;
const horizons = { head: { number: 7, timestamp: 1_000_000 } };

/** A treasury with the provider's own key. Its outbox holds `earlier` calls, by key. */
function setUp(
  changes: Partial<Parameters<typeof createTreasury>[0]>,
  earlier: Readonly<Record<string, OutboxStatus>> = {},
) {
  const submitted: Intent[] = [];
  const outbox = {
    status: (key: string) => earlier[key] && { status: earlier[key] },
    pending: () => Object.keys(earlier).map((key) => ({ key })),
    submit: async (intent: Intent) => void submitted.push(intent),
  } as unknown as Outbox;
  const treasury = createTreasury({
    ...{ provider: PROVIDER, signer: { address: PROVIDER }, domain: testDomain, policy: buildPolicy() },
    ...{ reader: fakeReader(), outbox, logger: recordingLogger(), state: () => ({ ...emptyState, horizons }) },
    ...changes,
  });
  return { treasury, poll: () => treasury.poll().then(() => submitted) };
}

test("claims each probation's bond that is returnable and unclaimed, if the policy says so", async () => {
  const asked: number[] = [];
  const isReturnable = async (_provider: Address, _token: Address, probation: number): Promise<boolean> => {
    asked.push(probation);
    return probation === 3;
  };
  const reader = fakeReader({ probation: async () => 4, isReturnable });

  const submitted = await setUp({ reader }, { [`treasury/claim/${TOKEN}/1`]: "mined" }).poll();

  const call = encodeClaimQuarantine({ market, provider: PROVIDER, token: TOKEN, number: 3 });
  assert.deepEqual([asked, submitted], [[2, 3, 4], [{ key: `treasury/claim/${TOKEN}/3`, ...call, simulate: true }]]);
  assert.deepEqual(await setUp({ reader, policy: buildPolicy({ treasury: { claimQuarantine: false } }) }).poll(), []);
});

test("withdraws only what is above the threshold and the bonds that live offers promise, once at a time", async () => {
  const policy = buildPolicy({ treasury: { sweep: [{ token: TOKEN, above: "100", to: RECIPIENT }] } });
  const offers = [{ bond: 30n }, { bond: 5n, token: testAddress(9) }].map((changes) => new World(changes).offerFixed());
  const sweep = (free: bigint, changes = {}, earlier = {}) => {
    const reader = fakeReader({
      free: async (token, account) => (token === TOKEN && account === PROVIDER ? free : 0n),
    });
    return setUp({ policy, reader, state: () => ({ ...replay(offers), horizons }), ...changes }, earlier).poll();
  };

  const call = encodeWithdraw({ market, token: TOKEN, to: RECIPIENT, amount: 1n });
  const expected = [{ key: `treasury/sweep/${TOKEN}/7`, ...call, simulate: true }];
  assert.deepEqual(await sweep(131n, {}, { vote: "queued" }), expected);
  assert.deepEqual(await sweep(130n), []);
  assert.deepEqual(await sweep(131n, {}, { [`treasury/sweep/${TOKEN}/6`]: "queued" }), []);
  assert.deepEqual(await sweep(131n, { signer: { address: testAddress(2) } }), [], "an agent's key can't withdraw");
});

test("polls once the chain is read: rarely where calls cost money, and often on probation on a local chain", async (t) => {
  t.mock.timers.enable({ apis: ["setTimeout"] });
  const countPolls = async (probations: number, changes = {}): Promise<number> => {
    const probation = t.mock.fn(async () => probations);
    const stop = new AbortController();
    const running = setUp({ reader: fakeReader({ probation }), ...changes }).treasury.run(stop.signal);

    for (let seconds = 0; seconds < 30; seconds++) await setImmediate().then(() => t.mock.timers.tick(1_000));
    stop.abort();
    await running;
    return probation.mock.callCount();
  };
  const remote = { chain: {} as ChainProfile, domain: { ...testDomain, chainId: 8_453 } };

  assert.deepEqual([await countPolls(0), await countPolls(1), await countPolls(1, remote)], [2, 15, 1]);
  assert.equal(await countPolls(0, { state: () => emptyState }), 0);
});
