import assert from "node:assert/strict";
import { test } from "node:test";
import { assertCode, testAddress } from "@quorate/testkit";
import { memoryRunStore } from "../store/run-store.ts";
import { skipWaits } from "../testing/skip-waits.ts";
import type { JobClient } from "./client.ts";
import { getBatchKey, getRunKey } from "./engine/identity.ts";
import type { Reservation } from "./engine/state.ts";
import {
  cancelReservation,
  eraseReservation,
  hasUnseenCancellation,
  readReservation,
  waitForCalls,
  withReservation,
} from "./reservation.ts";

const account = { client: { chainId: 1, market: testAddress(1) }, contract: { address: testAddress(2) } } as JobClient;
const KEY = getRunKey(account, "May");

/** `elsewhere` is the same store, as another process has it. */
function setUp() {
  const runStore = memoryRunStore();
  const reserve = <T>(use: (reservation: Reservation) => Promise<T>, id = "May", kind: "job" | "batch" = "job") =>
    withReservation({ ...account, runStore }, { kind, id, signal: undefined }, (held) =>
      use(held.reservation as Reservation),
    );
  return { runStore, elsewhere: { ...runStore }, reserve };
}

test("a call without an id reserves nothing", async () => {
  const target = { kind: "job", id: undefined, signal: undefined } as const;
  assert.equal(await withReservation(account, target, async ({ reservation }) => reservation), undefined);
});

test("a job and a batch with one id have different keys", async () => {
  const { reserve } = setUp();
  const getKey = async ({ key }: Reservation) => key;
  assert.deepEqual(
    [await reserve(getKey), await reserve(getKey, "May", "batch")],
    [KEY, getBatchKey(account, { id: "May" })],
  );
});

test("an id is unpaid while its call runs, also for other processes, and free after a failure", async () => {
  const { runStore, elsewhere, reserve } = setUp();
  const call = reserve(async () => {
    assert.deepEqual(
      [await readReservation(elsewhere, KEY), await hasUnseenCancellation(elsewhere, KEY)],
      ["unpaid", false],
    );
    throw new RangeError();
  });

  assert.deepEqual(await Promise.all([readReservation(runStore, KEY), readReservation(runStore, "job-1")]), [
    "unpaid",
    undefined,
  ]);
  await assert.rejects(call, RangeError);
  assert.deepEqual([await readReservation(runStore, KEY), await runStore.keys("")], [undefined, []]);
  assert.ok(await runStore.lock(KEY));
});

test("a record that a crash left behind reserves nothing", async () => {
  const { runStore, reserve } = setUp();
  runStore.delete = () => Promise.reject(new Error("The disk is gone."));
  await reserve(async () => {});

  assert.equal(await readReservation(runStore, KEY), undefined);
  assert.ok(await runStore.lock(KEY));
});

test("a call is canceled before it has reached its store, and no other is", async () => {
  const [own, other] = [setUp(), setUp()];
  const { get } = own.runStore;
  own.runStore.get = (key) => new Promise(setImmediate).then(() => get(key));

  const check = ({ requireActive }: Reservation) => requireActive();
  const [canceled, ...others] = [own.reserve(check), own.reserve(check, "June"), other.reserve(check)];
  await cancelReservation(own.runStore, KEY);

  await Promise.all([assertCode(canceled, "JOB_CANCELED"), ...others]);
});

test("each cancellation from another process stops the call that has begun, and not the next", async () => {
  const { runStore, elsewhere, reserve } = setUp();

  for (const _ of [1, 2]) {
    await reserve(async ({ requireActive }) => {
      await requireActive();
      assert.equal(await readReservation(elsewhere, KEY), "unpaid");

      await cancelReservation(elsewhere, KEY);
      await assertCode(requireActive(), "JOB_CANCELED");
      assert.deepEqual(
        [await readReservation(elsewhere, KEY), await hasUnseenCancellation(elsewhere, KEY)],
        ["canceled", true],
      );
    });
  }
  assert.deepEqual(
    [await readReservation(runStore, KEY), await hasUnseenCancellation(runStore, KEY)],
    ["canceled", false],
  );

  await eraseReservation(runStore, KEY);
  assert.deepEqual(await runStore.keys(""), []);
});

test("calls with one id take turns, and can be waited for", async (t) => {
  skipWaits(t);
  const { runStore, reserve } = setUp();
  const steps: string[] = [];
  const work = async (): Promise<void> => {
    steps.push("start");
    await new Promise((resolve) => setTimeout(resolve, 2_000));
    steps.push("end");
  };

  const calls = [reserve(work), reserve(work)];
  await waitForCalls(runStore, KEY, t.signal);
  assert.deepEqual(steps, ["start", "end", "start", "end"]);
  await Promise.all(calls);
});
