// A released version's state folder must open completely, and gets encrypted along the way.
import assert from "node:assert/strict";
import { chmodSync, cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type TestContext, test } from "node:test";
import { fileURLToPath } from "node:url";
import { loadKeystore } from "@quorate/service/internal";
import { assertCode, testAddress, testHash } from "@quorate/testkit";
import { keyFile } from "./account/key-files.ts";
import type { Context } from "./framework/context.ts";
import { jobStore } from "./job/store/job-stores.ts";
import { readSavedJobs } from "./job/store/saved-jobs.ts";
import { createOutput } from "./output/output.ts";
import { run } from "./program.ts";

const released = fileURLToPath(new URL("./fixtures/released", import.meta.url));
const passphrase = "correct horse";

function stateFolder(t: TestContext): string {
  const home = mkdtempSync(join(tmpdir(), "quorate-released-"));
  t.after(() => rmSync(home, { recursive: true, force: true }));
  cpSync(released, home, { recursive: true });
  // Files in a checkout are world-readable.
  chmodSync(keyFile(home, "user"), 0o600);
  return home;
}

async function list(home: string): Promise<unknown> {
  let out = "";
  const stdout = { write: (text: string | Uint8Array) => (out += String(text)) };
  const output = () => createOutput({ json: true, stdout, stderr: { write: () => true } });
  assert.equal(await run(["--home", home, "--json", "job", "list"], output), 0, out);
  return JSON.parse(out);
}

test("lists an earlier version's jobs without a passphrase, before and after they're encrypted", async (t) => {
  const home = stateFolder(t);
  const file = join(home, "jobs", `${testHash(1)}.json`);
  const before = await list(home);
  assert.deepEqual(before, {
    jobs: [
      {
        jobId: testHash(1),
        label: "Prices of a week",
        createdAt: "2026-12-18T06:13:35.986Z",
        stage: "opened",
        token: "0x00000000000000000000000000000000000070Ce",
      },
    ],
    damaged: [],
  });
  const opened: string[] = [];
  const context: Pick<Context, "home" | "storageKey"> = {
    home,
    storageKey: async (name = "") => {
      opened.push(name);
      return loadKeystore(keyFile(home, name), passphrase);
    },
  };
  const store = jobStore(context);
  const record = await store.get(testHash(1));
  assert.ok(record !== undefined && readFileSync(file, "utf8").includes(record.packageKey));
  assert.deepEqual(opened, [], "a plain file needs no key");

  await store.seal(record.request.requester, record.request.expiry + 86_401);
  const text = readFileSync(file, "utf8");
  assert.ok(!text.includes(record.packageKey.slice(2)) && !text.includes(record.encryptionPrivateKey.slice(2)));
  assert.deepEqual(await list(home), before);
  assert.deepEqual(await jobStore(context).get(testHash(1)), record);
  assert.deepEqual(new Set(opened), new Set(["user"]));
});

test("lists a job whose key is missing, and says which key opens it", async (t) => {
  const home = stateFolder(t);
  const file = join(home, "jobs", `${testHash(1)}.json`);
  const store = jobStore({ home, storageKey: async (name = "") => loadKeystore(keyFile(home, name), passphrase) });
  await store.put({ ...(await store.get(testHash(1))) } as never);
  const sealed = JSON.parse(readFileSync(file, "utf8"));
  writeFileSync(file, JSON.stringify({ ...sealed, open: { ...sealed.open, requester: testAddress(9) } }));
  assert.equal((await readSavedJobs(home)).jobs.length, 1);
  await assertCode(store.get(testHash(1)), "JOB_KEY_MISSING");
});
