import { FatalError, isQuorateError, RetryableError } from "@quorate/core";
import { ContractRefused } from "@quorate/sdk";
import { readInstalledFile } from "@quorate/sdk/internal/node";
import { type KeeperEvent, keepOrder, retryOrderCallback } from "@quorate/sdk/internal/orders";
import { formatUnits } from "viem";
import { readToken } from "../chain/token.ts";
import type { Context } from "../framework/context.ts";
import { parseAddress, parseDuration } from "../input/units.ts";
import { openRunStore } from "../job/store/job-stores.ts";
import { getRelayClient } from "../network/relay-client.ts";
import { runWithPinnedNode } from "../package/preview.ts";
import { requireJobOrders } from "./job-orders.ts";
import { findOrder, formatTime, printOrder, readOrder, STATUS_TEXTS } from "./show.ts";
import { getOrderSigner } from "./signer.ts";

/** `quorate order keep`. */
export async function keep(
  context: Context,
  id: string,
  options: { readonly provider?: string; readonly maxLock?: string; readonly previous?: boolean },
): Promise<void> {
  const { output, signal, logger } = context;
  const provider = options.provider === undefined ? undefined : parseAddress(options.provider, "--provider");
  const maxLockSeconds = options.maxLock === undefined ? undefined : parseDuration(options.maxLock, "--max-lock");
  const placed = await findOrder(context, id);
  const token = await readToken(context, placed.order.terms.token);

  await keepOrder(
    {
      client: await getOrderSigner(context),
      jobOrders: requireJobOrders(context),
      relays: getRelayClient(context),
      provider,
      run: (pkg, options) => runWithPinnedNode(pkg, options?.signal ?? signal),
      programStore: await openRunStore(context),
      readInstalledFile,
      logger,
    },
    placed,
    {
      signal,
      eager: true,
      maxLockSeconds,
      onEvent: (event) => report(context, event),
      onError(error) {
        if (isQuorateError(error, "ORDER_FUNDS_MISSING")) {
          const required = BigInt(error.details?.required ?? 0);
          const missing = formatUnits(required - BigInt(error.details?.balance ?? 0), token.decimals);
          throw new FatalError(
            error.code,
            `Opening this order's job takes a stake of ${token.format(required)}, which you get back if the job ` +
              `computes a result. Nothing was paid. Add to your balance: ` +
              context.next(`order deposit ${missing} --token ${token.address}${options.previous ? " --previous" : ""}`),
          );
        }

        const isRetryable = error instanceof RetryableError || (error instanceof ContractRefused && error.retry);
        if (!isRetryable || error.code === "INSUFFICIENT_GAS_FUNDS") throw error;
        output.warn(error.message);
      },
    },
  );

  await printOrder(context, placed);
}

function report({ output }: Context, event: KeeperEvent): void {
  if (event.type === "state") output.step(`the order: ${STATUS_TEXTS[event.state.status]}`);
  else if (event.type === "waiting") output.progress(`waiting until ${formatTime(event.until)} to ${event.step}`);
  else if (event.type === "ran") output.step(`ran the program here: ${event.result.kind}`);
  else output.step(`${event.step}: transaction ${event.hash}`);
}

/** `quorate order retry`. */
export async function retry(context: Context, id: string): Promise<void> {
  const placed = await findOrder(context, id);
  const { result, isCallbackPending } = await readOrder(context, placed);
  if (!isCallbackPending)
    throw new FatalError("ORDER_REFUSED", "This order has no failed callback to retry. Nothing was sent.");
  const client = await getOrderSigner(context);
  const call = { jobOrders: requireJobOrders(context), order: placed.order, result, signal: context.signal };
  const { hash } = await context.sending(() => retryOrderCallback(client, call));
  context.output.result({ hash }, ["The consumer's callback succeeded.", `Transaction ${hash}`]);
}
