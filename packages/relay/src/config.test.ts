import assert from "node:assert/strict";
import { test } from "node:test";
import { assertParser, testAddress, testDomain } from "@quorate/testkit";
import { parseRelayConfig } from "./config.ts";

test("parses settings unchanged, or rejects them with an error code", () => {
  const least = { dataDir: "data", markets: [testDomain] };
  const more = { ...least, port: 0, trustProxy: 1, trustedSenders: [testAddress(2)], limits: { messages: 5 } };
  assertParser({ samples: [least, more], parse: parseRelayConfig, codes: ["RELAY_CONFIG_INVALID"], seed: 1 });
});

test("applies a stated limit to trusted senders too, unless they have their own", () => {
  const least = { dataDir: "data", markets: [testDomain] };
  const stated = { limits: { messagesPerSender: 2_000, messages: 5 }, trustedLimits: { messages: 7 } };
  const config = parseRelayConfig({ ...least, ...stated });

  assert.deepEqual(config.trustedLimits, {
    ...parseRelayConfig(least).trustedLimits,
    messagesPerSender: 2_000,
    messages: 7,
  });
  assert.deepEqual(parseRelayConfig(config), config, "the CLI and the relay both parse them");
});
