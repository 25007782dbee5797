import { listCauses } from "../rpc-errors.ts";

/**
 * The limit that an RPC error reports:
 * - `rate`: too many calls or credits in a short time.
 * - `batch`: too many calls in one request.
 * - `range`: too many blocks or logs in one response.
 * - `plan`: the account's quota is used up, or doesn't include the request.
 * - `pruned`: the history is no longer available.
 * - `missing`: the method isn't supported.
 */
export type RpcLimitError = {
  readonly kind: "rate" | "batch" | "range" | "plan" | "pruned" | "missing";
  /** The maximum batch size or block range, if the error names it. */
  readonly most?: number;
  /** How long to wait before retrying, in milliseconds. */
  readonly waitMs?: number;
};

/** The endpoint doesn't have the block yet, which isn't a limit. */
const BLOCK_NOT_AVAILABLE = /beyond (the )?(current )?head|invalid block range/i;
/** Providers word the same limit differently. The first match wins, so a plan's block limit counts as a range limit. */
const messagePatterns: readonly (readonly [RpcLimitError["kind"], RegExp])[] = [
  ["batch", /batch/i],
  [
    "range",
    /block range|ranges? (is )?(too|over|limit)|limited to an? [\d,]+ range|max(imum)? range|too many (blocks|results|logs)|more than [\d,]+ (results|logs)|max results|response (size|is too|too large)|must be smaller than size|result limit|exceeds? (the )?range|max(imum)? .*block|at most [\d,]+ blocks/i,
  ],
  ["pruned", /pruned|archive|historical (state|data)|missing trie node|history.*(unavailable|not available)/i],
  [
    "plan",
    /(daily|monthly|credits?).*(limit|exceeded|reached|quota)|monthly capacity|payment required|quota|free ?tier|upgrade your (plan|tier)/i,
  ],
  [
    "rate",
    /rate.?limit|rate exceeded|over rate|(calls|requests?|units|credits) per second|\/second|compute units|too many requests$/im,
  ],
  ["missing", /method .*(not (found|supported|available|allowed)|does not exist)|unsupported method/i],
];
/** These words fit any limit, so they only mean a range if nothing else says which. */
const VAGUE_LIMIT = /size limit|exceeds? (the )?(max|limit)(?!.*(second|minute))|(query|request) time(d )?out/i;
/** EIP-1474's "limit exceeded", which is just as vague. */
const VAGUE_CODE = -32_005;
const kindByStatus: Readonly<Record<number, RpcLimitError["kind"]>> = { 402: "plan", 413: "batch", 429: "rate" };
const kindByCode: Readonly<Record<number, RpcLimitError["kind"]>> = {
  429: "rate",
  4444: "pruned",
  [-32_007]: "rate",
  [-32_016]: "rate",
  [-32_601]: "missing",
  [-32_614]: "range",
};
/** An endpoint chooses the text, and the patterns are slow on a very long one. */
const MAX_TEXT_LENGTH = 2_000;
/** Limits that count neither blocks nor calls. */
const OTHER_UNIT = /\b(results|logs|bytes)\b|\d ?[kmg]i?b\b/i;
const LIMIT_PATTERN =
  /(?:up to an?|limited to an?|limit(?:ed)? (?:to|of|is)|range limit|over|at most|more than|smaller than size|max(?:imum)?[^\d\n]{0,24}?)\s*(\d[\d,]*)\s*(k\b)?/i;

/**
 * Recognizes an RPC error that reports a limit. Its message and data outrank its code, and the code outranks the HTTP
 * status, because providers use one status for several limits.
 *
 * @returns Undefined for network failures and other errors.
 */
export function parseRpcLimitError(error: unknown): RpcLimitError | undefined {
  const causes = listReplyCauses(error);
  const texts = causes.flatMap(listTexts);
  if (texts.some((text) => BLOCK_NOT_AVAILABLE.test(text))) return undefined;

  const isVague = texts.some((text) => VAGUE_LIMIT.test(text)) || causes.some(({ code }) => code === VAGUE_CODE);
  // The endpoint sent one error instead of a batch response, and viem tried to read it as an array.
  const isUnbatched = causes.some((cause) => cause instanceof TypeError);
  const kind =
    findFirst(texts, classifyText) ??
    findFirst(causes, ({ data }) => classifyData(data)) ??
    findFirst(causes, ({ code }) => kindByCode[code as number]) ??
    findFirst(causes, ({ status }) => kindByStatus[status as number]) ??
    (isVague ? "range" : undefined) ??
    (isUnbatched ? "batch" : undefined);
  if (kind === undefined) return undefined;

  const most = kind === "range" || kind === "batch" ? findFirst(texts, parseLimit) : undefined;
  const waitMs = findFirst(causes, ({ headers }) => parseRetryAfter(headers));
  return { kind, ...(most === undefined ? {} : { most }), ...(waitMs === undefined ? {} : { waitMs }) };
}

type Cause = Readonly<Record<string, unknown>>;

/** Causes below an HTTP error are network errors, not refusals. */
function listReplyCauses(error: unknown): readonly Cause[] {
  const causes = [...listCauses(error)];
  const last = causes.findIndex(({ name }) => name === "HttpRequestError");
  return last < 0 ? causes : causes.slice(0, last + 1);
}

/** viem keeps the endpoint's message in `details`. Its own message repeats the request. */
function listTexts({ message, details, data }: Cause): readonly string[] {
  const inner: Cause = Object(data);
  return [typeof details === "string" ? details : message, data, inner.message, inner.details]
    .filter((text) => typeof text === "string")
    .map((text) => text.slice(0, MAX_TEXT_LENGTH));
}

/** A rate limit may mention blocks or archives in passing. Mistaking it for a lasting limit would end a search. */
function classifyText(text: string): RpcLimitError["kind"] | undefined {
  const kinds = messagePatterns.filter(([, pattern]) => pattern.test(text)).map(([kind]) => kind);
  const isThrottled = kinds.includes("rate") && !/\branges?\b/i.test(text);
  return kinds.find((kind) => !isThrottled || (kind !== "range" && kind !== "pruned"));
}

/** Infura uses one code for both limits, and adds either the allowed rate or a range to try. */
function classifyData(data: unknown): RpcLimitError["kind"] | undefined {
  const { rate, from, to, limit }: Cause = Object(data);
  if (rate !== undefined) return "rate";
  return [from, to, limit].includes(undefined) ? undefined : "range";
}

function findFirst<Item, Found>(items: readonly Item[], find: (item: Item) => Found | undefined): Found | undefined {
  return items.map(find).find((found) => found !== undefined);
}

function parseLimit(text: string): number | undefined {
  if (OTHER_UNIT.test(text)) return undefined;

  const [, digits, thousands] = LIMIT_PATTERN.exec(text) ?? [];
  const most = Number(digits?.replaceAll(",", "")) * (thousands === undefined ? 1 : 1_000);
  return Number.isSafeInteger(most) && most > 0 ? most : undefined;
}

/** Parses `Retry-After`, in seconds or as a date. Long delays are capped. */
function parseRetryAfter(headers: unknown): number | undefined {
  const text = headers instanceof Headers ? headers.get("retry-after") : null;
  if (text === null) return undefined;
  const ms = /^\d+$/.test(text) ? Number(text) * 1_000 : Date.parse(text) - Date.now();
  return ms > 0 ? Math.min(ms, 600_000) : undefined;
}
