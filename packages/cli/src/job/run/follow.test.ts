import assert from "node:assert/strict";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { Outcome } from "@quorate/core/internal";
import type { Requester } from "@quorate/sdk/steps";
import { assertCode, testAddress, testHash } from "@quorate/testkit";
import type { Context } from "../../framework/context.ts";
import { watch } from "./follow.ts";
import { describeStatus } from "./progress.ts";

test("distinguishes jobs that were never sent, sent but not mined, and unknown", async (t) => {
  t.mock.timers.enable({ apis: ["setTimeout"] });
  const home = mkdtempSync(join(tmpdir(), "quorate-follow-"));
  t.after(() => rmSync(home, { recursive: true }));
  mkdirSync(join(home, "jobs"));
  const [fresh, sent, unknown] = [testHash(1), testHash(2), testHash(3)];
  for (const jobId of [fresh, sent]) {
    const times = { createdAt: 1, createdAtBlock: 1, publishedAt: 2, expiry: 3 };
    const open = { requester: testAddress(1), token: testAddress(2), isSent: jobId === sent, ...times };
    const box = { cipher: "aes-256-gcm", nonce: "AAAA", tag: "AAAA", ciphertext: "AAAA" };
    writeFileSync(join(home, "jobs", `${jobId}.json`), JSON.stringify({ version: 2, kdf: "key", open, ...box }));
  }
  let looks = 0;
  const readContract = async () => {
    looks += 1;
    return { phase: 0 };
  };
  const context = {
    home,
    next: (words: string) => `quorate ${words} --home there`,
    signal: new AbortController().signal,
    network: () => ({ network: { chainId: 31_337 } }),
    reader: async () => ({ market: testAddress(3), public: { readContract } }),
  } as unknown as Context;
  const requester = {
    async *watchJob() {
      yield { statusName: "none", panel: [] };
    },
  } as unknown as Requester;
  const getMessage = async (jobId: typeof fresh, code: string): Promise<string> => {
    looks = 0;
    let isOver = false;
    const watching = watch(context, requester, jobId).finally(() => {
      isOver = true;
    });
    watching.catch(() => {});
    while (!isOver) {
      t.mock.timers.tick(1_000);
      await new Promise((resolve) => setImmediate(resolve));
    }
    return (await assertCode(watching, code)).message;
  };
  assert.match(await getMessage(fresh, "JOB_NOT_OPEN"), /was requested, but hasn.t started/);
  assert.equal(looks, 1);
  assert.match(
    await getMessage(sent, "JOB_NOT_OPEN"),
    /sent a payment for it\. Continue with quorate job open 0x\w{8} --home there\. You/,
  );
  assert.ok(looks > 1, "the node may be some blocks behind");
  await getMessage(unknown, "JOB_UNKNOWN");
});

test("never describes a paid failure as accepted", () => {
  const ends = Object.values(Outcome).map((outcome) =>
    describeStatus({ statusName: "accepted", tally: [{ outcome } as never] }),
  );
  assert.deepEqual(ends, ["accepted", "the program failed", "the providers couldn't run the program"]);
});
