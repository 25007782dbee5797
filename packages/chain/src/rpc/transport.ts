// The one place where RPC URLs become viem transports. The import check forbids another.

import {
  checkOptions,
  endpointName,
  getServerHealth,
  type Logger,
  type NodeLimits,
  type OptionNames,
  ServerHealth,
  silentLogger,
} from "@quorate/core/internal";
import { createPublicClient, createTransport, http, type PublicClient, type Transport } from "viem";
import { isEndpointAnswer } from "../rpc-errors.ts";
import { type CallLimiter, createCallLimiter, getKnownLogRange } from "../sources/call-limiter.ts";
import { parseRpcLimitError } from "../sources/limit-errors.ts";
import { type Endpoint, isFailing, type RpcCall } from "./endpoint.ts";
import { mayWaitBriefly, sendWithFailover } from "./failover.ts";
import { redactError } from "./redact.ts";
import { isResult, requireResult } from "./results.ts";

/** Options of {@link rpcTransport} and {@link rpcEndpoints}. */
export type RpcTransportOptions = {
  readonly limits?: NodeLimits | undefined;
  /** Receives `rpc.retry` and `rpc.failover`. */
  readonly logger?: Logger | undefined;
  /** Returns the signal that aborts a call that starts now. */
  readonly getSignal?: (() => AbortSignal | undefined) | undefined;
  /** Replaces `fetch` for an endpoint. */
  readonly createFetch?: ((url: string) => typeof fetch) | undefined;
  /** How often a call is repeated after a transient failure. Default: 5, or 3 at an endpoint that is asked on its own. */
  readonly retries?: number | undefined;
  /** The limit for one request. Default: 15 s. */
  readonly timeoutMs?: number | undefined;
  /**
   * Whether to wait out an endpoint's rate limit when no other endpoint is left. Default: yes, for 16 refusals.
   *
   * @param lockoutMs How long it will have refused every call when this pause ends.
   */
  readonly mayWait?: ((host: string, lockoutMs: number) => boolean) | undefined;
};

const TIMEOUT_MS = 15_000;
const RETRIES = { all: 5, one: 3 } as const;

/** `value` holds what viem shows as `client.transport`. */
type HttpEndpoint = Endpoint & { readonly value: object | undefined };
/** An endpoint's rate limiter, and what is known about its limits. */
type Limits = Pick<Endpoint, "findLimit"> & { readonly limit: CallLimiter; readonly value?: object };
type OpenLimits = (url: string, limits: NodeLimits | undefined) => Limits;

const RPC_TRANSPORT_OPTIONS: OptionNames<RpcTransportOptions> = {
  limits: true,
  logger: true,
  getSignal: true,
  createFetch: true,
  retries: true,
  timeoutMs: true,
  mayWait: true,
};

/**
 * A viem transport for a chain's RPC endpoints, in order of preference. Only a well-formed result or a revert ends a
 * read. An endpoint that gives anything else, is late, or is behind two others goes last. A signed transaction is sent
 * to all of them. `quorumRead` can compare their answers.
 *
 * @param urls At least one. Two spellings of a URL count as one endpoint.
 */
export function rpcTransport(urls: readonly string[], options: RpcTransportOptions = {}): Transport {
  checkOptions("rpcTransport", options, RPC_TRANSPORT_OPTIONS);
  return combine(urls, options, openLimited);
}

/** {@link rpcTransport} without the rate limiter's 6 kB, for a small bundle that makes only a few calls. */
export function lightRpcTransport(
  urls: readonly string[],
  options: Omit<RpcTransportOptions, "limits"> = {},
): Transport {
  return combine(urls, options, openUnlimited);
}

/** One transport for each URL, for callers that compare answers. One that hangs refuses calls while another is up. */
export function rpcEndpoints(urls: readonly string[], options: RpcTransportOptions = {}): readonly Transport[] {
  const endpoints = createEndpoints(urls, options, openLimited);
  const failover = rpcTransport(urls, options);
  return endpoints.map((endpoint) => toSingleTransport(endpoint, endpoints, options, { failover }));
}

/** Whether a client's endpoint is keeping requests waiting. Only those of {@link rpcEndpoints} can tell. */
export function isEndpointLate(client: { readonly transport?: object }): boolean {
  const { health } = (client.transport ?? {}) as Partial<Endpoint>;
  return health?.isLate === true;
}

