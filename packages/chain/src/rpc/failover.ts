import { getBackoffMs, type Logger, pause, ServerHealth } from "@quorate/core/internal";
import { type Endpoint, isBroadcast, type MayWait, type RpcCall } from "./endpoint.ts";
import {
  type Failure,
  isNodeError,
  isRefusal,
  isThrottled,
  isTransient,
  isWorthRetrying,
  pickError,
} from "./failures.ts";
import { awaitFirstCheck, checkHeads, isBehind } from "./heads.ts";
import { isResult } from "./results.ts";

/** Options of {@link sendWithFailover}. */
export type FailoverOptions = {
  readonly retries: number;
  readonly signal: AbortSignal;
  readonly logger: Logger;
  /** Whether to wait out an endpoint's rate limit when no other endpoint is left. */
  readonly mayWait: (endpoint: Endpoint, lockoutMs: number) => boolean;
};

type Outcome = Failure | { readonly endpoint: Endpoint; readonly value: unknown };
type Round = { readonly value: unknown } | { readonly failures: readonly Failure[] };

const BACKOFF_MS = { first: 75, max: 2_000 } as const;
/** No retry starts later than this, so a call waits for two timeouts at most. */
const RETRY_WINDOW_MS = 20_000;

/** Replaces the answer of an endpoint that is to be asked again after the others. */
const BEHIND = Symbol();

/** For an endpoint that would only give a second opinion. */
export const mayWaitBriefly: MayWait = (lockoutMs) => lockoutMs <= 15_000;

/** Returns the first result from any endpoint, or throws its revert. This is the only place that repeats a failed call. */
export async function sendWithFailover(
  endpoints: readonly Endpoint[],
  call: RpcCall,
  options: FailoverOptions,
): Promise<unknown> {
  const { retries, signal, logger } = options;
  const deadline = performance.now() + RETRY_WINDOW_MS;

  for (let attempt = 1; ; attempt++) {
    let round = await ask(endpoints, call, options);
    if ("value" in round) return round.value;

    const mayRetry = (failures: readonly Failure[]): boolean =>
      attempt <= retries && performance.now() <= deadline && isWorthRetrying(failures);
    if (!mayRetry(round.failures)) round = await waitOutLimits(round.failures, call, options);
    if ("value" in round) return round.value;
    if (!mayRetry(round.failures)) throw pickError(round.failures);

    const endpoint = round.failures.find(isTransient)?.endpoint.name;
    logger.info("rpc.retry", { endpoint, method: call.method, attempt });
    await pause(getBackoffMs(attempt, BACKOFF_MS.first, BACKOFF_MS.max), signal);
  }
}

/** Gives each endpoint one try. */
function ask(endpoints: readonly Endpoint[], call: RpcCall, options: FailoverOptions): Promise<Round> {
  // An endpoint may accept a transaction and pass it on to nobody. A signed one can safely be sent to all.
  if (call.method === "eth_sendRawTransaction" && endpoints.length > 1)
    return askAtOnce(endpoints, call, options.signal, () => mayWaitBriefly);

  return askInTurn(endpoints, call, options);
}

/** Asks the most useful endpoint first, and moves on when one fails or is late. */
async function askInTurn(endpoints: readonly Endpoint[], call: RpcCall, options: FailoverOptions): Promise<Round> {
  const { signal, logger } = options;
  checkHeads(endpoints, signal);

  const open = new Map<Endpoint, Promise<Outcome>>();
  const failures: Failure[] = [];
  let queue = endpoints.toSorted(compareEndpoints);

  while (queue.length + open.size > 0) {
    // The heads may have arrived since the call began.
    queue.sort(putBehindLast);
    const next = open.size === 0 || mayHedge(queue[0], call) ? queue.shift() : undefined;
    if (next !== undefined) open.set(next, askUnlessBehind(next, call, signal));

    const outcome = await race([...open.values()], mayHedge(queue[0], call) ? ServerHealth.LATE_MS : undefined);
    signal.throwIfAborted();

    if (outcome !== undefined) {
      if (isAnswered(call, outcome)) return outcome;

      open.delete(outcome.endpoint);
      if (outcome.error === BEHIND) queue.push(outcome.endpoint);
      else failures.push(outcome);
      // A hung endpoint's second opinion isn't worth another wait.
      if (isRefusal(outcome)) queue = queue.filter(({ health }) => !(health.isSilent && health.isLate));
    }
    if (queue.length > 0) logger.debug("rpc.failover", { endpoint: next?.name, method: call.method });
  }
  return { failures };
}

