// An RPC URL may hold an API key. viem quotes the URL in its errors, and some endpoints repeat it in theirs.

import { endpointName } from "@quorate/core/internal";
import { listCauses, revertDataIn } from "../rpc-errors.ts";

/** Errors are recognized by words such as "execution", so those stay even if the URL has them. */
const PLAIN_WORD = /^[a-z]{1,15}$/;

/** Anything shorter is no key, and may be part of an error's wording. */
const MIN_KEY_LENGTH = 5;
const MAX_DEPTH = 6;

/** Replaces a URL with its host in an error and its causes, and removes its possible keys. Returns the same error. */
export function redactError(error: unknown, url: string): unknown {
  const name = endpointName(url);
  const withoutCredentials = url.replace(/\/\/[^/]*@/, "//");
  const keys = listKeys(url).filter((key) => key.length >= MIN_KEY_LENGTH && !name.includes(key));

  function redact(value: unknown, depth: number): unknown {
    if (typeof value === "string") {
      const withoutUrl = value.replaceAll(url, name).replaceAll(withoutCredentials, name);
      return keys.reduce((text, key) => text.replaceAll(key, "…"), withoutUrl);
    }
    // Any header can repeat the URL, and only this one is read.
    if (value instanceof Headers) return new Headers([...value].filter(([header]) => header === "retry-after"));
    if (typeof value !== "object" || value === null || ArrayBuffer.isView(value) || depth > MAX_DEPTH) return value;

    for (const field of Object.getOwnPropertyNames(value)) {
      // The body is the caller's own request.
      const isKept = field === "body" || (field === "data" && revertDataIn(value as never) !== undefined);
      // Unlike an assignment, this doesn't throw at a read-only field.
      if (!isKept) Reflect.set(value, field, redact(Reflect.get(value, field), depth + 1));
    }
    return value;
  }

  for (const cause of listCauses(error)) redact(cause, 0);
  return error;
}

/** Like {@link redactError} for a transport that the caller made, whose URL only its error tells. */
export function redactOwnUrl(error: unknown): unknown {
  for (const { url } of listCauses(error)) if (typeof url === "string" && url.includes("://")) redactError(error, url);
  return error;
}

/** The parts of a URL that could be a key, also as a server or a resolver would quote them. Longest first. */
function listKeys(url: string): string[] {
  const words = (url.match(/[\w-]{8,}/g) ?? []).filter((word) => !PLAIN_WORD.test(word));
  const [, credentials = "", host = "", path = "", query = ""] =
    /\/\/(?:([^/?#]*)@)?([^/?#]*)([^?#]*)\??([^#]*)/.exec(url) ?? [];

  const values = query.split("&").map((pair) => pair.slice(pair.indexOf("=") + 1));
  const parts = [...words, ...credentials.split(":"), ...values, ...host.split(/[.:]/), path];
  const keys = parts.flatMap((part) => [part, decode(part), part.toLowerCase()]);
  const basicAuth = btoa(String.fromCharCode(...new TextEncoder().encode(decode(credentials))));
  return [...keys, basicAuth].sort((a, b) => b.length - a.length);
}

function decode(text: string): string {
  try {
    return decodeURIComponent(text);
  } catch {
    return text;
  }
}
