import { canonicalJson } from "@quorate/core";
import { createTransport, type Hex, type Transport } from "viem";
import { NodesDisagreeError, NodesSilentError } from "./errors.ts";
import { revertData } from "./node-errors.ts";
import { logRangeOf } from "./sources/node-transport.ts";

/** Settings of {@link quorumTransport}. */
export type RpcQuorumOptions = {
  /** Nodes that must say the same. Default 2. */
  readonly agreement?: number;
};

type RpcRequest = { readonly method: string; readonly params?: unknown };
type SendRequest = (rpcRequest: RpcRequest) => Promise<unknown>;
/** What one node said, and what of it is compared. */
type RpcOutcome = { readonly key: string; readonly value: unknown } | { readonly key: string; readonly error: unknown };

/** Blocks by which the heads of nodes may differ: older state is no answer about now. */
const MAX_LAG = 32;

/** Where the parameter stands that names a block. */
const blockParameter: Readonly<Record<string, number>> = {
  eth_call: 1,
  eth_getBalance: 1,
  eth_getBlockByNumber: 0,
  eth_getCode: 1,
  eth_getTransactionCount: 1,
};

/** Fields of answers that are objects: nodes add others, each its own. What is not compared is not passed on. */
const comparedFields: Readonly<Record<string, readonly string[]>> = {
  eth_getBlockByNumber: ["number", "hash", "parentHash", "timestamp", "baseFeePerGas", "logsBloom"],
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
  eth_getTransactionByHash: ["hash", "blockNumber", "from", "to", "input"],
};

/**
 * A transport that believes what several nodes say alike. Heads differ by a block or two: a question about the newest
 * state that gets different answers is asked again about the newest block that enough of the nodes have. For reading
 * only.
 *
 * @param transports - one a node, of different operators
 * @param options - how many must agree
 * @returns a transport for any client of viem; it rejects with `NODES_DISAGREE` when nodes contradict each other, and
 *   with `NODES_SILENT` when fewer answer than have to agree
 */
export function quorumTransport(transports: readonly Transport[], { agreement = 2 }: RpcQuorumOptions = {}): Transport {
  return ({ chain, timeout }) => {
    const nodes = transports.map((transport) =>
      transport({ chain, retryCount: 1, ...(timeout === undefined ? {} : { timeout }) }),
    );
    const asks = nodes.map(({ request }) => request as unknown as SendRequest);
    return createTransport(
      {
        key: "agreeing",
        name: "nodes that agree",
        type: "agreeing",
        retryCount: 0,
        request: ((rpcRequest: RpcRequest) => requestWithQuorum(asks, rpcRequest, agreement)) as never,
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
  /** `failure`: of a node that gave no answer. */
  | { readonly answered: number; readonly failure?: unknown };

/** Asks all at once, and waits for no more than it needs. */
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
    // That a contract refuses is an answer; that a node does not want to, or cannot, is none.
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

/** Blocks that enough nodes have, the newest first; none for questions that do not name the newest state. */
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
  // Measured from the newest: a node that names an old block must not make the others speak about old state.
  const newest = heights[0] ?? 0;
  return [...new Set(heights.slice(agreement - 1))].filter((height) => newest - height <= MAX_LAG);
}

function atBlock(rpcRequest: RpcRequest, height: number): RpcRequest {
  const params = [...((rpcRequest.params as readonly unknown[] | undefined) ?? [])];
  params[blockParameter[rpcRequest.method] as number] = `0x${height.toString(16)}` satisfies Hex;
  return { ...rpcRequest, params };
}

/** @deprecated Use {@link quorumTransport}. */
export const agreeing: typeof quorumTransport = quorumTransport;

/** @deprecated Use {@link RpcQuorumOptions}. */
export type AgreeingOptions = RpcQuorumOptions;
