// An RPC URL may hold an API key. viem quotes the URL in its errors, and some endpoints repeat it in theirs.

import { listCauses } from "../rpc-errors.ts";
import { getHost } from "../sources/limits.ts";

/** Long words, except plain ones such as "execution", by which errors are recognized. */
const POSSIBLE_KEY = /(?<![\w-])(?![a-z]{8,15}(?![\w-]))[\w-]{8,}/g;

/** Replaces a URL with its host in an error and its causes, and removes its possible keys. Returns the same error. */
export function redactError(error: unknown, url: string): unknown {
  const host = getHost(url);
  const redact = (text: unknown): unknown =>
    typeof text === "string"
      ? text
          .replaceAll(url, host)
          .replace(POSSIBLE_KEY, (word) => (url.includes(word) && !host.includes(word) ? "…" : word))
      : text;

  for (const cause of listCauses(error)) {
    for (const field of Object.getOwnPropertyNames(cause)) {
      const value = cause[field];
      // Unlike an assignment, this doesn't throw at a read-only field.
      Reflect.set(cause, field, Array.isArray(value) ? value.map(redact) : redact(value));
    }
  }
  return error;
}
