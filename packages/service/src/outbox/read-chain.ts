import { RetryableError } from "@quorate/core";
import type { OutboxContext } from "./context.ts";
import { askAll, type ChainHead, type EndpointView } from "./endpoints.ts";
import type { OutboxItem } from "./types.ts";

/** The chain as one pass of the outbox sees it. */
export type Pass = {
  /** In order of preference, but those that are behind two others come last. */
  readonly views: readonly EndpointView[];
  /** Newest head among the endpoints. */
  readonly head: ChainHead;
  /** The key's transaction count, as confirmed by enough endpoints. */
  readonly nonce: number;
  readonly signal: AbortSignal;
  /** The suggested priority fee, fetched once per pass. */
  priorityFee?: Promise<bigint>;
};

/**
 * Reads every endpoint's head and transaction count.
 *
 * @throws RetryableError `SOURCE_UNAVAILABLE` if too few respond.
 */
export async function readChain(context: OutboxContext, signal: AbortSignal): Promise<Pass> {
  const { address, clock, endpoints, logger, options, policy } = context;
  const available = endpoints.filter((endpoint) => endpoint.isAvailable(clock.now()));
  const asked = available.length >= policy.agreement ? available : endpoints;
  const answers = await askAll(asked, signal, logger, (endpoint) => endpoint.view(options.chainId, address, signal));

  const views = answers.flatMap((answer) => ("value" in answer ? [answer.value] : []));
  for (const answer of answers) answer.endpoint.recordOutcome("error" in answer, clock.now());
  if (views.length < policy.agreement) {
    const cause = answers.find((answer) => "error" in answer);
    throw new RetryableError(
      "SOURCE_UNAVAILABLE",
      `Only ${views.length} of ${endpoints.length} endpoints answer, and ${policy.agreement} are needed. ` +
        "Transactions are waiting. Check the RPC URLs.",
      { cause: cause !== undefined && "error" in cause ? cause.error : undefined },
    );
  }

  // Use the count that `agreement` endpoints have reached, so that one that is ahead or lying can't move it.
  const nonces = views.map((view) => view.nonce).sort((a, b) => b - a);
  const heads = views.map((view) => view.head).sort((a, b) => b.number - a.number);
  const isBehind = (view: EndpointView): boolean => view.head.number < (heads[1]?.number ?? 0);
  return {
    views: views.toSorted((a, b) => Number(isBehind(a)) - Number(isBehind(b))),
    head: heads[policy.agreement - 1] as ChainHead,
    nonce: nonces[policy.agreement - 1] as number,
    signal,
  };
}

/** Whether a call has expired in chain time. */
export function isExpired(item: OutboxItem, pass: Pass): boolean {
  return item.validUntil !== undefined && pass.head.timestamp >= item.validUntil;
}
