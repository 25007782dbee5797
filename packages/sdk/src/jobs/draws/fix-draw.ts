import { checkArguments, FatalError, type OptionNames, silentLogger, systemClock } from "@quorate/core/internal";
import { drawNote, type FixedDraw } from "@quorate/programs/internal";
import { type Address, type Hex, sha256, stringToHex } from "viem";
import * as z from "zod";
import { sendJournaled } from "../../chain/actions/paying/pay-and-send.ts";
import type { MarketClient } from "../../chain/clients/market-client.ts";
import type { SendingStore } from "../../chain/clients/sending-store.ts";
import { read } from "../../chain/reading/read.ts";
import { findReceipt } from "../../chain/sending/find-receipt.ts";
import { findMinedByNonce } from "../../chain/sending/is-replaced.ts";
import { locateJournal } from "../../chain/sending/nonce-lock.ts";
import { resolvePending } from "../../chain/sending/resolve-pending.ts";
import { NOTE_ADDRESS, requireAccount } from "../../chain/sending/send-call.ts";
import type { SendProgress } from "../../chain/sending/send-journal.ts";
import { untilMined } from "../../chain/sending/until-mined.ts";

/** Parameters of {@link fixDraw}. */
export type FixDrawParameters = {
  /** The list, program and settings, from `toFixedDraw`. */
  readonly draw: FixedDraw;
  /** Distinguishes several draws from one list, such as monthly ones. By default a list has only one draw. */
  readonly name?: string;
  /** Stops waiting. It doesn't cancel the transaction, and the next call waits for it. */
  readonly signal?: AbortSignal | undefined;
  /** How long to wait for a receipt, in milliseconds. Default: at least 180,000. */
  readonly timeoutMs?: number | undefined;
  /**
   * If the wallet never reported whether it sent the transaction, check its history, and set this to confirm that
   * nothing is pending.
   */
  readonly nothingIsPending?: boolean;
};

/** Return type of {@link fixDraw}. */
export type FixDrawReturnType = {
  /** The transaction that locked the draw. */
  readonly note: Hex;
  /** False if an earlier call sent it. */
  readonly isNew: boolean;
};

/** The saved state of the transaction that locks a draw. */
type Note = {
  readonly text: string;
  /** The account's next nonce before anything was sent. */
  readonly since: number;
  readonly progress: SendProgress<"note">;
  /** The hash that was mined, which differs if the wallet replaced the transaction. */
  readonly mined?: Hex | undefined;
};

const hex = z.templateLiteral(["0x", z.string()]);
const noteSchema = z.object({
  text: z.string(),
  since: z.int(),
  mined: hex.optional(),
  progress: z.object({
    transactions: z.array(
      z.object({
        purpose: z.literal("note"),
        hash: hex,
        raw: hex.optional(),
        nonce: z.int().optional(),
        from: hex,
        sentAt: z.number(),
      }),
    ),
    askedWalletAt: z.number().optional(),
  }),
});

/** How many of the account's later transactions to search for a note that the wallet never confirmed. */
const MAX_SCANNED_TRANSACTIONS = 32;

const PARAMETERS: OptionNames<FixDrawParameters> = {
  draw: true,
  name: true,
  signal: true,
  timeoutMs: true,
  nothingIsPending: "boolean",
};

/**
 * Locks a draw on chain before anyone can know its seed, which {@link readDraw} then reads. A list gets exactly one
 * seed, even across crashes and repeated calls, because anyone who could retry could choose the winners.
 *
 * Only this client's store keeps such a draw from being repeated, and a block builder can choose its seed. So `drawSeed`
 * only calls this for a list that the store has locked this way, or on a chain without the draw registry.
 *
 * @param client Needs a wallet, and a `sending` store that outlives the process.
 * @throws `DRAW_FIXED` if the list was already locked with another program or other
 *   settings. `TRANSACTION_UNKNOWN` if the transaction may still be mined.
 */
