import { type Hex, type MarketDomain, RetryableError } from "@quorate/core/internal";
import { isAddressEqual } from "viem";
import { assertFresh, type Envelope, envelopeSchema, verifiedDigest } from "../envelope.ts";
import { belongsToRequests } from "../internal/kinds.ts";
import { MAX_MESSAGE_BYTES, MAX_MESSAGE_LIFETIME_S, MAX_PAGE_BYTES } from "../limits.ts";
import { type Cursor, type MessagePage, messagePageSchema } from "../pages.ts";
import { routes, routeUrl } from "../routes.ts";
import { badResponse, exchangeBytes, parseJson } from "./transport.ts";

/** Room for a page's surrounding JSON, and for the message that crosses its size limit. */
const MAX_PAGE_ANSWER_BYTES = MAX_PAGE_BYTES + 2 * MAX_MESSAGE_BYTES;

/** The parameters of a page request. */
export type PageRequest = {
  readonly fetch: typeof fetch;
  readonly url: string;
  readonly topic: Hex;
  readonly after: Cursor | undefined;
  /** How long the relay may wait for a first message. */
  readonly waitMs: number;
  /** The request's timeout, on top of `waitMs`. */
  readonly timeoutMs: number;
  readonly signal: AbortSignal;
};

/**
 * Fetches a topic's messages after a cursor from one relay.
 *
 * @throws QuorateError like `exchangeBytes`; `RELAY_BAD_RESPONSE` if the response isn't a page.
 */
export async function readPage(request: PageRequest): Promise<MessagePage> {
  const url = routeUrl(
    request.url,
    routes.getMessages,
    { topic: request.topic },
    { after: request.after, waitMs: request.waitMs },
  );
  const bytes = await exchangeBytes(request.fetch, {
    url,
    method: "GET",
    headers: { accept: "application/json" },
    signal: request.signal,
    timeoutMs: request.waitMs + request.timeoutMs,
    maxBytes: MAX_PAGE_ANSWER_BYTES,
  });
  const page = messagePageSchema.safeParse(parseJson(bytes, url));
  if (!page.success) throw badResponse(url, "it isn't a page of messages", page.error);
  return page.data;
}

/** A message that passed every check. */
export type CheckedMessage = {
  readonly digest: Hex;
  readonly envelope: Envelope;
};

/** The total text length of the cached verified messages. */
const MAX_REMEMBERED_LENGTH = 8 * 1024 * 1024;

/**
 * A cache of verified messages, keyed by their exact text, including the signature. A reader sees the same messages at
 * every relay and in every listing, and verifying one takes milliseconds.
 */
export class VerifiedMessages {
  readonly #messages = new Map<string, CheckedMessage>();
  #length = 0;

  get(text: string): CheckedMessage | undefined {
    return this.#messages.get(text);
  }

  add(text: string, message: CheckedMessage): void {
    if (this.#messages.has(text)) return;
    this.#messages.set(text, message);
    this.#length += text.length;
    for (const oldest of this.#messages.keys()) {
      if (this.#length <= MAX_REMEMBERED_LENGTH) break;
      this.#messages.delete(oldest);
      this.#length -= oldest.length;
    }
  }
}

/** The result of checking a page. */
export type CheckedPage = {
  readonly messages: readonly CheckedMessage[];
  /** Messages that an honest relay would have rejected: malformed, for another topic, or badly signed. */
  readonly lies: number;
};

/**
 * Checks every message on a page. Messages that an honest relay may hold but the reader can't use (just expired, or for
 * another market) are skipped. Those that it would have rejected are counted.
 *
 * @param nowS The current time in Unix seconds.
 * @param known Skips cached messages, and receives newly verified ones.
 */
export async function checkPage(
  page: MessagePage,
  topic: Hex,
  domain: MarketDomain,
  nowS: number,
  known: VerifiedMessages,
): Promise<CheckedPage> {
  const messages: CheckedMessage[] = [];
  let lies = 0;
  let verified = 0;
  for (const { message } of page.messages) {
    const text = JSON.stringify(message);
    const before = known.get(text);
    const envelope = before?.envelope ?? envelopeSchema.safeParse(message).data;
    if (envelope === undefined || envelope.topic !== topic.toLowerCase()) {
      lies++;
      continue;
    }
    if (isForAnotherMarket(envelope, domain) || !isFresh(envelope, nowS)) continue;
    if (before !== undefined) {
      messages.push(before);
      continue;
    }
    // Yield to the event loop.
    if (++verified % 8 === 0) await new Promise((resolve) => setTimeout(resolve, 0));
    const digest = await verifiedDigest(envelope, domain);
    if (digest === undefined) {
      lies++;
      continue;
    }
    const checked = { digest, envelope };
    known.add(text, checked);
    messages.push(checked);
  }
  return { messages, lies };
}

function isForAnotherMarket(envelope: Envelope, domain: MarketDomain): boolean {
  if (!belongsToRequests(envelope)) return false;
  return envelope.body.chainId !== domain.chainId || !isAddressEqual(envelope.body.market, domain.market);
}

function isFresh(envelope: Envelope, nowS: number): boolean {
  try {
    assertFresh(envelope, nowS, MAX_MESSAGE_LIFETIME_S);
    return true;
  } catch {
    return false;
  }
}

/** Maximum messages in one listing of a topic from one relay. */
const MAX_LIST_MESSAGES = 5_000;

/**
 * Reads a topic's messages from one relay, up to the newest.
 *
 * @param nowS The current time in Unix seconds.
 * @throws QuorateError if the first page fails. After a later failure, earlier pages are kept.
 */
export async function readTopic(
  request: Omit<PageRequest, "waitMs">,
  domain: MarketDomain,
  nowS: number,
  known: VerifiedMessages,
): Promise<{ readonly found: ReadonlyMap<Hex, Envelope>; readonly cursor: Cursor | undefined }> {
  const found = new Map<Hex, Envelope>();
  let { after } = request;
  let cursor: Cursor | undefined;
  let read = 0;
  do {
    let page: MessagePage;
    try {
      page = await readPage({ ...request, after, waitMs: 0 });
    } catch (error) {
      if (cursor === undefined || request.signal.aborted) throw error;
      break;
    }
    const before = found.size;
    const checked = await checkPage(page, request.topic, domain, nowS, known);
    for (const { digest, envelope } of checked.messages) found.set(digest, envelope);
    read += page.messages.length;
    cursor = page.cursor;
    // Stop if the relay repeats itself, or reports more but returns nothing.
    if (
      !page.more ||
      page.messages.length === 0 ||
      page.cursor === after ||
      (found.size === before && checked.lies > 0)
    )
      break;
    after = page.cursor;
  } while (read < MAX_LIST_MESSAGES);
  return { found, cursor };
}

/**
 * Builds the error for a call that no relay answered.
 *
 * @param what Describes what was requested.
 */
export function noneAnswered(what: string, errors: readonly Error[]): RetryableError {
  const why = errors.map((error) => error.message).join(" ");
  return new RetryableError("RELAYS_UNREACHABLE", `${what}: no relay could be read. ${why}`, {
    cause: new AggregateError(errors),
    docsPath: "operate/servers.md#run-a-relay",
    details: { relays: errors.length },
  });
}
