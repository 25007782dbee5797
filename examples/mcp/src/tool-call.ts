import { setTimeout as sleep } from "node:timers/promises";
import type { CallToolResult } from "@modelcontextprotocol/server";
import { isQuorateError, RetryableError } from "quorate/sdk";

const RUNNING = { status: "running", next: "Repeat this call with the same arguments. It won't pay again." };

/** An outcome that nobody picks up is dropped, since a price or an error goes stale. The SDK keeps paid results. */
const KEEP_MS = 300_000;

/** Wraps a tool's work, so that a call returns within `waitMs`. The work goes on, and the same call picks it up. */
export function toToolCall<Input>(
  waitMs: number,
  work: (input: Input) => Promise<object>,
): (input: Input) => Promise<CallToolResult> {
  const pending = new Map<string, Promise<CallToolResult>>();

  function start(key: string, input: Input): Promise<CallToolResult> {
    const outcome = work(input).then((output) => toResult({ status: "done", ...output }), toFailure);
    pending.set(key, outcome);

    const forget = (): boolean => pending.get(key) === outcome && pending.delete(key);
    void outcome.then(() => setTimeout(forget, KEEP_MS).unref());
    return outcome;
  }

  return async (input) => {
    const key = JSON.stringify(input);
    const outcome = pending.get(key) ?? start(key, input);

    const result = await Promise.race([outcome, sleep(waitMs, undefined, { ref: false })]);
    if (result === undefined) return toResult(RUNNING);

    pending.delete(key);
    return result;
  };
}

function toResult(structuredContent: Record<string, unknown>): CallToolResult {
  return { structuredContent, content: [{ type: "text", text: JSON.stringify(structuredContent) }] };
}

function toFailure(error: unknown): CallToolResult {
  console.error(error);

  // Other errors can quote an RPC endpoint's URL, with its API key.
  const { code, message } = isQuorateError(error) ? error : { code: "UNEXPECTED", message: "See the server's log." };
  return {
    ...toResult({ status: "failed", code, message, retryable: error instanceof RetryableError }),
    isError: true,
  };
}
