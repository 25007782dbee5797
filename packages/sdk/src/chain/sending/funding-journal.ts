import { silentLogger, systemClock } from "@quorate/core/internal";
import { type Address, stringify } from "viem";
import * as z from "zod";
import type { MarketClient } from "../clients/market-client.ts";
import { locateJournal } from "./nonce-lock.ts";
import { requireAccount } from "./send-call.ts";
import type { JournaledSender, SendProgress } from "./send-journal.ts";

/** The balances that a top-up aims for: `amount` in the market, and `gas` in wei. */
export type FundingTarget = { readonly token: Address; readonly amount: bigint; readonly gas: bigint };

/** What a wallet has sent to top up one account. */
export type FundingJournal = {
  /** A top-up whose end no call has seen. */
  readonly earlier: { readonly target: FundingTarget; readonly sender: JournaledSender<string> } | undefined;
  /** Starts a top-up, which takes the earlier one's place once it sends something. */
  begin(target: FundingTarget): JournaledSender<string>;
  clear(): Promise<void>;
};

type FundingOptions = Pick<JournaledSender<string>, "signal" | "timeoutMs" | "nothingIsPending"> & {
  /** The recipient. */
  readonly account: Address;
};

const hex = z.templateLiteral(["0x", z.string()]);
const transactionSchema = z.object({
  purpose: z.string(),
  hash: hex,
  raw: hex.optional(),
  nonce: z.int().optional(),
  from: hex,
  sentAt: z.number(),
});
const pendingSchema = z.object({
  target: z.object({ token: hex, amount: z.coerce.bigint(), gas: z.coerce.bigint() }),
  progress: z.object({
    transactions: z.array(transactionSchema),
    askedWalletAt: z.number().optional(),
    askedBatch: z.object({ purpose: z.string(), id: z.string() }).optional(),
  }),
});
const noteSchema = z.object({ version: z.literal(1), pending: pendingSchema.optional() });

/** Runs a task with a recipient's journal in the client's sending store. Top-ups of one recipient take turns. */
export async function withFundingJournal(
  client: MarketClient,
  { account, signal, timeoutMs, nothingIsPending }: FundingOptions,
  task: (journal: FundingJournal) => Promise<void>,
): Promise<void> {
  const { store, account: payer } = await locateJournal(client, requireAccount(client).address);
  const key = `funding-${payer}-${client.market.slice(2, 10)}-${account}`.toLowerCase();
  const write = (pending?: object): Promise<void> => store.write(key, stringify({ version: 1, pending }));

  const createSender = (target: FundingTarget, saved: SendProgress): JournaledSender<string> => {
    let progress = saved;
    return {
      client,
      signal,
      timeoutMs,
      nothingIsPending,
      confirmations: 1,
      about: { account },
      clock: systemClock,
      logger: silentLogger,
      load: async () => progress,
      async save(next) {
        await write({ target, progress: next });
        progress = next;
      },
    };
  };

  const run = async (): Promise<void> => {
    const text = await store.read(key);
    const pending = text === undefined ? undefined : noteSchema.parse(JSON.parse(text)).pending;
    await task({
      earlier: pending && { target: pending.target, sender: createSender(pending.target, pending.progress) },
      begin: (target) => createSender(target, { transactions: [] }),
      clear: () => write(),
    });
  };
  await store.alone(key, run, signal);
}
