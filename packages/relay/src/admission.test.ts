import assert from "node:assert/strict";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { type Block, blocksOf, type QuorateError, silentLogger } from "@quorate/core";
import { testDomain, testHash } from "@quorate/testkit";
import { admit, type Candidate } from "./admission.ts";
import { openBlocks } from "./blocks.ts";
import type { Quotas } from "./capacity.ts";
import { parseRelayConfig } from "./config.ts";
import { openStorage } from "./storage.ts";
import { Ledger } from "./store/quotas.ts";

function buildQuotas(settings: object = {}, getDiskRoom: Quotas["getDiskRoom"] = () => 1): Quotas {
  return { ...parseRelayConfig({ dataDir: "data", markets: [testDomain], ...settings }), getDiskRoom };
}

/** Returns "ok", or the code of the refusal. A sender is trusted if it's called "member". */
function post(quotas: Quotas, kind: Candidate["kind"], sender: string, ledger: Ledger = new Ledger([])): string {
  const standing = { isTrusted: sender === "member", isInProfile: true, isRequester: false };
  try {
    admit({ topic: testHash(1), kind, sender, source: sender, bytes: 600 }, standing, ledger, quotas);
    return "ok";
  } catch (error) {
    return (error as QuorateError).code;
  }
}

test("a disk that fills up refuses new work, then strangers' votes and results, but not trusted ones", async (t) => {
  const folder = mkdtempSync(join(tmpdir(), "quorate-admission-"));
  const storage = await openStorage(folder, silentLogger);
  t.after(async () => {
    await storage.close();
    rmSync(folder, { recursive: true });
  });

  for (const [roomOfOthers, ofStranger] of [
    [1, "ok"],
    [0, "RELAY_FULL"],
  ] as const) {
    const quotas = buildQuotas({}, (priority) => (priority === "other" ? roomOfOthers : 0));
    const upload = (isTrusted: boolean, isResult: boolean): Promise<string> => {
      const { cid, bytes } = blocksOf(Uint8Array.of(roomOfOthers, Number(isTrusted), Number(isResult)))[0] as Block;
      return openBlocks(storage, quotas)
        .put(cid, bytes, { source: "a", isTrusted, isResult }, 1)
        .then(
          () => "ok",
          ({ code }: QuorateError) => code,
        );
    };

    assert.deepEqual([post(quotas, "offer", "member"), await upload(true, false)], ["RELAY_FULL", "RELAY_FULL"]);
    assert.deepEqual([post(quotas, "opening", "stranger"), await upload(false, true)], [ofStranger, ofStranger]);
    assert.deepEqual([post(quotas, "opening", "member"), await upload(true, true)], ["ok", "ok"]);
  }
});

test("a trusted sender can post two votes in a full topic, but no request", () => {
  const quotas = buildQuotas({ limits: { othersPerTopic: 2, requests: 2, sourceShare: 100 } });
  const ledger = new Ledger([]);
  for (const kind of ["set-commitment", "request"] as const)
    for (const sender of ["a", "b", "c"]) assert.equal(post(quotas, kind, sender, ledger), "ok");

  const votes = [1, 2, 3].map(() => post(quotas, "set-commitment", "member", ledger));
  assert.deepEqual(votes, ["ok", "ok", "TOPIC_FULL"]);
  assert.equal(post(quotas, "request", "member", ledger), "TOPIC_FULL");
});
