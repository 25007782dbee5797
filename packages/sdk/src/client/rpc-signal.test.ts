import assert from "node:assert/strict";
import { test } from "node:test";
import { rpcTransport } from "@quorate/chain";
import { startDeadServers } from "@quorate/testkit";
import { createPublicClient } from "viem";
import { read } from "../chain/reading/read.ts";
import { getRpcSignal, withRpcSignal } from "./rpc-signal.ts";

test("an abort ends a call's wait for a hung endpoint, but not its later requests", { timeout: 14_000 }, async (t) => {
  using dead = await startDeadServers();
  const transport = rpcTransport([dead.urls["never answers"] as string], { getSignal: getRpcSignal });
  const client = createPublicClient({ transport });
  const call = withRpcSignal(() =>
    read(client.getChainId()).finally(() => assert.equal(getRpcSignal()?.aborted, false)),
  );
  t.mock.timers.enable({ apis: ["setInterval"] });

  const stop = new AbortController();
  const calling = call({} as never, { signal: stop.signal } as never);
  stop.abort(new Error("enough"));
  t.mock.timers.tick(1_000);

  await assert.rejects(calling, /enough/);
});
