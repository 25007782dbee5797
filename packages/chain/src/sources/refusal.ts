/**
 * What a node means when it refuses a question:
 * - `rate`: too many calls, or credits, in a short time;
 * - `batch`: too many calls in one request;
 * - `range`: too many blocks or logs in one answer;
 * - `plan`: the account's allowance is used up, or doesn't include the question;
 * - `pruned`: the node doesn't keep so old a history;
 * - `missing`: it doesn't know the method.
 */
export type RpcLimitError = {
  readonly kind: "rate" | "batch" | "range" | "plan" | "pruned" | "missing";
  /** The most that it takes, where it says so: calls of a batch, blocks of a range. */
  readonly most?: number;
  /** Time after which it wants to be asked again, milliseconds. */
  readonly waitMs?: number;
};

/** A node that hasn't got a block yet: no limit. */
const BLOCK_NOT_AVAILABLE = /beyond (the )?(current )?head|invalid block range/i;
/** Providers say the same in many words. The first that fits counts: a plan's limit of blocks is a limit of blocks. */
const messagePatterns: readonly (readonly [RpcLimitError["kind"], RegExp])[] = [
  ["batch", /batch/i],
  [
    "range",
    /block range|ranges? (is )?(too|over|limit)|limited to an? [\d,]+ range|max(imum)? range|too many (blocks|results|logs)|more than [\d,]+ (results|logs)|max results|response (size|is too)|(size|result) limit|exceeds? (the )?(max|limit|range)(?!.*(second|minute))|max(imum)? .*block|at most [\d,]+ blocks|(query|request) time(d )?out/i,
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
const kindByStatus: Readonly<Record<number, RpcLimitError["kind"]>> = { 402: "plan", 413: "batch", 429: "rate" };
const kindByCode: Readonly<Record<number, RpcLimitError["kind"]>> = {
  429: "rate",
  4444: "pruned",
  [-32_005]: "range",
  [-32_007]: "rate",
  [-32_016]: "rate",
  [-32_601]: "missing",
};
const LIMIT_PATTERN =
  /(?:up to an?|limited to an?|limit(?:ed)? (?:to|of|is)|over|at most|more than|max(?:imum)?[^\d\n]{0,24}?)\s*(\d[\d,]*)\s*(k\b)?/i;

/**
 * Reads a node's refusal.
 *
 * @param error What the node's client threw.
 * @returns `undefined` when it is none: the node was not reached, or answered with another error.
 */
export function parseRpcLimitError(error: unknown): RpcLimitError | undefined {
  let kind: RpcLimitError["kind"] | undefined;
  let waitMs: number | undefined;
  let most: number | undefined;
  for (let cause = error, depth = 0; typeof cause === "object" && cause !== null && depth < 8; depth += 1) {
    const { name, status, code, headers, message, details } = cause as Partial<Record<string, unknown>>;
    const isOfClient = typeof details === "string";
    // The client's own message repeats the question.
    const text = isOfClient ? details : typeof message === "string" ? message : "";
    if (BLOCK_NOT_AVAILABLE.test(text)) return undefined;
    const found = messagePatterns.find(([, pattern]) => pattern.test(text))?.[0];
    waitMs ??= parseRetryAfter(headers);
    // Too many requests, whatever the words: only those of a plan say more.
    const byStatus = kindByStatus[status as number];
    const isMore = byStatus === undefined || found === "plan" || found === "batch";
    kind ??= (isMore ? found : undefined) ?? byStatus ?? kindByCode[code as number];
    if (kind !== undefined && most === undefined && !/\b(results|logs)\b/i.test(text)) most = parseLimit(text);
    // Below lies what the network did: a node that is down refuses nothing.
    if (name === "HttpRequestError") break;
    // One error in place of a list of answers: viem takes it apart as if it were one.
    if (cause instanceof TypeError) kind ??= "batch";
    cause = (cause as { cause?: unknown }).cause;
  }
  if (kind === undefined) return undefined;
  return {
    kind,
    ...(most === undefined || (kind !== "range" && kind !== "batch") ? {} : { most }),
    ...(waitMs === undefined ? {} : { waitMs }),
  };
}

function parseLimit(text: string): number | undefined {
  const [, digits, thousands] = LIMIT_PATTERN.exec(text) ?? [];
  const most = Number(digits?.replaceAll(",", "")) * (thousands === undefined ? 1 : 1_000);
  return Number.isSafeInteger(most) && most > 0 ? most : undefined;
}

/** `Retry-After`, in seconds or as a date; a node that names a day is asked again sooner all the same. */
function parseRetryAfter(headers: unknown): number | undefined {
  const text = headers instanceof Headers ? headers.get("retry-after") : null;
  if (text === null) return undefined;
  const ms = /^\d+$/.test(text) ? Number(text) * 1_000 : Date.parse(text) - Date.now();
  return ms > 0 ? Math.min(ms, 600_000) : undefined;
}

/** @deprecated Use {@link parseRpcLimitError}. */
export const refusalOf: typeof parseRpcLimitError = parseRpcLimitError;

/** @deprecated Use {@link RpcLimitError}. */
export type Refusal = RpcLimitError;
