import { getBackoffMs, type Logger, pause, ServerHealth } from "@quorate/core";
import { findHttpStatus, findRpcCode, listCauses, revertData } from "../rpc-errors.ts";

/** A JSON-RPC call. */
export type RpcCall = { readonly method: string; readonly params?: unknown };

/** An RPC endpoint that makes one attempt per call. */
export type Endpoint = {
  /** For logs, so without the API key that a URL may hold. */
  readonly name: string;
  readonly health: ServerHealth;
  send(call: RpcCall, signal: AbortSignal): Promise<unknown>;
  /** Whether its rate limiter has already waited out this error for as long as is useful. */
  isThrottled?(error: unknown): boolean;
};

type Options = { readonly retries: number; readonly signal: AbortSignal; readonly logger: Logger };
type Failure = { readonly endpoint: Endpoint; readonly error: unknown };
type Outcome = Failure | { readonly endpoint: Endpoint; readonly value: unknown };
type Round = { readonly value: unknown } | { readonly failures: readonly Failure[] };

const BACKOFF_MS = { first: 75, max: 2_000 } as const;
/** No retry starts later than this, so a call waits for two timeouts at most. */
const RETRY_WINDOW_MS = 20_000;
/** Unknown error, internal error, and three for an exceeded limit. */
const TRANSIENT_CODES = [-1, -32_603, -32_005, -32_007, 429];
const TRANSACTION_REJECTED = -32_003;

/** Returns the first result from any endpoint. This is the only place that repeats a failed call. */
export async function sendWithFailover(
  endpoints: readonly Endpoint[],
  call: RpcCall,
  options: Options,
): Promise<unknown> {
  const { retries, signal, logger } = options;
  const deadline = performance.now() + RETRY_WINDOW_MS;

  for (let attempt = 1; ; attempt++) {
    const round = await askInTurn(endpoints, call, options);
    if ("value" in round) return round.value;

    const passing = round.failures.find(isTransient);
    const isOver = attempt > retries || performance.now() > deadline;
    const failure = pickFailure(call, round.failures);
    const isRefused = findRpcCode(failure.error) !== undefined && !isTransient(failure);
    if (passing === undefined || isOver || isRefused) throw failure.error;

    logger.info("rpc.retry", { endpoint: passing.endpoint.name, method: call.method, attempt });
    await pause(getBackoffMs(attempt, BACKOFF_MS.first, BACKOFF_MS.max), signal);
  }
}

/** Asks each endpoint once, moving on when one fails or is late. */
async function askInTurn(endpoints: readonly Endpoint[], call: RpcCall, { signal, logger }: Options): Promise<Round> {
  const { method } = call;
  const open = new Map<Endpoint, Promise<Outcome>>();
  let queue = endpoints.toSorted((a, b) => Number(a.health.isLate) - Number(b.health.isLate));
  const failures: Failure[] = [];

  while (queue.length + open.size > 0) {
    const next = queue.shift();
    if (next !== undefined) open.set(next, settle(next, call, signal));

    // One endpoint's rejection of a transaction means nothing while another may still accept it.
    const outcome = await race([...open.values()], queue.length > 0 && !isBroadcast(call));
    signal.throwIfAborted();

    if (outcome !== undefined) {
      if ("value" in outcome) return outcome;
      if (isFinal(method, outcome.error)) throw outcome.error;

      open.delete(outcome.endpoint);
      failures.push(outcome);
      const isResponse = findRpcCode(outcome.error) !== undefined;
      if (isResponse) queue = queue.filter(({ health }) => !(health.isSilent && health.isLate));
    }
    if (queue.length > 0) logger.debug("rpc.failover", { endpoint: next?.name, method });
  }
  return { failures };
}

function settle(endpoint: Endpoint, call: RpcCall, signal: AbortSignal): Promise<Outcome> {
  return endpoint.send(call, signal).then(
    (value) => ({ endpoint, value }),
    (error: unknown) => ({ endpoint, error }),
  );
}

/** Returns the next outcome, or undefined when it's time to hedge. */
function race(open: readonly Promise<Outcome>[], mayHedge: boolean): Promise<Outcome | undefined> {
  return new Promise((resolve) => {
    const timer = mayHedge ? setTimeout(() => resolve(undefined), ServerHealth.LATE_MS) : undefined;
    void Promise.race(open)
      .then(resolve)
      .finally(() => clearTimeout(timer));
  });
}

/** Whether an error is the call's result, so that asking elsewhere is pointless. */
function isFinal(method: string, error: unknown): boolean {
  const code = findRpcCode(error);
  if (code === undefined) return false;

  // viem only tries that method, and manages without it.
  return method === "eth_fillTransaction" || code === TRANSACTION_REJECTED || revertData(error) !== undefined;
}

function isBroadcast({ method }: RpcCall): boolean {
  return method.startsWith("eth_send");
}

/** A response says more than a later broken connection, unless that may have carried a transaction. */
function pickFailure(call: RpcCall, failures: readonly Failure[]): Failure {
  const telling = failures.findLast(({ error }) => isBroadcast(call) || findRpcCode(error) !== undefined);
  return telling ?? (failures.at(-1) as Failure);
}

function isTransient({ endpoint, error }: Failure): boolean {
  const isSkipped = [...listCauses(error)].some(({ name }) => name === "SilentServerError");
  if (isSkipped || endpoint.isThrottled?.(error)) return false;

  const code = findRpcCode(error);
  const status = findHttpStatus(error);
  if (status !== undefined) return status === 408 || status === 429 || status >= 500;
  return code === undefined || TRANSIENT_CODES.includes(code);
}
