// A small chain behind three RPC endpoints and a stubbed `fetch`, in simulated time. One endpoint can turn bad.
import type { TestContext } from "node:test";
import { bloomOf } from "@quorate/chain/internal";
import { pause } from "@quorate/core/internal";
import { type Random, testAddress, testHash } from "@quorate/testkit";
import { type Hex, keccak256, numberToHex, pad, parseTransaction } from "viem";
import { skipWaits } from "../../../packages/sdk/src/testing/skip-waits.ts";

export const CHAIN_ID = 31_337;
/** Emits an event for each transaction. Every call to it returns their number, as does every balance. */
export const COUNTER: Hex = testAddress(0xc0);
/** Every call to it reverts with this data. */
export const REVERTER = { address: testAddress(0xde), data: "0xdeadbeef" } as const;

export type Fault =
  | { readonly kind: "error"; readonly status: number; readonly error: object; readonly retryAfter?: string }
  | { readonly kind: "body"; readonly status: number; readonly body: string }
  | { readonly kind: "delay"; readonly ms: number }
  | { readonly kind: "stale"; readonly forwards: boolean }
  | { readonly kind: "ahead" }
  | { readonly kind: "down" };

const STATUSES = [200, 200, 200, 400, 401, 402, 403, 404, 408, 413, 429, 429, 500, 502, 503];
const CODES = [-32_700, -32_601, -32_602, -32_603, -32_000, -32_003, -32_005, -32_007, -32_016, -1, 3, 429, 4_001];
const MESSAGES = [
  "daily request limit reached",
  "rate limit exceeded",
  "block range is too large",
  "missing trie node",
  "method not found",
  "insufficient funds",
  "nonce too low",
  "already known",
  "no",
];
const RESULTS = ["null", "42", '"junk"', "{}", "[]", "[{}]", "true"];
const BODIES = ["", "<html>Sorry</html>", "null", "[]", "{}", '{"result":', '{"error":"no"}'];

export const FAULTS: Readonly<Record<string, (random: Random) => Fault>> = {
  "an error": ({ pick, integer }) => ({
    kind: "error",
    status: pick(STATUSES),
    error: { code: pick([...CODES, integer(-33_000, 6_000)]), message: pick(MESSAGES) },
  }),
  "a rate limit": ({ pick }) => ({
    kind: "error",
    status: 429,
    error: { code: pick(CODES), message: "too many requests" },
    retryAfter: pick(["0", "5", "60", "3600"]),
  }),
  "a page that isn't JSON-RPC": ({ pick }) => ({ kind: "body", status: pick(STATUSES), body: pick(BODIES) }),
  "a malformed result": ({ pick }) => ({ kind: "body", status: 200, body: `{"result":${pick(RESULTS)}}` }),
  "a delay": ({ pick }) =>
    pick<Fault>([{ kind: "down" }, ...[1_500, 3_000, 12_000, 1e9].map((ms) => ({ kind: "delay", ms }) as const)]),
  "another head": ({ pick }) =>
    pick<Fault>([{ kind: "stale", forwards: true }, { kind: "stale", forwards: false }, { kind: "ahead" }]),
};

type Call = { readonly id: number; readonly method: string; readonly params?: readonly unknown[] };
type Mined = { readonly hash: Hex; readonly block: number };

export type Endpoints = {
  readonly urls: readonly string[];
  /** The chain's transactions. */
  readonly mined: readonly Mined[];
  /** Adds a transaction that didn't come through an endpoint. */
  mine(): void;
  /** From now on, this endpoint has this fault. */
  spoil(position: number, fault: Fault): void;
};

type Fetch = (url: string, init: { body: string; signal: AbortSignal }) => Promise<Response>;

/** Replaces time and `fetch`. Call it once: a client's leftover timer would corrupt the next simulation. */
export function simulate(t: TestContext): () => Endpoints {
  const routes = new Map<string, Fetch>();
  skipWaits(t, 20);
  t.mock.method(globalThis, "fetch", (...[url, init]: Parameters<Fetch>) => routes.get(url)?.(url, init));
  return () => startChain(routes);
}

