import type { Address, Hex } from "@quorate/core/internal";
import { finishTransaction, type SignedTransaction, type WriteOptions } from "@quorate/sdk/internal/actions";
import * as z from "zod";
import type { Context, SigningClient } from "../framework/context.ts";

const hex = z.templateLiteral(["0x", z.string()]);
/** What is recorded before a transaction is sent: each of its fee-bumped versions. */
export const signedSchema: z.ZodType<{ signedAt: number; transactions: readonly SignedTransaction[] }> = z.object({
  signedAt: z.number(),
  transactions: z.array(z.object({ hash: hex, raw: hex, nonce: z.int().min(0), from: hex })).min(1),
});
const paymentsSchema = z.record(z.string(), signedSchema);

/** Payments whose outcome no command has seen, keyed by purpose. */
type Payments = Readonly<Record<string, { signedAt: number; transactions: readonly SignedTransaction[] }>>;

export type Payment<Hash extends Hex | undefined = Hex> = {
  readonly hash: Hash;
  /** True if an earlier, interrupted command sent it, so nothing was sent now. */
  readonly resumed?: true;
};

type Hooks = Required<Pick<WriteOptions, "signal" | "onSigned">>;

/**
 * Makes a non-idempotent payment, such as a deposit, exactly once. After an interruption, a rerun first checks what
 * became of the earlier transaction.
 *
 * @param what - Distinguishes this payment from the account's others.
 * @param pay - Sends it, and calls `onSigned` before broadcasting each transaction.
 */
export function payOnce<Hash extends Hex | undefined = Hex>(
  context: Context,
  client: SigningClient,
  what: readonly (string | Address)[],
  pay: (hooks: Hooks) => Promise<Hash>,
): Promise<Payment<Hash | Hex>> {
  const { signal } = context;
  const key = [client.market, ...what].join(" ").toLowerCase();
  const { read, forget, noting } = openPaymentRecords(client);
  const onSigned = noting(key);

  return context.sending(async () => {
    const earlier = (await read())[key];
    if (earlier !== undefined) {
      context.output.progress("looking for the transaction of the command that was stopped");
      const ended = await finishTransaction(client, { ...earlier, signal, onSigned });
      await forget(key);
      if (ended !== undefined) return { hash: ended.hash, resumed: true };
    }

    if (client.sendingWallet !== undefined) {
      const { sendOnce } = await import("../signer/send-once.ts");
      const sent = await sendOnce(context, client, client.sendingWallet, key, () => pay({ signal, onSigned }));
      await sent.forget().catch(() => {});
      return sent.isResumed ? { hash: sent.hash, resumed: true } : { hash: sent.hash };
    }

    const hash = await pay({ signal, onSigned });
    // The payment succeeded even if a full disk prevents deleting the record. The next command then finds it, and says
    // so.
    await forget(key).catch(() => {});
    return { hash };
  });
}

/**
 * Pays a shortfall exactly once, however often the command is interrupted, and returns the amount paid.
 *
 * @param what - As in {@link payOnce}, without the amount.
 * @param missing - Reads the current shortfall.
 */
export async function payShortfall(
  context: Context,
  client: SigningClient,
  what: readonly (string | Address)[],
  missing: () => Promise<bigint>,
  pay: (amount: bigint, hooks: Hooks) => Promise<Hex>,
): Promise<bigint> {
  await awaitPayments(context, client);
  for (;;) {
    let amount = 0n;
    const { resumed } = await payOnce(context, client, what, async (hooks) => {
      amount = await missing();
      return amount > 0n ? await pay(amount, hooks) : undefined;
    });
    if (resumed !== true) return amount;
  }
}

/**
 * Waits for interrupted commands' payments, because balances are stale until then. Their records stay for those
 * commands.
 */
function awaitPayments({ output, signal, sending }: Context, client: SigningClient): Promise<void> {
  const { read, noting } = openPaymentRecords(client);
  return sending(async () => {
    for (const [key, payment] of Object.entries(await read())) {
      output.progress("waiting for a payment of a command that was stopped");
      await finishTransaction(client, { ...payment, signal, onSigned: noting(key) });
    }
  });
}

/** The records of an account's pending payments. */
function openPaymentRecords({ chainId, account, sending }: SigningClient): {
  read(): Promise<Payments>;
  forget(key: string): Promise<void>;
  noting(key: string): Hooks["onSigned"];
} {
  const name = `payments-${chainId}-${account.address.toLowerCase()}`;
  const read = async (): Promise<Payments> => {
    const text = await sending.read(name);
    return text === undefined ? {} : (paymentsSchema.parse(JSON.parse(text)) as Payments);
  };
  return {
    read,
    async forget(key) {
      const { [key]: _ended, ...others } = await read();
      await sending.write(name, JSON.stringify(others));
    },
    noting: (key) => async (signed) => {
      const payments = await read();
      // Earlier transactions with another nonce are known to have had no effect.
      const versions = payments[key]?.transactions.filter(({ nonce }) => nonce === signed.nonce) ?? [];
      const payment = { signedAt: Date.now(), transactions: [...versions, signed] };
      await sending.write(name, JSON.stringify({ ...payments, [key]: payment }));
    },
  };
}

/** The message for a payment that an earlier command sent. */
export function reportResumed({ resumed }: Pick<Payment, "resumed">): readonly string[] {
  return resumed
    ? ["An earlier command already sent it before it was stopped. To pay a second time, run the command again."]
    : [];
}
