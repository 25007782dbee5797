import { FatalError, isQuorateError, type Quote } from "@quorate/core/internal";
import { askTerminal, isAffirmative } from "../account/passphrase.ts";
import { readToken } from "../chain/token.ts";
import type { Context } from "../framework/context.ts";
import { Interrupted } from "../framework/exit-codes.ts";
import { formatDuration } from "../input/units.ts";

/** Refuses to start if nobody could confirm the payment. */
export function requireConfirmable({ output }: Context, options: { readonly yes?: boolean }): void {
  if (options.yes !== true && (!process.stdin.isTTY || output.json)) {
    throw new FatalError("USAGE_CONFIRM", "This costs money. Add --yes to confirm.");
  }
}

/** Shows a quote, and asks whether to pay it. */
export async function confirmQuote(
  context: Context,
  { token, price, bond, window }: Quote,
  yes: boolean,
  again = "the same command again",
): Promise<true> {
  const { format } = await readToken(context, token);
  context.output.step(
    `the data provider will answer within ${formatDuration(window)} for ${format(price)}. ` +
      `Otherwise you get your payment back, and it loses ${format(bond)}`,
  );
  const terminal = { input: process.stdin, output: process.stderr };
  if (yes || isAffirmative(await askTerminal(terminal, "Ask? [y/N] ", context.signal))) return true;
  throw new FatalError(
    "USAGE_CONFIRM",
    `Not asked. You haven't paid. The price stays valid for a while, so you can run ${again}.`,
  );
}

/** After Ctrl-C, says how to resume. */
export async function withResumeHint<T>(context: Context, command: string, body: () => Promise<T>): Promise<T> {
  try {
    return await body();
  } catch (error) {
    if (!context.signal.aborted || isQuorateError(error, "INTERRUPTED")) throw error;
    const next = context.next(`query ${command}`);
    throw new Interrupted(`Stopped. You won't pay twice. Continue with: ${next}`, next);
  }
}
