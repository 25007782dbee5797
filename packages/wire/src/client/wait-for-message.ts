import type { Hex } from "@quorate/core/internal";
import type { Cursor } from "../pages.ts";
import { routes, routeUrl } from "../routes.ts";

/** A relay writes at once. If nothing arrives, a proxy buffers the stream. */
const FIRST_BYTE_MS = 3_000;
/** A relay writes a comment every 15 seconds. */
const SILENCE_MS = 40_000;
/** Hours of comments. */
const MAX_BYTES = 16_384;

/** Where to wait. */
type StreamRequest = {
  readonly fetch: typeof fetch;
  readonly url: string;
  readonly topic: Hex;
  readonly after: Cursor;
  readonly signal: AbortSignal;
};

/**
 * Waits on a relay's event stream until a topic may have a new message. An empty long poll costs a kilobyte of headers,
 * and the stream a few bytes. Nothing in it is used, so the caller reads and verifies a page as usual.
 *
 * @returns Whether the stream worked. It never throws.
 */
export async function waitForMessage({ fetch: fetch_, url, topic, after, signal }: StreamRequest): Promise<boolean> {
  const controller = new AbortController();
  const ended = new Promise((resolve) => controller.signal.addEventListener("abort", resolve));
  const end = (): void => controller.abort();
  signal.addEventListener("abort", end);
  if (signal.aborted) end();

  let timer = setTimeout(end, FIRST_BYTE_MS);
  let text = "";
  const read = async (): Promise<void> => {
    const response = await fetch_(routeUrl(url, routes.streamMessages, { topic }, { after }), {
      headers: { accept: "text/event-stream", "accept-encoding": "identity" },
      signal: controller.signal,
      redirect: "error",
      credentials: "omit",
      referrerPolicy: "no-referrer",
    });
    if (!response.ok || response.body === null) return;

    const reader = response.body.getReader();
    while (text.length < MAX_BYTES && !text.includes("event: message")) {
      const { value } = await reader.read();
      if (value === undefined || controller.signal.aborted) return;

      text += new TextDecoder().decode(value);
      clearTimeout(timer);
      timer = setTimeout(end, SILENCE_MS);
    }
  };

  // The caller's next read reports a relay that is down.
  await Promise.race([read().catch(() => {}), ended]);
  end();
  clearTimeout(timer);
  signal.removeEventListener("abort", end);
  return text.length > 0;
}
