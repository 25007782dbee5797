import assert from "node:assert/strict";
import { it } from "node:test";
import { FatalError, pause, RetryableError } from "@quorate/core/internal";
import { keepTrying } from "./keep-trying.ts";

const lost = new RetryableError("NODE_UNREACHABLE", "No answer.");

it("retries after a lost connection, and clears the problem once it recovers", async () => {
  const told: unknown[] = [];
  let starts = 0;
  const follow = async (): Promise<void> => {
    if (++starts < 3) throw lost;
    await pause(20);
    told.push("end");
  };
  await keepTrying(follow, (error) => told.push(error), new AbortController().signal, 1);
  assert.deepEqual(told, [lost, lost, undefined, "end", undefined]);
});

it("gives up when trying again can't help, or when the page is left", async () => {
  const fatal = new FatalError("JOB_UNKNOWN", "No such job.");
  const told: unknown[] = [];
  const page = new AbortController();
  const tell = (error: unknown): void => void told.push(error);
  await keepTrying(() => Promise.reject(fatal), tell, page.signal, 1);
  setTimeout(() => page.abort(), 5);
  await keepTrying(() => Promise.reject(lost), tell, page.signal, 60_000);
  assert.deepEqual(told, [fatal, lost]);
});
