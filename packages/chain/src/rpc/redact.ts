// An RPC URL may hold an API key. viem quotes the URL in its errors, and some endpoints repeat it in theirs.

import { listCauses, revertDataIn } from "../rpc-errors.ts";
import { getHost } from "../sources/limits.ts";

/** Errors are recognized by words such as "execution", so those stay even if the URL has them. */
const PLAIN_WORD = /^[a-z]{1,15}$/;

/** Replaces a URL with its host in an error and its causes, and removes its possible keys. Returns the same error. */
export function redactError(error: unknown, url: string): unknown {
  const host = getHost(url);
  const withoutCredentials = url.replace(/\/\/[^/]*@/, "//");
  const keys = (url.match(/[\w-]{8,}/g) ?? []).filter((word) => !PLAIN_WORD.test(word) && !host.includes(word));

  function redact(value: unknown): unknown {
    if (Array.isArray(value)) return value.map(redact);
    if (typeof value !== "string") return value;

    const withoutUrl = value.replaceAll(url, host).replaceAll(withoutCredentials, host);
    return keys.reduce((text, key) => text.replaceAll(key, "…"), withoutUrl);
  }

  for (const cause of listCauses(error)) {
    for (const field of Object.getOwnPropertyNames(cause)) {
      if (field === "data" && revertDataIn(cause) !== undefined) continue;

      const value = cause[field];
      const isJson = field === "data" && value !== undefined;
      const redacted = isJson ? JSON.parse(JSON.stringify(value), (_, item) => redact(item)) : redact(value);

      // Unlike an assignment, this doesn't throw at a read-only field.
      Reflect.set(cause, field, redacted);
    }
  }
  return error;
}
