import { type FallbackTransport, type FallbackTransportConfig, fallback, TimeoutError, type Transport } from "viem";

/** How long an RPC endpoint is asked last after a timeout. */
const DEMOTION_MS = 300_000;

/** @deprecated Use `rpcTransport` of `@quorate/chain`. */
export function failover(
  transports: readonly Transport[],
  config: Pick<FallbackTransportConfig, "retryCount"> = {},
): FallbackTransport {
  const endpoints = transports.map(watchTimeouts);

  return (parameters) => {
    const configured = fallback(transports, config)(parameters);
    if (transports.length < 2) return configured;

    const request: typeof configured.request = (call, options) => {
      const ordered = endpoints.toSorted((a, b) => Number(a.isDemoted()) - Number(b.isDemoted()));
      const current = ordered.map(({ transport }) => transport);
      return fallback(current, config)(parameters).request(call as never, options);
    };
    return { ...configured, request };
  };
}

function watchTimeouts(original: Transport): { readonly transport: Transport; isDemoted(): boolean } {
  let demotedUntil = 0;

  const transport: Transport = (parameters) => {
    const inner = original(parameters);
    const request: typeof inner.request = async (call, options) => {
      try {
        return await inner.request(call as never, options);
      } catch (error) {
        // A healthy endpoint can time out on a long search.
        const isHung = error instanceof TimeoutError && call.method !== "eth_getLogs";
        if (isHung) demotedUntil = performance.now() + DEMOTION_MS;
        throw error;
      }
    };
    return { ...inner, request };
  };

  return { transport, isDemoted: () => performance.now() < demotedUntil };
}
