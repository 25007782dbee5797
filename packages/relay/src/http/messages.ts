import { once as event } from "node:events";
import type { Hex, MarketDomain } from "@quorate/core/internal";
import { unixSeconds } from "@quorate/core/internal";
import {
  assertFresh,
  type Cursor,
  cursorSchema,
  type Envelope,
  envelopeDigest,
  MAX_MESSAGE_BYTES,
  MAX_WAIT_MS,
  type PostedMessage,
  parseEnvelope,
  relayError,
  routes,
  verifiedDigest,
} from "@quorate/wire/internal";
import type { Request, Response, Router } from "express";
import type { StoredPage } from "../messages.ts";
import { type RelayContext, spendRead } from "./context.ts";
import { methodNotAllowed, readJsonBody } from "./errors.ts";

/** An idle event stream sends a comment this often, so that proxies keep it open. */
const HEARTBEAT_MS = 15_000;

/** How long a stream's buffer may stay full before the reader is disconnected. */
const STALLED_MS = 30_000;

/** Mounts the message routes. */
export function mountMessages(router: Router, context: RelayContext): void {
  router
    .route(routes.postMessage.path)
    .post(async (req, res) => {
      const posted = await post(await readJsonBody(req, res, MAX_MESSAGE_BYTES), context.getSource(req), context);
      context.metrics.messages(posted.duplicate ? "duplicate" : "stored");
      res.status(posted.duplicate ? 200 : 201).json(posted);
    })
    .all(methodNotAllowed("POST"));
  router
    .route(routes.getMessages.path)
    .get((req, res) => longPoll(req, res, context))
    .all(methodNotAllowed("GET"));
  router
    .route(routes.streamMessages.path)
    .get((req, res) => eventStream(req, res, context))
    .all(methodNotAllowed("GET"));
}

/** Validates a message, cheapest check first: schema, time, signature, duplicate, quotas. */
async function post(json: unknown, source: string, context: RelayContext): Promise<PostedMessage> {
  const envelope = parseEnvelope(json);
  assertFresh(envelope, unixSeconds(context.clock), context.config.limits.messageLifetimeS);
  const digest = await verifyAndDigest(envelope, context.markets);
  if (digest === undefined) {
    // The digest doesn't cover the signature, so this may be a stored message with another encoding of it.
    const known = await context.messages.find(context.markets.map((market) => envelopeDigest(envelope, market)));
    if (known !== undefined) return known;
    throw relayError(
      "BAD_SIGNATURE",
      `The message is not signed by ${envelope.sender} for a market of this relay, or contradicts itself. ` +
        "Only ECDSA signatures of EOAs count. The markets are listed at /v1/info.",
    );
  }
  return context.messages.post({ envelope, digest, source });
}

async function verifyAndDigest(envelope: Envelope, markets: readonly MarketDomain[]): Promise<Hex | undefined> {
  for (const market of markets) {
    const digest = await verifiedDigest(envelope, market);
    if (digest !== undefined) return digest;
  }
  return undefined;
}

async function longPoll(req: Request, res: Response, context: RelayContext): Promise<void> {
  const topic = parseTopic(req);
  const after = parseCursor(req.query.after);
  const waitMs = parseWait(req.query.waitMs);
  const gone = new AbortController();
  res.once("close", () => gone.abort());
  const endsAt = performance.now() + waitMs;
  const watch = context.streams.watch(topic);
  let leave: (() => void) | undefined;
  let page: StoredPage;
  try {
    do {
      page = await context.messages.page(topic, after);
      if (page.messages.length > 0 || waitMs === 0 || context.streams.closed) break;
      leave ??= context.streams.enter(context.getSource(req));
    } while (await watch.wait(endsAt - performance.now(), gone.signal));
  } finally {
    watch.close();
    leave?.();
  }
  if (gone.signal.aborted) return;
  const bytes = toJson(page);
  spendRead(req, bytes.length, context);
  res.set("Cache-Control", "no-store").type("application/json").send(bytes);
}

