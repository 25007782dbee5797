import { FatalError, isQuorateError } from "@quorate/core";
import { checkOptions } from "@quorate/core/internal";
import * as z from "zod";
import { badResponse, type Exchange, exchangeBytes, parseJson } from "../client/transport.ts";
import { describeIssues } from "../internal/primitives.ts";
import { type Route, routeUrl } from "../routes.ts";
import { MAX_DOMAIN_ANSWER_BYTES } from "./limits.ts";
import {
  type DomainInfo,
  domainInfoSchema,
  type KeyExpiry,
  type KeyRequest,
  keyRequestSchema,
  type QuestionMessage,
  questionMessageSchema,
  type SealedReply,
  type SignedQuestionKey,
  type SignedQuote,
  type SubjectAction,
  type SubjectMessage,
  sealedReplySchema,
  signedQuestionKeySchema,
  signedQuoteSchema,
  subjectMessageSchema,
} from "./messages.ts";
import { domainRoutes } from "./routes.ts";

/** Options of {@link createDomainClient}. */
export type DomainClientOptions = {
  /** The data provider's base URL. */
  readonly url: string;
  readonly fetch?: typeof fetch | undefined;
  /** Aborts all calls. */
  readonly signal?: AbortSignal | undefined;
  /** Milliseconds for a whole call, default 30,000. */
  readonly timeoutMs?: number | undefined;
};

/**
 * A client for one untrusted data provider. It limits each response's size and duration, and validates its shape. The
 * caller must verify signatures and on-chain state. Every call may reject with `DOMAIN_UNREACHABLE`, `DOMAIN_TIMEOUT`,
 * `DOMAIN_BAD_RESPONSE`, `DOMAIN_RESPONSE_TOO_LARGE` or a code from `domainErrors`.
 */
export type DomainClient = {
  readonly url: string;
  /** The data provider's clock at its last response, in Unix seconds, if it sent one. */
  time(): number | undefined;
  /** What the provider says about itself. The URL of its consent page is absolute. */
  info(): Promise<DomainInfo>;
  /** A fresh one-time key for one question, or for one subject's message when `asker` is zero. */
  questionKey(request: KeyRequest): Promise<SignedQuestionKey>;
  /** Ends a one-time key early. */
  expireKey(request: KeyExpiry): Promise<void>;
  /**
   * Sends a sealed question and gets a quote. If the response is lost, the same message can be sent again.
   *
   * @throws FatalError `CANNOT_ANSWER`, whatever the reason.
   */
  question(message: QuestionMessage): Promise<SignedQuote>;
  /**
   * Sends a subject's sealed message.
   * @throws FatalError `CANNOT_ANSWER` when the provider does not know the subject
   */
  subject(action: SubjectAction, message: SubjectMessage): Promise<SealedReply>;
};

/** How `fetch` in Node.js reports a closed connection. */
const CLOSED_CODES: readonly string[] = ["ECONNRESET", "EPIPE", "UND_ERR_SOCKET"];

const subjectRoutes: Readonly<Record<SubjectAction, Route>> = {
  enrol: domainRoutes.postEnrol,
  records: domainRoutes.postRecords,
  audit: domainRoutes.postAudit,
};

/**
 * Creates a client for a data provider.
 *
 * @throws FatalError `INVALID_DOMAIN_URL` if the URL isn't HTTP or HTTPS.
 */
export function createDomainClient(options: DomainClientOptions): DomainClient {
  checkOptions("createDomainClient", options, { url: true, fetch: true, signal: true, timeoutMs: true });
  const base = URL.canParse(options.url) ? new URL(options.url) : undefined;
  if (base === undefined || (base.protocol !== "https:" && base.protocol !== "http:") || base.username !== "") {
    throw new FatalError(
      "INVALID_DOMAIN_URL",
      "A data provider's URL starts with http:// or https://, and has no user name or password. Correct it.",
    );
  }
  const { timeoutMs = 30_000, signal, fetch: given = (input, init) => globalThis.fetch(input, init) } = options;
  let time: number | undefined;
  const fetch_: typeof fetch = async (input, init) => {
    const response = await given(input, init);
    const told = Date.parse(response.headers.get("date") ?? "");
    time = Number.isNaN(told) ? undefined : told / 1_000;
    return response;
  };

  async function call<T>(route: Route, schema: z.ZodType<T>, body?: unknown): Promise<T> {
    const url = routeUrl(options.url, route);
    const exchange: Exchange = {
      party: "domain",
      url,
      method: route.method,
      headers: {
        accept: "application/json",
        ...(body === undefined ? {} : { "content-type": "application/json" }),
      },
      body: body === undefined ? undefined : JSON.stringify(body),
      signal,
      timeoutMs,
      maxBytes: MAX_DOMAIN_ANSWER_BYTES,
    };
    // A subject's message uses up its key, so a second copy would be refused.
    const isRepeatable = !Object.values(subjectRoutes).includes(route);

    const bytes = await exchangeBytes(fetch_, exchange).catch((error: unknown) => {
      if (isRepeatable && isConnectionClosed(error)) return exchangeBytes(fetch_, exchange);
      throw error;
    });
    const parsed = schema.safeParse(parseJson(bytes, url, "domain"));
    if (parsed.success) return parsed.data;
    throw badResponse(url, describeIssues(parsed.error), undefined, "domain");
  }

  return {
    url: options.url,
    time: () => time,
    info: async () => resolveConsentPage(await call(domainRoutes.getInfo, domainInfoSchema), options.url),
    questionKey: async (request) => {
      const url = routeUrl(options.url, domainRoutes.postKey);
      const answer = await call(domainRoutes.postKey, signedQuestionKeySchema, z.encode(keyRequestSchema, request));
      // Wallets give lowercase addresses, but the response's is checksummed.
      const isOurs = answer.key.asker.toLowerCase() === request.asker.toLowerCase();
      if (answer.key.dataset !== request.dataset.toLowerCase() || !isOurs)
        throw badResponse(url, "the key is for another dataset or asker", undefined, "domain");
      return answer;
    },
    expireKey: async (request) => void (await call(domainRoutes.postKeyExpiry, z.object({}), request)),
    question: (message) => call(domainRoutes.postQuestion, signedQuoteSchema, z.encode(questionMessageSchema, message)),
    subject: (action, message) =>
      call(subjectRoutes[action], sealedReplySchema, z.encode(subjectMessageSchema, message)),
  };
}

/**
 * A server may close a connection that looks idle while a request is on its way, or while the client is too busy to
 * write it. Browsers then resend the request, but Node.js doesn't.
 */
function isConnectionClosed(error: unknown): boolean {
  if (!isQuorateError(error)) return false;

  const { cause } = (error.cause ?? {}) as { readonly cause?: { readonly code?: string } };
  return error.details?.status === 408 || CLOSED_CODES.includes(cause?.code ?? "");
}

/** Askers send people to this URL, so it must be a web address. */
function resolveConsentPage(info: DomainInfo, providerUrl: string): DomainInfo {
  const { consentPage: page } = info;
  if (page === undefined) return info;

  const base = providerUrl.replace(/\/*$/, "/");
  const url = URL.canParse(page.url, base) ? new URL(page.url, base).href : "";
  if (!/^https?:/.test(url)) throw badResponse(providerUrl, "its consent page has no HTTP URL", undefined, "domain");
  return { ...info, consentPage: { ...page, url } };
}
