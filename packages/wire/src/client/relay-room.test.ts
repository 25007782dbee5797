import assert from "node:assert/strict";
import { test } from "node:test";
import { judgeRelayRoom } from "./relay-room.ts";
import type { RelayState } from "./types.ts";

const relay = (host: string, usage?: Record<string, number>): RelayState => ({
  url: `https://${host}`,
  info: { name: "relay", version: "1", markets: [], limits: {}, usage },
});

test("warns of a quota from 80%, and fails only if no relay that answers has room", () => {
  const full = relay("a.test", { "limits.messages": 1 });
  const refusal = "limits.messages is 100% used at the relay a.test, whose operator can raise it";

  assert.deepEqual(judgeRelayRoom([relay("b.test", { disk: 0.8, "limits.messages": 0.79 })]).warnings, [
    "disk is 80% used at the relay b.test, whose operator can make room",
  ]);
  assert.deepEqual(judgeRelayRoom([full, relay("old.test")]), {
    ok: true,
    detail: "2 of 2 relays answer",
    warnings: [refusal],
  });
  assert.deepEqual(judgeRelayRoom([full, { url: "https://silent.test" }]), {
    ok: false,
    detail: `new work is refused: ${refusal}`,
    warnings: [],
  });
});
