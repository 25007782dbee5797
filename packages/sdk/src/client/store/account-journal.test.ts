import assert from "node:assert/strict";
import { existsSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type TestContext, test } from "node:test";
import { fileSendingStore } from "@quorate/core/node";
import type { SendingStore } from "../../chain/clients/sending-store.ts";
import { fileRunStore } from "../../store/file-run-store.ts";
import { openSendingStore } from "./account-journal.ts";
import { toSendingStore } from "./sending-store.ts";

const owner = { chainId: 1, account: `0x${"a".repeat(40)}` } as const;
const KEY = `1-${owner.account}`;

const entry = (nonce: number, signedAt = 1) => ({ nonce, versions: ["0x01"], signedAt });
const readEntries = async (store: SendingStore): Promise<unknown> => JSON.parse((await store.read(KEY)) ?? "[]");

function createFolder(t: TestContext): string {
  const folder = mkdtempSync(join(tmpdir(), "quorate-journal-"));
  t.after(() => rmSync(folder, { recursive: true, force: true }));
  return folder;
}

/** Stores that only use an account folder. */
function openReleased(home: string) {
  const folder = join(home, "sdk", `1-0x${"b".repeat(40)}`, owner.account);
  const sdk = toSendingStore(fileRunStore({ directory: join(folder, "sending") }));
  return { folder, sdk, cli: fileSendingStore(join(home, "sending")) };
}

test("honors what a release left in either place, and doesn't bring back a removed entry", async (t) => {
  const home = createFolder(t);
  const { sdk, cli } = openReleased(home);
  await cli.write(KEY, JSON.stringify([entry(4, 9), entry(5)]));
  await sdk.write(KEY, JSON.stringify([entry(3), entry(4)]));
  await sdk.write("draw-1", "note");

  const store = openSendingStore(home, owner);
  assert.deepEqual(await readEntries(store), [entry(3), entry(4, 9), entry(5)]);
  assert.equal(await store.read("draw-1"), "note");

  await store.write(KEY, JSON.stringify([entry(5)]));
  assert.deepEqual(await readEntries(store), [entry(5)]);
});

test("excludes both locks of a release, also if `directory` names the default place", async (t) => {
  const home = createFolder(t);
  const { folder, sdk, cli } = openReleased(home);

  await openSendingStore(home, owner, folder).alone(KEY, async () => {
    for (const other of [sdk, cli]) {
      const entering = other.alone(KEY, async () => {}, AbortSignal.timeout(50));
      await assert.rejects(entering, { name: "TimeoutError" });
    }
  });
});

test("containers share a journal through `directory`, with or without a state folder", async (t) => {
  const directory = createFolder(t);
  const missing = join(createFolder(t), "home");
  const first = openSendingStore(createFolder(t), owner, directory);
  const second = openSendingStore(missing, owner, directory);

  await first.alone(KEY, () => first.write(KEY, JSON.stringify([entry(3)])));
  assert.deepEqual(await second.alone(KEY, () => readEntries(second)), [entry(3)]);
  assert.equal(existsSync(missing), false);
});
