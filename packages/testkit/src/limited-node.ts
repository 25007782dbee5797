import { createServer } from "node:http";
import type { AddressInfo } from "node:net";

/** A hosted RPC endpoint's limits and faults. Omitted limits are unlimited, and omitted faults don't occur. */
export type NodeRules = {
  /** Maximum calls per batch. */
  readonly batch?: number;
  /** Maximum calls per second. */
  readonly perSecond?: number;
  /** Maximum credits per second, priced by {@link NodeRules.credits}. */
  readonly creditsPerSecond?: number;
  /** Counts credits over a rolling window of this many seconds, instead of second by second. */
  readonly windowSeconds?: number;
  /** Price of a call by its method; `other` for all that aren't named. */
  readonly credits?: Readonly<Record<string, number>>;
  /** Maximum blocks per log request. */
  readonly logRange?: number;
  /** Maximum logs per response. */
  readonly mostLogs?: number;
  /** How many recent blocks it keeps. Older ones are gone with their logs, receipts and transactions. */
  readonly keeps?: number;
  /** How many recent blocks' logs and receipts it keeps. */
  readonly keepsLogs?: number;
  /** How many recent blocks' transactions it finds by hash. For older ones it answers null, as for unknown ones. */
  readonly keepsIndex?: number;
  /** How many recent blocks' state it keeps. */
  readonly keepsState?: number;
  /** Leaves pruned logs out and answers null for pruned receipts, instead of an error. */
  readonly prunesSilently?: boolean;
  /** How many blocks half of the responses lag by, as behind a load balancer. */
  readonly late?: number;
  /** The probability of wrongly reporting no logs. */
  readonly empty?: number;
  /** The probability of a truncated response. */
  readonly cut?: number;
  /** Methods that it doesn't have. */
  readonly missing?: readonly string[];
  /** Serves a different chain ID. */
  readonly chainId?: number;
  /** Its error responses. `retryAfter` is in seconds. */
  readonly says?: Readonly<Partial<Record<"batch" | "rate" | "range" | "logs" | "pruned" | "state", Refusal>>>;
};

type Refusal = {
  readonly status?: number;
  readonly code: number;
  readonly message: string;
  readonly retryAfter?: number;
};

/** Calls the upstream node. It throws RPC errors as objects with `code` and `message`. */
export type AskNode = (method: string, params: readonly unknown[]) => Promise<unknown>;

/** A running rate-limited endpoint on loopback. */
export type LimitedNode = {
  readonly url: string;
  /** Its counters since it started. */
  readonly counts: { calls: number; credits: number; refused: number };
  /** Its calls since it started, by method. */
  readonly methods: ReadonlyMap<string, number>;
  /** Replaces the rules. */
  change(rules: NodeRules): void;
  close(): Promise<void>;
};

type Call = { readonly id: unknown; readonly method: string; readonly params?: readonly unknown[] };

type LogFilter = { readonly fromBlock?: string; readonly toBlock?: string; readonly blockHash?: string };

const defaultErrors = {
  batch: { status: 400, code: -32_600, message: "too many calls in the batch" },
  rate: { status: 429, code: -32_005, message: "Too many requests" },
  range: { code: -32_602, message: "block range is too large" },
  logs: { code: -32_005, message: "query returned more than 10000 results" },
  pruned: { code: 4444, message: "pruned history unavailable" },
  state: { code: -32_000, message: `historical state ${"0".repeat(64)} is not available` },
} as const satisfies NodeRules["says"];

/** Methods that read state, with the position of their block parameter. */
const STATE_READS: Readonly<Record<string, number>> = {
  eth_call: 1,
  eth_estimateGas: 1,
  eth_getBalance: 1,
  eth_getCode: 1,
  eth_getTransactionCount: 1,
  eth_getStorageAt: 2,
  eth_getProof: 2,
};

/** Methods whose first parameter is a block's number or hash, and that need its body. */
const BLOCK_READS = /^eth_get(Block(TransactionCount)?By(Number|Hash)|(Raw)?TransactionByBlock\w+)$/;
const RECEIPT_READS = /^(eth_getBlockReceipts|debug_getRawReceipts)$/;
const INDEX_READS = /^eth_getTransaction(ByHash|Receipt)$/;
const HASH_LENGTH = 66;

