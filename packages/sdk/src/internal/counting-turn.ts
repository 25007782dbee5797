import { isQuorateError, pause, QuorateError, RetryableError } from "@quorate/core";
import type { WriteOptions } from "../actions/types.ts";
import type { MarketClient } from "../client.ts";
import { ContractRefused } from "../errors.ts";
import { awaitMined } from "./await-mined.ts";
import { read } from "./read.ts";
import { accountOf } from "./send-call.ts";
import { type Turn, takeTurn } from "./turn.ts";

/** Attempts of a payment whose amounts changed before it was sent. */
const TRIES = 4;

/** Looks at a wallet's account until nothing of it waits. */
const LOOKS = 10;

/** Refusals that a payment gets when the amounts it was counted with are not there any more. */
const OUTDATED: ReadonlySet<string> = new Set(["INSUFFICIENT_FREE_BALANCE", "TOKEN_ALLOWANCE_TOO_LOW"]);

/**
 * Runs a payment in the account's turn to send: no other payment counts the same money meanwhile. It is counted again when somebody
 * else with the same key was faster, or a node showed an older state.
 *
 * @param client Market client with a wallet.
 * @param options Signal.
 * @param pay Reads balances, signs, sends. What it returns is waited for outside of the turn.
 * @throws What `pay` throws; RetryableError `ACCOUNT_BUSY` when the amounts keep changing.
 */
export async function inCountingTurn<T>(
  client: MarketClient,
  options: Pick<WriteOptions, "signal">,
  pay: (turn: Turn) => Promise<{ mined(): Promise<T> }>,
): Promise<T> {
  const { address, type } = accountOf(client);
  for (let attempt = 1; ; attempt++) {
    try {
      return await (await takeTurn(client, address, pay, options.signal)).mined();
    } catch (error) {
      if (!(error instanceof ContractRefused) || !OUTDATED.has(error.code)) throw error;
      // A wallet would ask its owner again, and a transaction in a block has cost gas: that is for a person to decide.
      if (type !== "local" || attempt === TRIES || error.details?.hash !== undefined) throw busy(address, error);
      await pause(client.public.pollingInterval, options.signal);
    }
  }
}

function busy(address: string, cause: QuorateError): RetryableError {
  return new RetryableError(
    "ACCOUNT_BUSY",
    `Another payment of ${address} changed its balance at the same moment, perhaps from another computer. This one had no effect. Try again.`,
    { cause, details: { code: cause.code } },
  );
}

/**
 * Waits until nothing of the account is under way, so that balances and numbers of permits are those of the next payment.
 *
 * @param client Market client with a wallet.
 * @param turn The account's turn.
 * @param options Signal, time limit.
 * @throws RetryableError `TRANSACTION_UNKNOWN` when an earlier transaction stays out.
 */
export async function drain(
  client: MarketClient,
  turn: Turn,
  options: Pick<WriteOptions, "signal" | "timeoutMs">,
): Promise<void> {
  const account = accountOf(client);
  if (account.type !== "local") {
    // What waits in a wallet is its owner's matter: after some looks the payment goes on, and the chain decides.
    for (let look = 1; look < LOOKS && (await isWaiting(client)); look++) {
      await pause(client.public.pollingInterval, options.signal);
    }
    return;
  }
  const { signal, timeoutMs } = options;
  for (const outgoing of turn.pending) {
    try {
      await awaitMined(client, account, outgoing, {
        turn,
        ...(signal === undefined ? {} : { signal }),
        ...(timeoutMs === undefined ? {} : { timeoutMs }),
      });
    } catch (error) {
      // Reverted or replaced: whoever sent it hears of it. It is out of the way.
      if (!(error instanceof QuorateError) || isQuorateError(error, "TRANSACTION_UNKNOWN")) throw error;
    }
  }
}

/**
 * Whether something of the account waits for a block.
 *
 * @param client Market client with a wallet.
 */
export async function isWaiting(client: MarketClient): Promise<boolean> {
  const { address } = accountOf(client);
  const [mined, known] = await read(
    Promise.all([
      client.public.getTransactionCount({ address, blockTag: "latest" }),
      client.public.getTransactionCount({ address, blockTag: "pending" }),
    ]),
  );
  return known > mined;
}
