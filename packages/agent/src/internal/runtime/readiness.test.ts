import assert from "node:assert/strict";
import { test } from "node:test";
import { testAddress } from "@quorate/testkit";
import type { RelayClient, RelayState } from "@quorate/wire/internal";
import { addRelayRoom, type Readiness } from "./readiness.ts";

test("an agent lacks relays only if all that answer are full for its account", async () => {
  const account = testAddress(2);
  const silent: RelayState = { url: "https://silent.test" };
  const buildRelay = (ratio: number): RelayState => ({
    url: `https://relay.test/${ratio}`,
    info: { name: "relay", version: "1", markets: [], limits: {}, usage: { "limits.messagesPerSender": ratio } },
  });
  const findLack = async (states: RelayState[], lacks?: Readiness["lacks"]): Promise<Readiness["lacks"]> => {
    const status: RelayClient["status"] = async (options) => (options?.sender === account ? states : []);
    return (await addRelayRoom({ lacks, minCommitWindow: 0 }, { status }, account)).lacks;
  };

  assert.equal(await findLack([buildRelay(1), silent]), "relays");
  assert.equal(await findLack([buildRelay(1), buildRelay(0.9)]), undefined);
  assert.equal(await findLack([silent]), undefined);
  assert.equal(await findLack([buildRelay(1)], "gas"), "gas");
});
