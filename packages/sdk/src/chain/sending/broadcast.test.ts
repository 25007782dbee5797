import assert from "node:assert/strict";
import { test } from "node:test";
import { testAddress, testHash } from "@quorate/testkit";
import { createPublicClient, custom, RpcRequestError } from "viem";
import { broadcastInTurn } from "./broadcast.ts";

const BUSY = "in-flight transaction limit reached for delegated accounts";

/** Sends to an endpoint that accepts after these refusals. */
function send(refusals: string[]): Promise<void> {
  const request = async ({ method }: { method: string }): Promise<unknown> => {
    if (method !== "eth_sendRawTransaction") return null;

    const message = refusals.shift();
    if (message === undefined) return testHash(1);
    throw new RpcRequestError({ body: {}, url: "", error: { code: -32_000, message } });
  };
  const node = createPublicClient({ transport: custom({ request }), pollingInterval: 1 });
  return broadcastInTurn({ public: node, chainId: 1, market: testAddress(1) }, "0x02", testHash(1));
}

test("a delegated account's transaction waits for its turn, but not forever or after other refusals", async () => {
  const refusals = [BUSY, "gapped-nonce tx from delegated accounts"];
  await send(refusals);
  assert.deepEqual(refusals, []);

  await assert.rejects(send(Array(60).fill(BUSY)), { code: "TRANSACTION_REJECTED" });
  await assert.rejects(send(["invalid sender"]), { code: "TRANSACTION_REJECTED" });
});