/**
 * Whether to ask an endpoint while another still has the call. A slow answer is better than an old one, and a
 * transaction that the node signs must not be sent twice.
 */
function mayHedge(endpoint: Endpoint | undefined, call: RpcCall): boolean {
  return endpoint !== undefined && !isBehind(endpoint) && !isBroadcast(call);
}

function putBehindLast(a: Endpoint, b: Endpoint): number {
  return Number(isBehind(a)) - Number(isBehind(b));
}

/** Equally useful endpoints stay in the order of preference. */
function compareEndpoints(a: Endpoint, b: Endpoint): number {
  return (
    putBehindLast(a, b) ||
    Number(a.health.isLate) - Number(b.health.isLate) ||
    Number(a.health.isSlow) - Number(b.health.isSlow) ||
    a.health.failures - b.health.failures
  );
}

/** Drops the answer of an endpoint that turns out to be behind. One that was known to be is the last resort. */
async function askUnlessBehind(endpoint: Endpoint, call: RpcCall, signal: AbortSignal): Promise<Outcome> {
  const mayBeStale = !isBehind(endpoint) && call.method !== "eth_chainId" && !isBroadcast(call);
  const outcome = await settle(endpoint, call, signal);
  if (!mayBeStale || ("error" in outcome && !isResult(call, outcome.error))) return outcome;

  await awaitFirstCheck(endpoint);
  return isBehind(endpoint) ? { endpoint, call, error: BEHIND } : outcome;
}

/** Asks all endpoints, and doesn't wait for the others once one has answered. */
async function askAtOnce(
  endpoints: readonly Endpoint[],
  call: RpcCall,
  signal: AbortSignal,
  getPatience: (endpoint: Endpoint) => MayWait,
): Promise<Round> {
  const open = new Map(endpoints.map((each) => [each, settle(each, call, signal, getPatience(each))]));
  const failures: Failure[] = [];

  while (open.size > 0) {
    const outcome = await Promise.race(open.values());
    signal.throwIfAborted();
    if (isAnswered(call, outcome)) return outcome;

    open.delete(outcome.endpoint);
    failures.push(outcome);
  }
  return { failures };
}

/** Waits for the endpoints that limit the rate, since no other is left. Those that may recover are still tried. */
async function waitOutLimits(failures: readonly Failure[], call: RpcCall, options: FailoverOptions): Promise<Round> {
  const throttled = failures.filter(isThrottled).map(({ endpoint }) => endpoint);
  const recovering = failures.filter(isTransient).map(({ endpoint }) => endpoint);
  const others = failures.filter((failure) => !isThrottled(failure));
  if (throttled.length === 0) return { failures };

  const done = new AbortController();
  const signal = AbortSignal.any([options.signal, done.signal]);
  const getPatience = (endpoint: Endpoint): MayWait =>
    others.some(isNodeError) ? mayWaitBriefly : (lockoutMs) => options.mayWait(endpoint, lockoutMs);

  try {
    const waiting = askAtOnce(throttled, call, signal, getPatience);
    for (;;) {
      const round = await race([waiting], recovering.length > 0 ? BACKOFF_MS.max : undefined);
      if (round !== undefined) return "value" in round ? round : { failures: [...others, ...round.failures] };

      const again = await Promise.race([waiting, ask(recovering, call, { ...options, signal })]);
      if ("value" in again) return again;
    }
  } finally {
    done.abort();
  }
}

/** Whether an outcome ends the call. One endpoint's verdict on a transaction doesn't. @throws A read's revert. */
function isAnswered(call: RpcCall, outcome: Outcome): outcome is Exclude<Outcome, Failure> {
  if ("value" in outcome) return true;
  if (!isBroadcast(call) && isResult(call, outcome.error)) throw outcome.error;
  return false;
}

function settle(endpoint: Endpoint, call: RpcCall, signal: AbortSignal, mayWait?: MayWait): Promise<Outcome> {
  return endpoint.send(call, signal, mayWait).then(
    (value) => ({ endpoint, value }),
    (error: unknown) => ({ endpoint, call, error }),
  );
}

/** Returns the next outcome, or undefined after the timeout. */
function race<T>(open: readonly Promise<T>[], timeoutMs: number | undefined): Promise<T | undefined> {
  let timer: ReturnType<typeof setTimeout> | undefined;
  const timeout = new Promise<undefined>((resolve) => {
    if (timeoutMs !== undefined) timer = setTimeout(() => resolve(undefined), timeoutMs);
  });
  return Promise.race([...open, timeout]).finally(() => clearTimeout(timer));
}
