import assert from "node:assert/strict";
import { test } from "node:test";
import type { BlockSource } from "@quorate/chain/internal";
import { cacheHead } from "./cache-head.ts";

class CountingSource {
  readonly name = "node";
  #asked = 0;
  isDown = false;
  async latest() {
    if (this.isDown) throw new Error("down");
    this.#asked += 1;
    return { number: this.#asked };
  }
  answered() {
    return this.#asked;
  }
}

test("jobs that are followed together share requests for the latest block", async (t) => {
  let now = 1;
  t.mock.method(performance, "now", () => now);
  const source = new CountingSource();
  const shared = cacheHead(source as unknown as BlockSource, 250);
  for (; now <= 250; now += 10) assert.equal((await shared.latest()).number, 1);
  assert.deepEqual([shared.name, shared.answered?.(), shared.finalized], ["node", 1, undefined]);

  source.isDown = true;
  await assert.rejects(shared.latest(), /down/, "an old answer doesn't hide an outage");
  source.isDown = false;
  assert.equal((await shared.latest()).number, 2, "and a failure isn't kept");
});
