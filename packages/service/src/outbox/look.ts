import { RetryableError } from "@quorate/core";
import type { OutboxContext } from "./context.ts";
import { askAll, type ChainHead, type EndpointView } from "./endpoints.ts";
import type { OutboxItem } from "./types.ts";

/** The chain as one pass of the outbox sees it. */
export type Pass = {
  readonly views: readonly EndpointView[];
  /** Newest head among the endpoints. */
  readonly head: ChainHead;
  /** Transactions of the key in blocks, by enough endpoints. */
  readonly nonce: number;
  readonly signal: AbortSignal;
  /** What the endpoints suggest as priority fee; asked for once. */
  priorityFee?: Promise<bigint>;
};

/**
 * Reads head and transaction count of every endpoint.
 *
 * @param context Of the outbox.
 * @param signal Ends the pass.
 * @throws RetryableError `SOURCE_UNAVAILABLE` when too few answer.
 */
export async function readChain(context: OutboxContext, signal: AbortSignal): Promise<Pass> {
  const { address, clock, endpoints, logger, options, policy } = context;
  const awake = endpoints.filter((endpoint) => endpoint.isAvailable(clock.now()));
  const asked = awake.length >= policy.agreement ? awake : endpoints;
  const answers = await askAll(asked, signal, logger, (endpoint) => endpoint.view(options.chainId, address, signal));
  const views = answers.flatMap((answer) => ("value" in answer ? [answer.value] : []));
  for (const answer of answers) answer.endpoint.recordOutcome("error" in answer, clock.now());
  if (views.length < policy.agreement) {
    const cause = answers.find((answer) => "error" in answer);
    throw new RetryableError(
      "SOURCE_UNAVAILABLE",
      `Only ${views.length} of ${endpoints.length} endpoints answer, and ${policy.agreement} are needed. Transactions are waiting. Check the RPC URLs.`,
      { cause: cause !== undefined && "error" in cause ? cause.error : undefined },
    );
  }
  // What `agreement` endpoints have reached: one that runs ahead or lies does not move it alone.
  const nonces = views.map((view) => view.nonce).sort((a, b) => b - a);
  const heads = views.map((view) => view.head).sort((a, b) => b.number - a.number);
  return {
    views,
    head: heads[policy.agreement - 1] as ChainHead,
    nonce: nonces[policy.agreement - 1] as number,
    signal,
  };
}

/**
 * Whether a call is of no use any more, by chain time.
 *
 * @param item The call.
 * @param pass What the chain says.
 */
export function isExpired(item: OutboxItem, pass: Pass): boolean {
  return item.validUntil !== undefined && pass.head.timestamp >= item.validUntil;
}
