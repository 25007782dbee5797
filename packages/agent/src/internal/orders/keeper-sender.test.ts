import assert from "node:assert/strict";
import { test } from "node:test";
import { setImmediate } from "node:timers/promises";
import { jobOrdersAbi } from "@quorate/abi";
import type { Intent } from "@quorate/service/internal";
import { testAddress, testDomain, testHash } from "@quorate/testkit";
import { encodeErrorResult } from "viem";
import { SENDER } from "../../testing/keeper.ts";
import { buildPolicy, fakeReader } from "../../testing/ports.ts";
import { seated } from "../../testing/test-agent.ts";
import { World } from "../../testing/world.ts";
import { replay } from "../journal/reduce.ts";
import { type AgentState, emptyState } from "../journal/state.ts";
import { type SenderPorts, sendThroughOutbox } from "./keeper-sender.ts";

type Situation = {
  readonly balance?: bigint;
  readonly dataFee?: bigint;
  /** The gas of the keeper's pending calls. */
  readonly pending?: readonly number[];
  readonly state?: AgentState;
  readonly validUntil?: number;
  readonly ending?: object;
  readonly admit?: () => void;
};

/** One job's vote needs 600,000 wei, and the keeper's call 300,000. */
async function send({
  balance = 10n ** 9n,
  pending = [],
  state = emptyState,
  ...situation
}: Situation): Promise<Intent> {
  const queued: Intent[] = [];
  const ports = {
    provider: new World().settings.provider,
    domain: testDomain,
    policy: buildPolicy({ gas: { perJob: 600_000 }, maxLiveOffers: 2 }),
    getState: () => state,
    client: { public: { estimateGas: async () => 100_000n } },
    reader: fakeReader({
      gasBalance: async (account) => (account === SENDER ? balance : 0n),
      dataFeePerGas: async () => situation.dataFee ?? 0n,
    }),
    outbox: {
      address: SENDER,
      pending: () => [{ key: "vote" }, ...pending.map((gas) => ({ key: "order:other", context: { gas } }))],
      enqueue: (intent: Intent) => queued.push(intent),
      wait: async () => situation.ending ?? { status: "mined", item: { minedHash: "0x01" } },
    },
  } as unknown as SenderPorts;
  const call = { step: "open", to: testAddress(5), data: "0x", value: 0n, validUntil: situation.validUntil } as const;
  const stop = new AbortController();
  void setImmediate().then(() => stop.abort());

  assert.deepEqual(await sendThroughOutbox(ports, testHash(1), call, stop.signal, situation.admit), { hash: "0x01" });
  return queued[0] ?? assert.fail();
}

test("leaves the gas for the votes of open jobs and offers, and for its own pending calls", async () => {
  const { state: opened } = seated(new World({ callbackGas: 63_000 }));
  const offered = replay([1n, 2n, 3n].map((nonce) => new World({ nonce }).offerFixed()));

  for (const [needed, situation] of [
    [900_000n, {}],
    [1_800_000n, { dataFee: 1n }],
    [900_090n, { pending: [10, 20] }],
    [1_564_000n, { state: opened }],
    [2_100_000n, { state: offered }],
  ] as const) {
    await send({ ...situation, balance: needed });
    await assert.rejects(send({ ...situation, balance: needed - 1n }), { code: "INSUFFICIENT_GAS_FUNDS" });
  }
});

test("leaves room in the outbox for votes, and counts only a call that is sent", async (t) => {
  const admit = t.mock.fn();

  await assert.rejects(send({ admit, pending: [0, 0, 0, 0] }), { name: "AbortError" });
  await assert.rejects(send({ admit, balance: 0n }), { code: "INSUFFICIENT_GAS_FUNDS" });
  await send({ admit, pending: [0, 0, 0] });

  assert.equal(admit.mock.callCount(), 1);
});

test("cancels a call at its deadline, or after ten minutes", async () => {
  const state = { ...emptyState, horizons: { head: { number: 1, timestamp: 1_000 } } };

  assert.equal((await send({ state, validUntil: 1_599 })).validUntil, 1_599);
  assert.equal((await send({ state })).validUntil, 1_600);
  assert.equal((await send({})).validUntil, 600);
});

test("tells a revert from a call that may be repeated, and from one whose outcome is unknown", async () => {
  const data = encodeErrorResult({ abi: jobOrdersAbi, errorName: "NothingToRecover", args: [testHash(1)] });
  const reason = { message: "It expired." };

  for (const [ending, expected] of [
    [{ status: "reverted", reason: { data } }, { code: "ORDER_MOVED_ON" }],
    [{ status: "reverted" }, { code: "TRANSACTION_REVERTED" }],
    [
      { status: "abandoned", reason },
      { code: "TRANSACTION_REJECTED", message: /had no effect. It expired.$/ },
    ],
    [{ status: "abandoned", reason: { ...reason, code: "OUTCOME_UNKNOWN" } }, { code: "TRANSACTION_UNKNOWN" }],
  ] as const)
    await assert.rejects(send({ ending }), expected);
});