/** Serializes a page once for all its readers. */
function once<T extends object>(make: (of: T) => string): (of: T) => Buffer {
  const made = new WeakMap<T, Buffer>();
  return (of) => {
    const bytes = made.get(of) ?? Buffer.from(make(of));
    made.set(of, bytes);
    return bytes;
  };
}

// Messages are stored as JSON. Parsing and serializing them again would double the cost of a read.
const toItem = ({ seq, json }: StoredPage["messages"][number]): string => `{"seq":${seq},"message":${json}}`;

const toJson = once<StoredPage>(
  ({ messages, cursor, more }) =>
    `{"messages":[${messages.map(toItem).join(",")}],"cursor":${JSON.stringify(cursor)},"more":${more}}`,
);

const toEvents = once<StoredPage>(({ messages, cursor }) => {
  const [epoch] = cursor.split("-");
  return messages.map((one) => `id: ${epoch}-${one.seq}\nevent: message\ndata: ${toItem(one)}\n\n`).join("");
});

/**
 * Server-sent events (WHATWG HTML, section 9.2). Reads one page at a time, so a slow reader only costs one page of
 * memory.
 */
async function eventStream(req: Request, res: Response, context: RelayContext): Promise<void> {
  const topic = parseTopic(req);
  let cursor = parseCursor(req.get("last-event-id") ?? req.query.after);
  const headers = { "Content-Type": "text/event-stream", "Cache-Control": "no-store", "X-Accel-Buffering": "no" };
  if (req.method === "HEAD") {
    res.set(headers).end();
    return;
  }
  const leave = context.streams.enter(context.getSource(req));
  const gone = new AbortController();
  res.once("close", () => gone.abort());
  const life = setTimeout(() => gone.abort(), context.config.limits.streamLifetimeS * 1000);
  const watch = context.streams.watch(topic);
  res.set(headers);
  res.flushHeaders();
  try {
    await write(res, "retry: 2000\n\n", gone.signal);
    while (!gone.signal.aborted && !context.streams.closed) {
      const page = await context.messages.page(topic, cursor);
      cursor = page.cursor;
      if (page.messages.length > 0) {
        const events = toEvents(page);
        spendRead(req, events.length, context);
        await write(res, events, gone.signal);
        continue;
      }
      const rung = await watch.wait(HEARTBEAT_MS, gone.signal);
      if (!rung && !gone.signal.aborted && !context.streams.closed) await write(res, ": still here\n\n", gone.signal);
    }
  } catch (error) {
    if (!gone.signal.aborted) context.logger.debug("stream_cut", { topic, error });
    res.destroy();
  } finally {
    clearTimeout(life);
    watch.close();
    leave();
    res.end();
  }
}

async function write(res: Response, text: string | Buffer, signal: AbortSignal): Promise<void> {
  if (res.write(text)) return;
  await event(res, "drain", { signal: AbortSignal.any([signal, AbortSignal.timeout(STALLED_MS)]) });
}

function parseTopic(req: Request): Hex {
  const { topic } = req.params;
  if (typeof topic !== "string" || !/^0x[0-9a-f]{64}$/.test(topic)) {
    throw relayError("INVALID_TOPIC", "A topic is 32 bytes in lower-case hex: a job id, or the topic of requests.");
  }
  return topic as Hex;
}

function parseCursor(value: unknown): Cursor | undefined {
  if (value === undefined) return undefined;
  const parsed = cursorSchema.safeParse(value);
  if (parsed.success) return parsed.data;
  throw relayError("INVALID_QUERY", "The cursor isn't from this relay. Leave it out to read from the beginning.");
}

function parseWait(value: unknown): number {
  if (value === undefined) return 0;
  const waitMs = typeof value === "string" && /^[0-9]{1,6}$/.test(value) ? Number(value) : -1;
  if (waitMs >= 0 && waitMs <= MAX_WAIT_MS) return waitMs;
  throw relayError("INVALID_QUERY", `waitMs is a whole number from 0 to ${MAX_WAIT_MS}.`);
}
