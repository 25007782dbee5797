// `released-c8374195.v8.br` has the IndexedDB databases that this release's app left in Chromium after a paid draw.
import "fake-indexeddb/auto";
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { deserialize } from "node:v8";
import { brotliDecompressSync } from "node:zlib";
import { parseTrustPolicy } from "@quorate/sdk";
import { listRuns } from "@quorate/sdk/jobs";
import { openDB } from "idb";
import type { Hex } from "viem";
import { privateKeyToAddress } from "viem/accounts";
import { damagedRecords, readRecords } from "../../../packages/web/app/data/backup.ts";
import { followerStore, logsAbove } from "../../../packages/web/app/data/follower-store.ts";
import { readSetting } from "../../../packages/web/app/data/settings.ts";
import { jobStore, runStore } from "../../../packages/web/app/data/stores.ts";

type Dump = { name: string; version: number; stores: Record<string, [key: IDBValidKey, value: unknown][]> };

const NETWORK = "31337-0x5fbdb2315678afecb367f032d93f642f64180aa3-0x7a2088a1bfc9d81c55368ae168c2c02570cb814f";
const JOB_ID = "0x6c9cf910b001114386eed95af03ac5b1d45f82215e52c34d7f80f93491032fa8";

async function restore({ name, version, stores }: Dump): Promise<void> {
  const database = await openDB(name, version, {
    upgrade(created) {
      for (const store of Object.keys(stores)) created.createObjectStore(store);
    },
  });

  for (const [store, entries] of Object.entries(stores))
    for (const [key, value] of entries) await database.put(store, value, key);
  database.close();
}

test("a browser keeps the job, run, wallet, trust list and index that c8374195 stored", async () => {
  const bytes = brotliDecompressSync(readFileSync(new URL("released-c8374195.v8.br", import.meta.url)));
  for (const dump of deserialize(bytes)) await restore(dump);

  const [job] = await jobStore.list();
  const [run] = await listRuns(runStore);
  assert.deepEqual([job?.jobId, run?.attempts[0]?.jobId], [JOB_ID, JOB_ID]);
  assert.deepEqual(Object.values(damagedRecords(await readRecords())).flat(), []);

  assert.equal(privateKeyToAddress((await readSetting<Hex>("burner")) ?? "0x"), job?.request.requester);
  assert.equal(parseTrustPolicy(await readSetting(`trust/${NETWORK}`)).allow.length, 5);

  assert.equal((await logsAbove(NETWORK, -1)).length, 29);
  assert.equal((await followerStore(NETWORK).load())?.tail.length, 136);
});