/**
 * Starts a proxy that enforces a hosted endpoint's limits in front of an unlimited node.
 *
 * @param first The initial rules.
 * @param random Uniform in [0, 1).
 */
export async function startLimitedNode(
  first: NodeRules,
  ask: AskNode,
  random: () => number = Math.random,
): Promise<LimitedNode> {
  let rules = first;
  const counts = { calls: 0, credits: 0, refused: 0 };
  const methods = new Map<string, number>();
  /** Calls and credits of the second that began at `since`. */
  let second = { since: 0, calls: 0, credits: 0 };
  /** The requests in the rolling window. */
  let recent: readonly { readonly at: number; readonly credits: number }[] = [];
  const creditsOf = ({ method }: Call): number => rules.credits?.[method] ?? rules.credits?.other ?? 1;
  const refusal = (kind: keyof typeof defaultErrors): Refusal => rules.says?.[kind] ?? defaultErrors[kind];

  /** Returns the error if a whole request exceeds a limit. */
  const checkLimits = (calls: readonly Call[]): Refusal | undefined => {
    if (calls.length > (rules.batch ?? Number.POSITIVE_INFINITY)) return refusal("batch");
    const now = performance.now();
    if (now - second.since >= 1_000) second = { since: now, calls: 0, credits: 0 };
    const credits = calls.reduce((sum, call) => sum + creditsOf(call), 0);
    const { windowSeconds } = rules;
    recent = recent.filter(({ at }) => now - at < 1_000 * (windowSeconds ?? 0));
    const spent = windowSeconds === undefined ? second.credits : recent.reduce((sum, each) => sum + each.credits, 0);
    const isTooMuch =
      second.calls + calls.length > (rules.perSecond ?? Number.POSITIVE_INFINITY) ||
      spent + credits > (rules.creditsPerSecond ?? Number.POSITIVE_INFINITY) * (windowSeconds ?? 1);
    if (isTooMuch) return refusal("rate");
    second = { ...second, calls: second.calls + calls.length, credits: second.credits + credits };
    recent = [...recent, { at: now, credits }];
    counts.calls += calls.length;
    counts.credits += credits;
    for (const { method } of calls) methods.set(method, (methods.get(method) ?? 0) + 1);
    return undefined;
  };

  /** Resolves a block parameter. Tags other than `earliest`, and unknown hashes, give NaN, which is never pruned. */
  const getNumber = async (block: unknown): Promise<number> => {
    const { blockHash, blockNumber } = Object(block);
    const reference = String(blockHash ?? blockNumber ?? block);
    if (reference.length !== HASH_LENGTH) return parseBlock(reference, Number.NaN);

    const found = (await ask("eth_getBlockByHash", [reference, false])) as { readonly number: string } | null;
    return Number(found?.number);
  };

  /** Returns the oldest block of which it has each thing. */
  const getOldest = (head: number): Record<"block" | "logs" | "index" | "state", number> => {
    const since = (kept: number | undefined): number =>
      head - Math.min(kept ?? Number.POSITIVE_INFINITY, rules.keeps ?? Number.POSITIVE_INFINITY);
    return {
      block: since(rules.keeps),
      logs: since(rules.keepsLogs),
      index: since(rules.keepsIndex),
      state: head - (rules.keepsState ?? Number.POSITIVE_INFINITY),
    };
  };

  const answerPruned = <Empty>(empty: Empty): Empty => {
    if (rules.prunesSilently === true) return empty;
    throw refusal("pruned");
  };

  const answerLogs = async (filter: LogFilter, head: number): Promise<unknown> => {
    const oldest = getOldest(head).logs;
    const isEmpty = random() < (rules.empty ?? 0);
    if (filter.blockHash !== undefined) {
      const number = await getNumber(filter.blockHash);
      if (number > head) throw { code: -32_000, message: "unknown block" };
      if (number < oldest) return answerPruned([]);
      return isEmpty ? [] : await ask("eth_getLogs", [filter]);
    }

    const [from, to] = [parseBlock(filter.fromBlock, head), parseBlock(filter.toBlock, head)];
    if (from < oldest && rules.prunesSilently !== true) throw refusal("pruned");
    if (to - from + 1 > (rules.logRange ?? Number.POSITIVE_INFINITY)) throw refusal("range");
    if (isEmpty || from > head || to < oldest) return [];

    const range = { fromBlock: hex(Math.max(from, oldest)), toBlock: hex(Math.min(to, head)) };
    const logs = (await ask("eth_getLogs", [{ ...filter, ...range }])) as readonly unknown[];
    if (logs.length > (rules.mostLogs ?? Number.POSITIVE_INFINITY)) throw refusal("logs");
    return logs;
  };

  const answer = async ({ method, params = [] }: Call): Promise<unknown> => {
    if (rules.missing?.includes(method) === true)
      throw { code: -32_601, message: `the method ${method} does not exist/is not available` };
    if (method === "eth_chainId" && rules.chainId !== undefined) return `0x${rules.chainId.toString(16)}`;
    const head = Number(await ask("eth_blockNumber", [])) - (random() < 0.5 ? (rules.late ?? 0) : 0);
    if (method === "eth_getLogs") return await answerLogs(params[0] as LogFilter, head);

    const oldest = getOldest(head);
    const isBefore = async (block: unknown, first: number): Promise<boolean> =>
      first > 0 && (await getNumber(block)) < first;
    const statePosition = STATE_READS[method];
    if (statePosition !== undefined && (await isBefore(params[statePosition], oldest.state))) throw refusal("state");
    if (BLOCK_READS.test(method) && (await isBefore(params[0], oldest.block))) throw refusal("pruned");
    if (RECEIPT_READS.test(method) && (await isBefore(params[0], oldest.logs))) return answerPruned(null);

    if (method === "eth_getBlockByNumber") {
      const number = params[0] === "latest" ? head : Number(params[0]);
      // This includes tags other than `latest`.
      return number > head
        ? null
        : await ask(method, Number.isNaN(number) ? params : [hex(number), ...params.slice(1)]);
    }

    const result = await ask(method, params);
    if (!INDEX_READS.test(method)) return result;

    const minedIn = Object(result).blockNumber ?? "pending";
    if (await isBefore(minedIn, oldest.index)) return null;
    const isReceipt = method === "eth_getTransactionReceipt";
    return isReceipt && (await isBefore(minedIn, oldest.logs)) ? answerPruned(null) : result;
  };

  const server = createServer(async (request, response) => {
    // Browsers call it too.
    response.setHeader("access-control-allow-origin", "*").setHeader("access-control-allow-headers", "*");
    if (request.method === "OPTIONS") return void response.end();

    let text = "";
    for await (const chunk of request) text += chunk;
    const body = JSON.parse(text) as Call | readonly Call[];
    const calls = [body].flat() as readonly Call[];
    response.setHeader("content-type", "application/json");
    const refused = checkLimits(calls);
    if (refused !== undefined) {
      counts.refused += 1;
      const { status = 200, retryAfter, ...error } = refused;
      if (retryAfter !== undefined) response.setHeader("retry-after", retryAfter);
      response.statusCode = status;
      response.end(JSON.stringify({ jsonrpc: "2.0", id: null, error }));
      return;
    }
    const all = await Promise.all(
      calls.map(async (call) => {
        const frame = { jsonrpc: "2.0", id: call.id };
        try {
          return { ...frame, result: await answer(call) };
        } catch (error) {
          const failure = error as Partial<Refusal & { data: unknown }>;
          const { status = 200, code = -32_603, message = "internal error", data } = failure;
          // In a batch, one call's error doesn't set the status.
          if (!Array.isArray(body)) response.statusCode = status;
          return { ...frame, error: { code, message, ...(data === undefined ? {} : { data }) } };
        }
      }),
    );
    const responseText = JSON.stringify(Array.isArray(body) ? all : all[0]);
    if (random() >= (rules.cut ?? 0)) return void response.end(responseText);
    response.setHeader("content-length", responseText.length);
    response.write(responseText.slice(0, responseText.length / 2), () => response.destroy());
  });
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  return {
    url: `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
    counts,
    methods,
    change(next) {
      rules = next;
    },
    async close() {
      server.closeAllConnections();
      await new Promise<void>((resolve) => server.close(() => resolve()));
    },
  };
}

const hex = (number: number): string => `0x${number.toString(16)}`;

/** @param recent - Stands for all tags but `earliest`. */
function parseBlock(block: string | undefined, recent: number): number {
  if (block === "earliest") return 0;
  return block?.startsWith("0x") === true ? Number(block) : recent;
}
