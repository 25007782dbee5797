import assert from "node:assert/strict";
import { type TestContext, test } from "node:test";
import { setImmediate } from "node:timers/promises";
import { QueryClient, QueryObserver } from "@tanstack/react-query";
import { readEachBlock } from "./each-block.ts";
import type { HubState } from "./hub.ts";

/** Two components that show one query, of a node that answers when it's told to. */
function watch(t: TestContext) {
  const listeners = new Set<() => void>();
  let number = 1;
  const hub = {
    state: () => ({ head: { number } }) as HubState,
    subscribe: (listener: () => void) => {
      listeners.add(listener);
      return () => void listeners.delete(listener);
    },
  };
  const client = new QueryClient();
  const reads: { readonly block: number; answer(value: bigint): void }[] = [];
  const queryFn = () => new Promise<bigint>((answer) => reads.push({ block: number, answer }));
  const observer = new QueryObserver(client, { queryKey: ["balance"], queryFn, gcTime: 0 });
  t.after(observer.subscribe(() => {}));
  const ends = [1, 2].map(() => readEachBlock(hub, client, ["balance"]));
  return {
    blocks: () => reads.map(({ block }) => block),
    shown: () => observer.getCurrentResult().data,
    end: () => ends.map((end) => end()),
    async tick(block = number) {
      number = block;
      for (const listener of listeners) listener();
      await setImmediate();
    },
    async answer(value: bigint) {
      reads.at(-1)?.answer(value);
      await setImmediate();
    },
  };
}

test("refetches a query once per block, and stops when nothing shows it", async (t) => {
  const page = watch(t);
  await page.answer(5n);
  await page.tick();
  await page.tick(2);
  assert.equal(page.shown(), 5n);
  await page.answer(6n);
  await page.tick();
  assert.equal(page.shown(), 6n);
  page.end();
  await page.tick(3);
  assert.deepEqual(page.blocks(), [1, 2]);
});

test("lets a slow read finish, then refetches for the blocks it missed", async (t) => {
  const page = watch(t);
  await page.tick(2);
  await page.tick(3);
  await page.answer(5n);
  assert.equal(page.shown(), 5n);
  await page.tick();
  assert.deepEqual(page.blocks(), [1, 3]);
});
