import { FatalError, type Hex } from "@quorate/core/internal";
import type { ReceivedOffer, Requester } from "@quorate/sdk/internal/steps";
import { askTerminal, isAffirmative } from "../../account/passphrase.ts";
import type { Token } from "../../chain/token.ts";
import { refreshMarket } from "../../directory/founders.ts";
import type { Context } from "../../framework/context.ts";
import { parseDuration } from "../../input/units.ts";
import { listUndecidedFounders, offerFounders } from "../../network/trust-founders.ts";
import { readTrust } from "../../state/trust-file.ts";
import { createOptionFormatter } from "./terms.ts";

export type OfferOptions = { readonly wait?: string | undefined };

/** Parses `--wait` into milliseconds. Without it, the SDK derives the timeout from the chain. */
export function parseWait({ wait }: OfferOptions): number | undefined {
  return wait === undefined ? undefined : parseDuration(wait, "--wait") * 1_000;
}

export type OpenOptions = OfferOptions & {
  readonly yes?: boolean;
  readonly offers?: string;
  /** Whether anyone can read the program, data and result. */
  readonly public?: boolean;
};

/** Explains why a job gets too few offers, and which options would help. */
export function diagnose(
  { signal }: Context,
  requester: Requester,
  jobId: Hex,
  received: readonly ReceivedOffer[],
  token: Token,
): ReturnType<Requester["diagnoseOffers"]> {
  return requester.diagnoseOffers(jobId, received, {
    signal,
    format: token.format,
    describe: createOptionFormatter(token),
  });
}

/**
 * Fails before anything is published or paid if no provider is trusted.
 *
 * @throws FatalError `TRUST_NOBODY`
 */
export async function requireTrust(context: Context, options: Pick<OpenOptions, "yes">): Promise<void> {
  const current = await offerTrust(context, options);
  if (trustsNobody(context)) throw nobodyTrusted(current);
}

/** Offers a user without a trust list the market's founders, who may have been named since they joined. */
export async function offerTrust(context: Context, { yes }: Pick<OpenOptions, "yes">): Promise<Context> {
  const current = trustsNobody(context) ? await refreshMarket(context, yes !== true) : context;
  if (yes !== true) await offerFounders(current);
  return current;
}

function trustsNobody({ home }: Context): boolean {
  const { accept, allow } = readTrust(home);
  return accept === "allow-list" && allow.length === 0;
}

export function nobodyTrusted(context: Context): FatalError {
  const commands = [context.next("trust allow ADDRESS")];
  if (listUndecidedFounders(context.home, context.network().network.foundingProviders ?? []).length > 0)
    commands.unshift(context.next("trust founders"));
  return new FatalError(
    "TRUST_NOBODY",
    "You don't trust any provider yet. You haven't paid. Choose the ones that may read your program and data: " +
      commands.join(", or "),
  );
}

/** Fails early, so that a script without `--yes` doesn't publish a request. */
export function requireYes({ output }: Context, { yes }: Pick<OpenOptions, "yes">): void {
  if (yes !== true && (!process.stdin.isTTY || output.json)) {
    throw new FatalError("USAGE_CONFIRM", "This costs money. Add --yes to confirm.");
  }
}

/**
 * Asks before money moves. A script has to pass `--yes`.
 *
 * @throws FatalError `USAGE_CONFIRM` if the user declines
 */
export async function confirm(
  { signal }: Context,
  question: string,
  refusal: string,
  { yes }: Pick<OpenOptions, "yes">,
): Promise<void> {
  if (yes === true) return;
  const answer = await askTerminal({ input: process.stdin, output: process.stderr }, `${question} [y/N] `, signal);
  if (!isAffirmative(answer)) throw new FatalError("USAGE_CONFIRM", refusal);
}
