import assert from "node:assert/strict";
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { type TestContext, test } from "node:test";
import type { Store } from "@quorate/core/internal";
import { assertCode, testAddress, testHash } from "@quorate/testkit";
import { createWalletClient, custom } from "viem";
import { privateKeyToAccount, toAccount } from "viem/accounts";
import { fileRunStore } from "../../store/file-run-store.ts";
import { toJobStores } from "./account-store.ts";
import { type FolderAccess, openFolderStore } from "./folder-store.ts";
import { locateAccountFolder } from "./locate-folder.ts";
import { markMoved } from "./moved-marker.ts";
import { openStore } from "./open-store.ts";

const local = privateKeyToAccount(`0x${"11".repeat(32)}`);
const transport = custom({ request: async () => assert.fail("nothing is requested") });
const [ID, OTHER_ID] = [testHash(1), testHash(2)];
const SECRET = '{"secret":"hunter2"}';

async function setUp(t: TestContext) {
  const home = mkdtempSync(join(tmpdir(), "quorate-store-"));
  t.after(() => rmSync(home, { recursive: true }));

  const signTypedData = t.mock.fn(local.signTypedData);
  const accounts = { private: local, remote: toAccount({ ...local, signTypedData }) };
  const toClient = (wallet: keyof typeof accounts) => ({
    public: undefined as never,
    wallet: createWalletClient({ account: accounts[wallet], transport }),
    chainId: 1,
    market: testAddress(0x3a),
  });

  const warn = t.mock.fn((_: string) => {});
  const folder = await locateAccountFolder(join(home, "sdk"), toClient("private"), {
    account: local.address,
    fromBlock: 0,
  });
  const toPath = (section: string, id = ID): string => join(folder.path, section, `${id}.json`);
  return {
    folder,
    warn,
    signTypedData,
    home,
    open: async (wallet: keyof typeof accounts, passphrase?: string, store?: Store) =>
      (await openStore(toClient(wallet), { home, passphrase, store, fromBlock: 0, warn })).store,
    openAsCommand: (protection: FolderAccess["protection"]) => {
      const getKey = async () => new Uint8Array(32);
      return openFolderStore(folder, { protection, signature: getKey, storageKey: getKey, isCommandLine: true });
    },
    read: (section: string) => readFileSync(toPath(section), "utf8"),
    writePlain(section: string, id = ID): void {
      mkdirSync(dirname(toPath(section)), { recursive: true });
      writeFileSync(toPath(section, id), SECRET);
    },
  };
}

test("a wallet that isn't private needs a passphrase, and never signs for the command line's records", async (t) => {
  const { open, openAsCommand, signTypedData } = await setUp(t);
  await openAsCommand("signature").queries.put(ID, SECRET);

  await assertCode(open("remote"), "STORE_NEEDS_PASSPHRASE");
  await assertCode((await open("remote", "horse")).queries.get(ID), "KEY_STORE_LOCKED");
  assert.equal(signTypedData.mock.callCount(), 0);
});

test("it does sign for a folder that a connection encrypted under its signature, with a warning", async (t) => {
  const { open, warn } = await setUp(t);
  await (await open("private")).queries.put(ID, SECRET);

  assert.equal(await (await open("remote")).queries.get(ID), SECRET);
  assert.match(warn.mock.calls[0]?.arguments[0] ?? "", /others may see/);
});

test("a plain folder opens without a passphrase, but takes no new keys until one encrypts it", async (t) => {
  const { open, read, writePlain } = await setUp(t);
  writePlain("queries");
  writePlain("checks/reported");

  const plain = await open("remote");
  await plain.queries.put(ID, SECRET);
  await assertCode(plain.queries.put(OTHER_ID, SECRET), "STORE_NEEDS_PASSPHRASE");

  const store = await open("remote", "horse");
  for (const section of ["queries", "reported-checks"] as const) {
    assert.equal(await store[section].get(ID), SECRET);
    assert.doesNotMatch(read(section), /hunter2/);
  }
});

test("a plain record that turns up under a passphrase is refused, and not adopted", async (t) => {
  const { folder, open, writePlain } = await setUp(t);
  await (await open("remote", "horse")).queries.put(ID, SECRET);
  writePlain("queries", OTHER_ID);
  // As in a folder that 0.6.0 left.
  rmSync(folder.runs, { recursive: true });

  await assertCode((await open("remote", "horse")).queries.get(OTHER_ID), "KEY_STORE_DAMAGED");
});