export async function fixDraw(client: MarketClient, parameters: FixDrawParameters): Promise<FixDrawReturnType> {
  checkArguments("fixDraw", { parameters: [parameters, PARAMETERS] });
  const { draw, name = "", signal, timeoutMs, nothingIsPending } = parameters;

  const { address } = requireAccount(client);
  const { store, key } = await locate(client, draw.list, name);
  const text = drawNote(draw);

  const lockOnce = async (): Promise<FixDrawReturnType> => {
    const stored = await store.read(key);
    let known = stored === undefined ? undefined : (noteSchema.parse(JSON.parse(stored)) as Note);
    const keep = async (next: Note): Promise<void> => {
      known = next;
      await store.write(key, JSON.stringify(next));
    };

    const sender = {
      client,
      signal,
      timeoutMs,
      nothingIsPending,
      confirmations: 1,
      about: {},
      clock: systemClock,
      logger: silentLogger,
      load: async () => (known as Note).progress,
      save: (progress: SendProgress<"note">) => keep({ ...(known as Note), progress }),
    };

    if (known !== undefined) {
      // The wallet's response was lost, so any pending transaction of the account could be the note.
      if (known.progress.askedWalletAt !== undefined) await untilMined(client, sender);
      const note =
        (await isStillMined(client, known)) ??
        (await findNote(client, address, known)) ??
        (await resolvePending(sender, "note"))?.hash ??
        (await findNote(client, address, known));
      if (note !== undefined) {
        await keep({ ...known, mined: note });
        if (known.text !== text) throw drawConflict(known.text);
        return { note, isNew: false };
      }
    }

    const since = await read(client.public.getTransactionCount({ address, blockTag: "latest" }));
    await keep({ text, since, progress: { transactions: [] } });
    const { hash } = await sendJournaled(sender, "note", { to: NOTE_ADDRESS, data: stringToHex(text), value: 0n });
    await keep({ ...(known as unknown as Note), mined: hash });
    return { note: hash, isNew: true };
  };

  return await store.alone(key, lockOnce, signal);
}

/**
 * Looks in the client's store for a draw that {@link fixDraw} sent or may have sent.
 *
 * @param client Must have the wallet and the `sending` store that `fixDraw` used.
 * @param parameters SHA-256 of the list in hex, and the name that `fixDraw` was given.
 * @returns SHA-256 of the program that it was locked with, in hex. Undefined if there's no such draw.
 */
export async function findNotedProgram(
  client: MarketClient,
  { list, name = "" }: { readonly list: string; readonly name?: string | undefined },
): Promise<string | undefined> {
  const { store, key } = await locate(client, list, name);
  const stored = await store.read(key);
  if (stored === undefined) return undefined;

  const { text, mined, progress } = noteSchema.parse(JSON.parse(stored));
  const isUnsent = mined === undefined && progress.askedWalletAt === undefined && progress.transactions.length === 0;
  return isUnsent ? undefined : text.split("\n")[2]?.slice(-64);
}

async function locate(
  client: MarketClient,
  list: string,
  name: string,
): Promise<{ readonly store: SendingStore; readonly key: string }> {
  const { store, account } = await locateJournal(client, requireAccount(client).address);
  return { store, key: `draw-${account}-${sha256(stringToHex(`${list} ${name}`)).slice(2, 34)}` };
}

async function isStillMined(client: MarketClient, { mined }: Note): Promise<Hex | undefined> {
  return mined === undefined ? undefined : (await findReceipt(client, mined))?.transactionHash;
}

/** Finds a mined note that the wallet never reported, or that it replaced with a higher fee. */
async function findNote(client: MarketClient, from: Address, { text, since }: Note): Promise<Hex | undefined> {
  const next = await read(client.public.getTransactionCount({ address: from, blockTag: "latest" }));
  for (let nonce = since; nonce < Math.min(next, since + MAX_SCANNED_TRANSACTIONS); nonce++) {
    const mined = await findMinedByNonce(client, from, nonce);
    if (mined?.input === stringToHex(text)) return mined.hash;
  }
  return undefined;
}

function drawConflict(text: string): FatalError {
  const settings = text.split("\n").slice(3, -1).join(" ");
  return new FatalError(
    "DRAW_FIXED",
    `This list was fixed for a draw before, with ${settings === "" ? "no settings" : settings}. ` +
      "Only that draw counts, because anyone who could change it now could choose who wins. " +
      "Put the program and its settings back, or draw from another list.",
  );
}
