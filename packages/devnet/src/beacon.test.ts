import assert from "node:assert/strict";
import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { test } from "node:test";
import { testBeacon } from "@quorate/sdk/internal/draws";
import { serveTestBeacon } from "./beacon.ts";

test("a round is published once the real clock or the chain's clock reaches it", async (t) => {
  const now = Math.floor(Date.now() / 1_000);
  let chainTime = now - 3_600;
  const listener = serveTestBeacon(
    async () => chainTime,
    (_, response) => response.writeHead(404).end(),
  );
  const server = createServer(listener).listen(0, "127.0.0.1");
  await once(server, "listening");
  t.after(() => void server.close().closeAllConnections());
  const { port } = server.address() as AddressInfo;
  // Round n of the test beacon is published at Unix time n.
  const getStatus = async (round: number): Promise<number> =>
    (await fetch(`http://127.0.0.1:${port}/${testBeacon.hash}/public/${round}`)).status;

  assert.equal(await getStatus(now), 200, "the chain has stalled");
  assert.equal(await getStatus(now + 3_600), 425);
  chainTime = now + 3_600;
  assert.equal(await getStatus(now + 3_600), 200, "the chain is ahead");
  assert.equal(await getStatus(now + 3_601), 425);
});
