import type { Address, Hex } from "@quorate/core";
import { finishTransaction, type SignedTransaction, type WriteOptions } from "@quorate/sdk";
import * as z from "zod";
import type { Context, SigningClient } from "./context.ts";

const hex = z.templateLiteral(["0x", z.string()]);
/** What is noted of a transaction before it's sent: its versions under rising fees. */
export const signedSchema: z.ZodType<{ signedAt: number; transactions: readonly SignedTransaction[] }> = z.object({
  signedAt: z.number(),
  transactions: z.array(z.object({ hash: hex, raw: hex, nonce: z.int().min(0), from: hex })).min(1),
});
const paymentsSchema = z.record(z.string(), signedSchema);

/** Payments whose end no command has seen, by what was to be paid. */
type Payments = Readonly<Record<string, { signedAt: number; transactions: readonly SignedTransaction[] }>>;

/** A payment that was made. */
export type Payment<Hash extends Hex | undefined = Hex> = {
  readonly hash: Hash;
  /** It was sent by an earlier command that was stopped; nothing was sent now. */
  readonly resumed?: true;
};

type Hooks = Required<Pick<WriteOptions, "signal" | "onSigned">>;

/**
 * Makes a payment that the chain would take any number of times, such as a deposit. The command may be stopped at any moment: run
 * again, it finds out first what became of the earlier transaction, and pays once.
 *
 * @param context - Of the command.
 * @param client - Pays.
 * @param what - All that tells this payment from others of the same account.
 * @param pay - Sends it; tells `onSigned` of each transaction before it is sent.
 */
export function payOnce<Hash extends Hex | undefined = Hex>(
  context: Context,
  client: SigningClient,
  what: readonly (string | Address)[],
  pay: (hooks: Hooks) => Promise<Hash>,
): Promise<Payment<Hash | Hex>> {
  const { signal } = context;
  const key = [client.market, ...what].join(" ").toLowerCase();
  const { read, forget, noting } = notesOf(client);
  const onSigned = noting(key);
  return context.sending(async () => {
    const earlier = (await read())[key];
    if (earlier !== undefined) {
      context.output.progress("looking for the transaction of the command that was stopped");
      const ended = await finishTransaction(client, { ...earlier, signal, onSigned });
      await forget(key);
      if (ended !== undefined) return { hash: ended.hash, resumed: true };
    }
    const hash = await pay({ signal, onSigned });
    // It is paid, even if a full disk keeps the note: then the next command finds this payment, and says so.
    await forget(key).catch(() => {});
    return { hash };
  });
}

/**
 * Pays what is missing of a sum, however often and at whatever moment commands are stopped.
 *
 * @param context - Of the command.
 * @param client - Pays.
 * @param what - As of {@link payOnce}, without the amount.
 * @param missing - Reads what is missing now.
 * @param pay - Sends this much.
 * @returns What was paid.
 */
export async function payMissing(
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

/** Balances tell what is missing only once all payments have arrived whose commands were stopped. Those commands still find them. */
function awaitPayments({ output, signal, sending }: Context, client: SigningClient): Promise<void> {
  const { read, noting } = notesOf(client);
  return sending(async () => {
    for (const [key, payment] of Object.entries(await read())) {
      output.progress("waiting for a payment of a command that was stopped");
      await finishTransaction(client, { ...payment, signal, onSigned: noting(key) });
    }
  });
}

/** Notes of the payments that an account has under way. */
function notesOf({ chainId, account, sending }: SigningClient): {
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
      // Others than those of the same number are known to have had no effect.
      const versions = payments[key]?.transactions.filter(({ nonce }) => nonce === signed.nonce) ?? [];
      const payment = { signedAt: Date.now(), transactions: [...versions, signed] };
      await sending.write(name, JSON.stringify({ ...payments, [key]: payment }));
    },
  };
}

/**
 * What is said after a payment that an earlier command had sent.
 *
 * @param payment - Its end.
 */
export function sayResumed({ resumed }: Pick<Payment, "resumed">): readonly string[] {
  return resumed
    ? ["An earlier command already sent it before it was stopped. To pay a second time, run the command again."]
    : [];
}
