import assert from "node:assert/strict";
import { DatabaseSync } from "node:sqlite";
import { test } from "node:test";
import { systemClock } from "@quorate/core/internal";
import { testAddress, testHash } from "@quorate/testkit";
import { readGasCosts } from "./outlook.ts";
import { createOutboxStore } from "./store.ts";

const DAY_MS = 86_400_000;

test("drops an old call's bytes, but keeps its cost, its key and its nonce", () => {
  const db = new DatabaseSync(":memory:");
  let now = DAY_MS + 5;
  const store = createOutboxStore(db, 1, testAddress(1), { ...systemClock, now: () => now });
  const intent = (key: number) => ({ key: String(key), to: testAddress(2), data: "0xabcd" }) as const;
  const send = (key: number, isMined: boolean): void => {
    const { id: itemId, nonce = 0 } = store.assignNonce(store.add(intent(key)).item.id, 0);
    const fees = { maxFee: 9n, priorityFee: 1n, signedAt: now };
    store.addTransaction({ hash: testHash(key), itemId, nonce, kind: "call", raw: "0x1234", ...fees });
    if (isMined) store.change(itemId, { status: "mined", minedHash: testHash(key), gasUsed: 1n, fee: 2n ** 63n });
  };

  for (const key of [1, 2, 3]) send(key, key !== 3);
  now += 30 * DAY_MS + 1;
  send(4, true);
  store.compact();
  store.compact();

  const signed = [0, 1, 2, 3].map((nonce) => store.byNonce(nonce)[0]?.raw);
  assert.deepEqual(signed, ["0x", "0x", "0x1234", "0x1234"]);
  assert.deepEqual(readGasCosts(db), [
    { at: DAY_MS, wei: 2n ** 64n },
    { at: now, wei: 2n ** 63n },
  ]);

  assert.partialDeepStrictEqual(store.add(intent(1)), { created: false, item: { status: "mined", data: "0x" } });
  assert.throws(() => store.add({ ...intent(1), data: "0x" }), { code: "OUTBOX_KEY_CONFLICT" });
});
