import assert from "node:assert/strict";
import { test } from "node:test";
import type { Intent, Outbox, OutboxItem, OutboxStatus } from "@quorate/service";
import { recordingLogger, testAddress, testDomain } from "@quorate/testkit";
import { buildPolicy, fakeReader } from "../../testing/ports.ts";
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
  assert.equal(logger.entries.filter(({ level }) => level === "error").length, 1);
  for (const key of sent.keys()) sent.set(key, "reverted");
  assert.equal(await look(4), 2);
  assert.equal(await look(1), 3);
  isReturnable = false;
  assert.equal(await look(50), 3);
});