/** A client that chooses among the endpoints of some clients. Undefined unless they are all from {@link rpcEndpoints}. */
export function getFailoverClient(clients: readonly { readonly transport?: object }[]): PublicClient | undefined {
  const [transport, ...rest] = clients.map((client) => Object(client.transport).failover as Transport | undefined);
  const isOneSet = transport !== undefined && rest.every((other) => other === transport);
  return isOneSet ? createPublicClient({ transport }) : undefined;
}

const openLimited: OpenLimits = (url, limits) => ({
  limit: createCallLimiter(url, limits),
  findLimit: (error) => parseRpcLimitError(error)?.kind,
  value: { logRange: getKnownLogRange(url, limits) },
});

const openUnlimited: OpenLimits = () => ({ limit: (_method, send) => send() });

function combine(urls: readonly string[], options: RpcTransportOptions, open: OpenLimits): Transport {
  const distinct = [...new Map(urls.map((url) => [getServerHealth(url), url])).values()];
  const endpoints = createEndpoints(distinct, options, open);
  const transports = endpoints.map((endpoint) => toSingleTransport(endpoint, endpoints, options)({}));
  return toTransport(endpoints, [], { transports }, { ...options, retries: options.retries ?? RETRIES.all });
}

function createEndpoints(
  urls: readonly string[],
  { limits, createFetch, timeoutMs: timeout = TIMEOUT_MS }: RpcTransportOptions,
  open: OpenLimits,
): readonly HttpEndpoint[] {
  const others = urls.map(getServerHealth);

  return urls.map((url) => {
    const health = getServerHealth(url);
    const { limit, ...known } = open(url, limits);
    const { request, value } = http(url, { timeout, retryCount: 0, fetchFn: createFetch?.(url) })({});

    const send: Endpoint["send"] = (call, signal, mayWait = () => false) => {
      const mayTakeLong = call.method === "eth_getLogs" || timeout > TIMEOUT_MS;
      const silentMs = mayTakeLong ? timeout : Math.min(timeout, ServerHealth.SILENT_MS);
      const watch = { others, signal, silentMs, isAnswer: isEndpointAnswer, isResult: isResult.bind(null, call) };

      const attempt = (): Promise<unknown> =>
        request(call as never, { signal })
          .then((result) => requireResult(call, result, url))
          .catch((error: unknown) => Promise.reject(redactError(error, url)));
      return limit(call.method, () => health.ask(attempt, watch), { signal, mayWait, isUnbatched: true });
    };
    return { ...known, name: endpointName(url), health, send, value: { ...value, ...known.value } };
  });
}

function toSingleTransport(
  endpoint: HttpEndpoint,
  all: readonly Endpoint[],
  options: RpcTransportOptions,
  value?: object,
): Transport {
  const { health } = endpoint;
  const peers = all.filter((other) => other.health !== health);
  const retries = options.retries ?? RETRIES.one;
  return toTransport([endpoint], peers, { ...endpoint.value, ...value, health }, { ...options, retries });
}

/** @param peers Endpoints that the caller asks on its own. While one of them works, the caller can do without these. */
function toTransport(
  endpoints: readonly Endpoint[],
  peers: readonly Endpoint[],
  value: object | undefined,
  { getSignal, logger = silentLogger, ...options }: RpcTransportOptions & { readonly retries: number },
): Transport {
  const hasWorkingPeer = (): boolean => !peers.every(isFailing);
  const mayWait = ({ name }: Endpoint, lockoutMs: number): boolean =>
    hasWorkingPeer() ? mayWaitBriefly(lockoutMs) : (options.mayWait?.(name, lockoutMs) ?? true);

  const create = (usualRetries: number): ReturnType<Transport> => {
    const request = async (call: RpcCall, own?: { readonly signal?: AbortSignal }): Promise<unknown> => {
      const signal = AbortSignal.any([own?.signal, getSignal?.()].filter((each) => each !== undefined));
      const haveRetriesFailed = endpoints.every(({ health }) => health.failures > usualRetries);
      const retries = haveRetriesFailed && hasWorkingPeer() ? 0 : usualRetries;
      return await sendWithFailover(endpoints, call, { retries, signal, logger, mayWait });
    };
    return createTransport({ key: "rpc", name: "RPC", type: "rpc", retryCount: 0, request: request as never }, value);
  };

  // A caller that repeats calls by itself, such as the outbox, asks for no retries.
  const [once, retrying] = [create(0), create(options.retries)];
  const request: typeof once.request = (call, options) =>
    (options?.retryCount === 0 ? once : retrying).request(call as never, { ...options, retryCount: 0 });
  return () => ({ ...retrying, request });
}