/** Starts a chain with a block every second. */
function startChain(routes: Map<string, Fetch>): Endpoints {
  const start = performance.now();
  const urls = [1, 2, 3].map((port) => `http://127.0.0.1:${port}/${crypto.randomUUID()}`);
  const getHead = (): number => 100 + Math.floor((performance.now() - start) / 1_000);
  const mined: Mined[] = [];
  let bad: { readonly url: unknown; readonly fault: Fault; readonly head: number } | undefined;

  const respond = (url: string, call: Call): object => {
    const fault = bad?.url === url ? bad.fault : undefined;
    const isBroadcast = call.method === "eth_sendRawTransaction";
    if (fault?.kind === "ahead" && call.method === "eth_blockNumber") return { result: "0xffffff" };
    if (fault?.kind === "stale" && isBroadcast && !fault.forwards)
      return { result: keccak256(call.params?.[0] as Hex) };

    const head = fault?.kind === "stale" && !isBroadcast ? (bad?.head as number) : getHead();
    try {
      return { result: answer(call, head, mined) };
    } catch (error) {
      return { error };
    }
  };

  const handle: Fetch = async (url, { body, signal }) => {
    const fault = bad?.url === url ? bad.fault : undefined;
    if (fault?.kind === "down") throw new TypeError("fetch failed");
    if (fault?.kind === "delay") await pause(fault.ms, signal);
    if (fault?.kind === "body") return new Response(fault.body, { status: fault.status });
    if (fault?.kind === "error") {
      const headers = { "retry-after": fault.retryAfter ?? "" };
      return Response.json({ error: fault.error }, { status: fault.status, headers });
    }

    const calls = JSON.parse(body) as Call | Call[];
    const frame = (call: Call): object => ({ id: call.id, ...respond(url, call) });
    return Response.json(Array.isArray(calls) ? calls.map(frame) : frame(calls));
  };
  for (const url of urls) routes.set(url, handle);

  const spoil = (position: number, fault: Fault): void => {
    bad = { url: urls[position], fault, head: getHead() };
  };
  return { urls, mined, spoil, mine: () => mined.push({ hash: testHash(2), block: getHead() + 1 }) };
}

/** Answers as a node whose latest block is `head`. Throws a JSON-RPC error. */
function answer({ method, params = [] }: Call, head: number, mined: Mined[]): unknown {
  const toBlock = (tag: unknown): number => (/^0x/.test(`${tag}`) ? Number(tag) : head);
  const count = (tag: unknown): Hex => numberToHex(mined.filter(({ block }) => block <= toBlock(tag)).length);
  const [first, second] = params as [Record<string, string> & Hex, unknown];
  const found = mined.find(({ hash, block }) => hash === first && block <= head);

  switch (method) {
    case "eth_chainId":
      return numberToHex(CHAIN_ID);
    case "eth_blockNumber":
      return numberToHex(head);
    case "eth_getBlockByNumber":
    case "eth_getBlockByHash":
      return toBlock(first) > head ? null : buildBlock(toBlock(first), mined);
    case "eth_getBalance":
    case "eth_getTransactionCount":
      return count(second);
    case "eth_call":
    case "eth_estimateGas":
      if (first.to?.toLowerCase() === REVERTER.address.toLowerCase())
        throw { code: 3, message: "execution reverted", data: REVERTER.data };
      return method === "eth_call" ? pad(count(second)) : "0x5208";
    case "eth_getCode":
    case "eth_gasPrice":
    case "eth_maxPriorityFeePerGas":
      return "0x60";
    case "eth_getLogs": {
      const [from, to] = [toBlock(first.blockHash ?? first.fromBlock), toBlock(first.blockHash ?? first.toBlock)];
      return mined.filter(({ block }) => block >= from && block <= Math.min(to, head)).map(buildLog);
    }
    case "eth_getTransactionByHash":
      return found === undefined ? null : { hash: found.hash, input: "0x" };
    case "eth_getTransactionReceipt":
      return found === undefined ? null : { ...buildLog(found), status: "0x1", gasUsed: "0x5208", logs: [] };
    case "eth_sendRawTransaction":
      if (mined.some(({ hash }) => hash === keccak256(first))) throw { code: -32_000, message: "already known" };
      if ((parseTransaction(first).nonce ?? 0) !== mined.length) throw { code: -32_000, message: "nonce too low" };
      mined.push({ hash: keccak256(first), block: head + 1 });
      return keccak256(first);
    default:
      throw { code: -32_601, message: "method not found" };
  }
}

const EVENT = { address: COUNTER, topics: [testHash(1)] } as const;
const BLOOMS = { empty: bloomOf([]), withEvent: bloomOf([EVENT]) };

/** A block's hash is its number. */
function buildBlock(number: number, mined: readonly Mined[]): object {
  return {
    number: numberToHex(number),
    hash: pad(numberToHex(number)),
    parentHash: pad(numberToHex(Math.max(0, number - 1))),
    timestamp: numberToHex(1_700_000_000 + number),
    logsBloom: mined.some(({ block }) => block === number) ? BLOOMS.withEvent : BLOOMS.empty,
    baseFeePerGas: "0x7",
    gasLimit: "0x1c9c380",
    transactions: [],
  };
}

function buildLog({ hash, block }: Mined): object {
  const position = { blockNumber: numberToHex(block), blockHash: pad(numberToHex(block)), transactionIndex: "0x0" };
  return { ...EVENT, ...position, data: "0x", transactionHash: hash, logIndex: "0x0" };
}