test("a mistyped passphrase is refused before anything is stored under it", async (t) => {
  const { open } = await setUp(t);
  await (await open("remote", "horse")).checks.put(ID, SECRET);

  await assertCode(open("remote", "hrose"), "KEY_STORE_PASSPHRASE_WRONG");
  assert.equal(await (await open("remote", "horse")).checks.get(ID), SECRET);
});

test("a record keeps its secret, whoever updates it", async (t) => {
  const { open, openAsCommand } = await setUp(t);
  const [signing, withPassphrase] = [await open("private"), await open("private", "horse")];
  await signing.queries.put(ID, "first");
  await withPassphrase.queries.put(ID, SECRET);
  assert.equal(await signing.queries.get(ID), SECRET);

  await withPassphrase.checks.put(ID, SECRET);
  await openAsCommand("storageKey").checks.put(OTHER_ID, SECRET);
  for (const id of [ID, OTHER_ID]) {
    await assertCode(signing.checks.get(id), "KEY_STORE_LOCKED");
    await assertCode(signing.checks.put(id, "other"), "KEY_STORE_LOCKED");
  }
});

test("a list of jobs skips what the other front end has locked, and never its own", async (t) => {
  const { open, openAsCommand } = await setUp(t);
  const command = openAsCommand("storageKey");
  await command.jobs.put(ID, SECRET);
  assert.deepEqual(await toJobStores(await open("private")).keyStore.list(), []);

  await command.jobs.delete(ID);
  await (await open("private", "horse")).jobs.put(ID, SECRET);
  assert.deepEqual(await toJobStores(command, { isCommandLine: true }).keyStore.list(), []);
  await assertCode(toJobStores(await open("private")).keyStore.list(), "KEY_STORE_LOCKED");
});

test("an opened folder has the file at which 0.6.0 stops, and opens again", async (t) => {
  const { folder, open } = await setUp(t);
  await (await open("private")).queries.put(ID, SECRET);

  assert.equal(JSON.parse(readFileSync(join(folder.path, "moved.json"), "utf8")).version, 2);
  assert.equal(await (await open("private")).queries.get(ID), SECRET);
});

test("once a folder has moved into a store, the command line only goes on with its own records", async (t) => {
  const { folder, open, openAsCommand } = await setUp(t);
  const [connection, command] = [await open("private"), openAsCommand("storageKey")];
  await connection.queries.put(ID, SECRET);
  await markMoved(folder, { storeId: "other", isComplete: false });

  await command.queries.put(OTHER_ID, SECRET);
  await command.runs.put("run", "{}");
  assert.equal(await command.queries.get(OTHER_ID), SECRET);
  await assertCode(command.queries.get(ID), "FOLDER_MOVED");
  await assertCode(connection.runs.lock("run"), "FOLDER_MOVED");
  await assertCode(open("private"), "FOLDER_MOVED");
});

test("a shared store takes a connection's records from a folder, and leaves one that only has commands' alone", async (t) => {
  const { home, open, openAsCommand, warn } = await setUp(t);
  const values = new Map<string, string>();
  const store: Store = {
    get: async (key) => values.get(key),
    put: async (key, value) => void values.set(key, value),
    keys: async (prefix) => [...values.keys()].filter((key) => key.startsWith(prefix)),
    lock: async () => async () => {},
    delete: assert.fail,
  };

  const command = openAsCommand("storageKey");
  await command.jobs.put(ID, SECRET);
  await command.runs.put("job-a", JSON.stringify({ jobId: ID }));
  await fileRunStore({ directory: join(home, "sending") }).put(`1-${local.address.toLowerCase()}`, "[]");
  await open("private", undefined, store);
  await (await open("private")).jobs.put(OTHER_ID, SECRET);

  const moved = await open("private", undefined, store);
  assert.deepEqual([await moved.jobs.ids(), await moved.runs.keys("job-")], [[OTHER_ID], []]);
  assert.match(
    String(warn.mock.calls.map(({ arguments: [text] }) => text)),
    /^Moved .* Keep that folder: the command line/,
  );
});
