import { test } from "node:test";
import { assertParser, testAddress, testDomain } from "@quorate/testkit";
import { parseRelayConfig } from "./config.ts";

test("parses settings unchanged, or rejects them with an error code", () => {
  const least = { dataDir: "data", markets: [testDomain] };
  const more = { ...least, port: 0, trustProxy: 1, trustedSenders: [testAddress(2)], limits: { messages: 5 } };
  assertParser({ samples: [least, more], parse: parseRelayConfig, codes: ["RELAY_CONFIG_INVALID"], seed: 1 });
});
