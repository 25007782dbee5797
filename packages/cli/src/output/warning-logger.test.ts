import assert from "node:assert/strict";
import { test } from "node:test";
import { RetryableError } from "@quorate/core";
import { createWarningLogger } from "./warning-logger.ts";

test("warns only once about an unresponsive RPC endpoint", () => {
  const messages: string[] = [];
  const logger = createWarningLogger({ warn: (text) => messages.push(text) });
  const error = new RetryableError("SOURCE_UNAVAILABLE", "node:8545 did not answer latest block.");
  for (const failures of [1, 2, 3]) {
    logger.warn("source.unavailable", { error });
    logger.child({ jobId: "0x1" }).warn("follower.poll-failed", { failures, error });
  }
  logger.warn("help.failed", { code: "HELP", message: "The job couldn't be settled yet." });
  logger.warn("offers.too-many", { examined: 100 });
  logger.child({ relay: "https://relay.example" }).warn("relay_failed", { code: "RELAY_TIMEOUT" });
  assert.deepEqual(messages, [
    "Too few RPC endpoints answer. Trying again. To see which: quorate network check",
    "The job couldn't be settled yet.",
    "offers.too-many",
    "The relay https://relay.example doesn't answer. Trying again.",
  ]);
});

test("names a relay that didn't take a message, and what to run", () => {
  const messages: string[] = [];
  createWarningLogger({ warn: (text) => messages.push(text) }).warn("relay_write_failed", {
    relay: "https://a.example",
  });
  assert.match(messages.join(), /relay https:\/\/a\.example didn't take.*quorate network check/);
});

test("doesn't blame the RPC endpoint for evidence that Ctrl-C kept from being saved", () => {
  const messages: string[] = [];
  const stop = new AbortController();
  const logger = createWarningLogger({ warn: (text) => messages.push(text) }, stop.signal);

  logger.warn("evidence.not-saved", { message: "before" });
  stop.abort();
  logger.warn("evidence.not-saved", { message: "after" });
  assert.deepEqual(messages, ["before"]);
});
