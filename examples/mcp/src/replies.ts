import { isUtf8 } from "node:buffer";
import type { CallToolResult } from "@modelcontextprotocol/server";
import { isQuorateError, RetryableError, readProgramResult } from "quorate/sdk";
import { NEXT_STEPS, reword } from "./wording.ts";

/** How much of a result, with all its files, goes into the agent's context. */
const MAX_RESULT_BYTES = 20_000;
const MAX_FILES = 50;
const MAX_MESSAGE_LENGTH = 8_000;

export function toResult(structuredContent: Record<string, unknown>): CallToolResult {
  return { structuredContent, content: [{ type: "text", text: JSON.stringify(structuredContent) }] };
}

export function toFailure(error: unknown): CallToolResult {
  console.error(error);

  // Other errors can quote an RPC endpoint's URL, with its API key.
  const { code, message } = isQuorateError(error) ? error : { code: "UNEXPECTED", message: "See the server's log." };
  const retryable = error instanceof RetryableError;
  return {
    ...toResult({ status: "failed", code, message: showMessage(message), retryable, next: NEXT_STEPS[code] }),
    isError: true,
  };
}

/** An error or warning, in the tools' terms. A long one keeps both ends, since a traceback's cause comes last. */
export function showMessage(original: string): string {
  const message = reword(original);
  const excess = message.length - MAX_MESSAGE_LENGTH;
  if (excess <= 0) return message;

  const half = MAX_MESSAGE_LENGTH / 2;
  // The round trip replaces half a surrogate pair.
  return Buffer.from(`${message.slice(0, half)}\n[${excess} characters cut]\n${message.slice(-half)}`).toString();
}

/** What a program printed, and the files that it wrote. */
export function showResult(bytes: Uint8Array): object {
  const { output, files } = readProgramResult(bytes);
  let room = MAX_RESULT_BYTES;
  const show = (content: Uint8Array): object => {
    const shown = showContent(content, room);
    room = Math.max(0, room - content.length);
    return shown;
  };

  return {
    ...show(output),
    files: [...files].slice(0, MAX_FILES).map(([name, content]) => ({ name, ...show(content) })),
    ...(files.size > MAX_FILES && { filesCut: `Only ${MAX_FILES} of ${files.size} files are listed.` }),
  };
}

/** Text or base64. The notice stands apart from the content, so that a program can't imitate it. */
export function showContent(content: Uint8Array, maxBytes = MAX_RESULT_BYTES): object {
  const start = content.subarray(0, maxBytes);
  // Streaming leaves out a character that the cut has split.
  const shown = isUtf8(content)
    ? { text: new TextDecoder("utf-8", { ignoreBOM: true }).decode(start, { stream: true }) }
    : { base64: Buffer.from(start).toString("base64") };
  if (content.length <= maxBytes) return shown;

  return { cut: `Cut after ${maxBytes} of ${content.length} bytes. A paid job's certificate has it all.`, ...shown };
}
