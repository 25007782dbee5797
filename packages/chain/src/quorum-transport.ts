import { canonicalJson } from "@quorate/core/internal";
import { createTransport, type Hex, type Transport } from "viem";
import { NodesDisagreeError, NodesSilentError } from "./errors.ts";
import { revertData } from "./rpc-errors.ts";
import { logRangeOf } from "./sources/call-limiter.ts";

/** Options of {@link quorumTransport}. */
export type RpcQuorumOptions = {
  /** How many RPC endpoints must agree. Default: 2. */
  readonly agreement?: number;
};

type RpcRequest = { readonly method: string; readonly params?: unknown };
type SendRequest = (rpcRequest: RpcRequest) => Promise<unknown>;
/** One endpoint's response, and the key that it's compared by. */
type RpcOutcome = { readonly key: string; readonly value: unknown } | { readonly key: string; readonly error: unknown };

/** How many blocks an endpoint may lag behind the newest head before its state counts as stale. */
const MAX_LAG = 32;

/** Position of each method's block parameter. */
const blockParameter: Readonly<Record<string, number>> = {
  eth_call: 1,
  eth_getBalance: 1,
  eth_getBlockByNumber: 0,
  eth_getCode: 1,
  eth_getTransactionCount: 1,
};

const HEADER_FIELDS = ["number", "hash", "parentHash", "timestamp", "baseFeePerGas", "logsBloom", "receiptsRoot"];

/** Fields to compare in object results. Clients add fields of their own, and those aren't returned. */
const comparedFields: Readonly<Record<string, readonly string[]>> = {
  eth_getBlockByNumber: HEADER_FIELDS,
  eth_getHeaderByNumber: HEADER_FIELDS,
  eth_getLogs: [
    "address",
    "topics",
    "data",
    "blockNumber",
    "blockHash",
    "transactionHash",
    "transactionIndex",
    "logIndex",
  ],
  eth_getTransactionByBlockNumberAndIndex: ["hash", "blockNumber", "from", "to", "input"],
  eth_getTransactionByHash: ["hash", "blockNumber", "from", "to", "input"],
};

/**
 * A read-only viem transport that returns a result only if enough RPC endpoints agree on it. Heads often differ by a
 * block or two, so a disputed read of the latest state is retried at the newest block that enough endpoints have.
 *
 * @param transports One per endpoint, ideally from different operators.
 * @returns A transport that rejects with `NODES_DISAGREE` if endpoints contradict each other, and with `NODES_SILENT`
 *   if too few respond.
 */
export function quorumTransport(transports: readonly Transport[], { agreement = 2 }: RpcQuorumOptions = {}): Transport {
  return ({ chain, timeout }) => {
    const nodes = transports.map((transport) =>
      transport({ chain, retryCount: 1, ...(timeout === undefined ? {} : { timeout }) }),
    );
    const request = (rpcRequest: RpcRequest, options?: { readonly signal?: AbortSignal }): Promise<unknown> => {
      const asks = nodes.map(
        (node): SendRequest =>
          (each) =>
            node.request(each as never, options),
      );
      return requestWithQuorum(asks, rpcRequest, agreement);
    };

    return createTransport(
      {
        key: "agreeing",
        name: "nodes that agree",
        type: "agreeing",
        retryCount: 0,
        request: request as never,
      },
      { logRange: logRangeOf(nodes[0]?.value) },
    );
  };
}

async function requestWithQuorum(
  asks: readonly SendRequest[],
  rpcRequest: RpcRequest,
  agreement: number,
): Promise<unknown> {
  const first = await compare(asks, rpcRequest, agreement);
  if ("agreed" in first) return settle(first.agreed);
  if (first.answered < agreement)
    throw new NodesSilentError(rpcRequest.method, first.answered, agreement, first.failure);
  for (const height of await findCommonHeights(asks, rpcRequest, agreement)) {
    const again = await compare(asks, atBlock(rpcRequest, height), agreement);
    if ("agreed" in again) return settle(again.agreed);
  }
  throw new NodesDisagreeError(rpcRequest.method, agreement);
}

function settle(answer: RpcOutcome): unknown {
  if ("error" in answer) throw answer.error;
  return answer.value;
}

type Comparison =
  | { readonly agreed: RpcOutcome }
  /** `failure` is the error of an endpoint that didn't respond. */
  | { readonly answered: number; readonly failure?: unknown };

/** Queries all endpoints in parallel, and returns as soon as there is a quorum. */
function compare(asks: readonly SendRequest[], rpcRequest: RpcRequest, agreement: number): Promise<Comparison> {
  return new Promise((resolve) => {
    const answers: RpcOutcome[] = [];
    let failure: unknown;
    let open = asks.length;
    const close = (): void => {
      open -= 1;
      if (open === 0) resolve({ answered: answers.length, failure });
    };
    if (open === 0) resolve({ answered: 0 });
    for (const ask of asks) {
      void sendRequest(ask, rpcRequest).then(
        (answer) => {
          answers.push(answer);
          if (answers.filter(({ key }) => key === answer.key).length >= agreement) resolve({ agreed: answer });
          close();
        },
        (error: unknown) => {
          failure = error;
          close();
        },
      );
    }
  });
}

async function sendRequest(ask: SendRequest, rpcRequest: RpcRequest): Promise<RpcOutcome> {
  try {
    const value = pickComparedFields(rpcRequest.method, await ask(rpcRequest));
    return { key: canonicalJson(value ?? null).toLowerCase(), value };
  } catch (error) {
    // A revert is a result. An error of the endpoint itself isn't.
    const reason = revertData(error);
    if (reason === undefined) throw error;
    return { key: `revert ${reason.toLowerCase()}`, error };
  }
}

function pickComparedFields(method: string, value: unknown): unknown {
  const fields = comparedFields[method];
  if (fields === undefined || typeof value !== "object" || value === null) return value;
  const pick = (item: Readonly<Record<string, unknown>>): unknown =>
    Object.fromEntries(fields.map((field) => [field, item[field]]));
  return Array.isArray(value) ? value.map(pick) : pick(value as Readonly<Record<string, unknown>>);
}

/** Block numbers that enough endpoints have, newest first. Empty unless the request reads the latest state. */
async function findCommonHeights(
  asks: readonly SendRequest[],
  rpcRequest: RpcRequest,
  agreement: number,
): Promise<readonly number[]> {
  const position = blockParameter[rpcRequest.method];
  const tag = position === undefined ? undefined : (rpcRequest.params as readonly unknown[] | undefined)?.[position];
  if (position === undefined || (tag !== undefined && tag !== "latest" && tag !== "pending")) return [];
  const found = await Promise.allSettled(asks.map((ask) => ask({ method: "eth_blockNumber", params: [] })));
  const heights = found
    .flatMap((head) => (head.status === "fulfilled" ? [Number(head.value)] : []))
    .filter(Number.isSafeInteger)
    .sort((a, b) => b - a);
  // Measure from the newest head, so that a lagging endpoint can't force a read of stale state.
  const newest = heights[0] ?? 0;
  return [...new Set(heights.slice(agreement - 1))].filter((height) => newest - height <= MAX_LAG);
}

function atBlock(rpcRequest: RpcRequest, height: number): RpcRequest {
  const params = [...((rpcRequest.params as readonly unknown[] | undefined) ?? [])];
  params[blockParameter[rpcRequest.method] as number] = `0x${height.toString(16)}` satisfies Hex;
  return { ...rpcRequest, params };
}
