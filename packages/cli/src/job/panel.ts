import { FatalError, type Hex, isQuorateError, RetryableError, shareOf } from "@quorate/core";
import type { JobRecord, OpenedJob, ReceivedOffer, Requester, Selection } from "@quorate/sdk";
import type { Context } from "../context.ts";
import { askTerminal } from "../passphrase.ts";
import { readToken, type Token } from "../token.ts";
import { readTrust } from "../trust-file.ts";
import { parseDuration, parseWhole } from "../units.ts";
import { optionFor } from "./terms.ts";

export type OfferOptions = { readonly wait: string };

export type OpenOptions = OfferOptions & {
  readonly yes?: boolean;
  readonly offers?: string;
  /** Whether the request lets everybody read everything. */
  readonly public?: boolean;
};

/** After the panel is full, or everybody on the allow list has answered, the last offers may be on their way: they get so long, milliseconds. */
const LINGER_MS = 2_000;

/**
 * Collects offers until the panel is full and no more come, nobody else can be trusted, or the time is over; with `enough`, as soon as so
 * many trusted providers have answered.
 */
export async function collect(
  context: Context,
  requester: Requester,
  jobId: Hex,
  token: Token,
  wait: string,
  enough: number,
): Promise<{ received: ReceivedOffer[]; selection: Selection }> {
  const { output, signal } = context;
  const received: ReceivedOffer[] = [];
  const answered = new Set<string>();
  const { accept, allow } = readTrust(context.home);
  let selection = await requester.selectOffers(jobId, received);
  output.progress("waiting for offers");
  const quiet = new AbortController();
  let timer: NodeJS.Timeout | undefined;
  for await (const offer of requester.collectOffers(jobId, {
    signal: AbortSignal.any([signal, quiet.signal]),
    timeoutMs: parseDuration(wait, "--wait") * 1_000,
  })) {
    clearTimeout(timer);
    received.push(offer);
    if (offer.kind === "offer") {
      const { accepted, reasons } = offer.judgement;
      output.step(
        `offer from ${offer.offer.provider}: ${token.format(offer.offer.price)}, ${accepted ? "usable" : "refused"}: ${reasons.join("; ")}`,
      );
    } else {
      output.step(`unusable offer from ${offer.sender}: ${offer.reason}`);
    }
    selection = await requester.selectOffers(jobId, received);
    if (offer.kind === "offer" && offer.judgement.accepted) answered.add(offer.offer.provider.toLowerCase());
    const isFull = selection.missing.length === 0;
    if (isFull && enough > 0 && answered.size >= enough) break;
    const haveAll = accept === "allow-list" && allow.every(({ provider }) => answered.has(provider.toLowerCase()));
    if (haveAll || (isFull && enough === 0)) timer = setTimeout(() => quiet.abort(), LINGER_MS);
    output.progress(isFull ? "enough offers, waiting for cheaper ones" : selection.missing.join(", "));
  }
  clearTimeout(timer);
  signal.throwIfAborted();
  return { received, selection: await requester.selectOffers(jobId, received) };
}

/** Why a job finds no offers, or too few, with the options that change it. */
export function diagnose(
  { signal }: Context,
  requester: Requester,
  jobId: Hex,
  received: readonly ReceivedOffer[],
  token: Token,
): ReturnType<Requester["diagnoseOffers"]> {
  return requester.diagnoseOffers(jobId, received, { signal, format: token.format, describe: optionFor(token) });
}

/** Says why a panel cannot be filled, as far as it can be seen from here. */
export async function explainMissing(
  context: Context,
  requester: Requester,
  jobId: Hex,
  received: readonly ReceivedOffer[],
  selection: Selection,
  token: Token,
): Promise<void> {
  if (selection.complete) return;
  for (const { code, message } of await diagnose(context, requester, jobId, received, token)) {
    context.output.warn(`${code}: ${message}`);
  }
}

/** A line for each provider that was chosen or refused, and for what is missing. */
export function describeSelection({ chosen, refused, missing }: Selection, token: Token): string[] {
  return [
    ...chosen.map(
      ({ offer, role, reasons }) =>
        `${role.padEnd(7)} ${offer.provider}  ${token.format(offer.price)}  ${reasons.join("; ")}`,
    ),
    ...refused.map(
      ({ offer, reasons }) => `unused  ${offer.provider}  ${token.format(offer.price)}  ${reasons.join("; ")}`,
    ),
    ...missing,
  ];
}

/**
 * Opens a requested job: with the panel of an earlier attempt, or one that is chosen now.
 *
 * @param context - Of the command.
 * @param requester - Signs and judges.
 * @param jobId - Job.
 * @param options - As typed.
 * @throws RetryableError `TOO_FEW_OFFERS`; what `openJob` of the SDK throws
 */
export async function open(
  context: Context,
  requester: Requester,
  jobId: Hex,
  options: OpenOptions,
): Promise<OpenedJob> {
  const { output, signal } = context;
  const enough = options.offers === undefined ? 0 : parseWhole(options.offers, "--offers", 1, 256);
  const { stage, record } = await requester.resume(jobId, { signal });
  const token = await readToken(context, record.request.token);
  if (stage === "drafted") {
    throw new FatalError(
      "JOB_NOT_PUBLISHED",
      "The request was stopped before it was published. You haven't paid. Request the job again.",
    );
  }
  const report = (opened: OpenedJob): OpenedJob => {
    const { hash, escrow, resumed } = opened;
    output.step(
      resumed
        ? "this job is already running, and you paid only once"
        : `started. The contract holds ${token.format(escrow)}${hash === undefined ? "" : `, transaction ${hash}`}`,
    );
    return opened;
  };
  if (stage !== "published") {
    try {
      return report(await context.sending(() => requester.openJob(jobId, undefined, { signal })));
    } catch (error) {
      // What was sent came to nothing, and the panel chosen then is no longer to be had: choose again.
      if (!isQuorateError(error, "OFFERS_REFUSED")) throw error;
      output.warn(error.message);
    }
  }
  try {
    const selection = await choosePanel(context, requester, record, token, options, enough);
    output.progress("paying into the contract, where the providers lock their bonds, too");
    return report(
      await context.sending(async () => {
        // Another command may have sent it while this one collected or waited.
        const now = await requester.resume(jobId, { signal });
        const isSentElsewhere = now.record.transactions.length > record.transactions.length;
        return requester.openJob(jobId, isSentElsewhere ? undefined : selection, { signal });
      }),
    );
  } catch (error) {
    // Another command was faster: from then on the market judges no offer for this job any more.
    if (!isQuorateError(error, "JOB_ALREADY_OPENED")) throw error;
    return report(await context.sending(() => requester.openJob(jobId, undefined, { signal })));
  }
}

/** Collects offers, shows what they come to, and asks. */
async function choosePanel(
  context: Context,
  requester: Requester,
  { jobId, request: asked }: JobRecord,
  token: Token,
  options: OpenOptions,
  enough: number,
): Promise<Selection> {
  const { output } = context;
  requireTrust(context);
  const { received, selection } = await collect(context, requester, jobId, token, options.wait, enough);
  if (!selection.complete) {
    const reasons = await diagnose(context, requester, jobId, received, token);
    const why = reasons.map(({ message }) => message).join(" ");
    throw new RetryableError(
      "TOO_FEW_OFFERS",
      `Not enough offers yet: ${selection.missing.join(", ")}. You haven't paid. ${why} Look again with ${context.next(`job open ${jobId.slice(0, 10)}`)}`,
    );
  }
  for (const line of describeSelection(selection, token)) output.step(line);
  let highest = 0n;
  for (const { offer } of selection.chosen) if (offer.price > highest) highest = offer.price;
  output.step(
    `${options.public === true ? "Everyone will be able to read the program, data and result" : `${selection.chosen.length} providers will be able to read the program and data`}. If there's no result, each that worked gets at most ${token.format(shareOf(highest, asked.calloutBps))}, and the rest comes back to you.`,
  );
  await confirm(
    context,
    "Open the job?",
    `Not opened. You haven't paid. The request stays published, so you can still open it: ${context.next(`job open ${jobId.slice(0, 10)}`)}`,
    options,
  );
  return selection;
}

/**
 * Said before anything is published or paid: without a provider that is trusted, nobody can be chosen.
 *
 * @throws FatalError `TRUST_NOBODY`
 */
export function requireTrust(context: Context): void {
  const { accept, allow } = readTrust(context.home);
  if (accept !== "allow-list" || allow.length > 0) return;
  // A folder without a network is more likely the wrong one.
  context.network();
  throw new FatalError(
    "TRUST_NOBODY",
    `You don't trust any provider yet. You haven't paid. Choose the ones that may read your program and data: ${context.next("trust allow ADDRESS")}`,
  );
}

/** Said before anything is done: a script that forgot `--yes` should not have published a request. */
export function requireYes({ output }: Context, { yes }: Pick<OpenOptions, "yes">): void {
  if (yes !== true && (!process.stdin.isTTY || output.json)) {
    throw new FatalError("USAGE_CONFIRM", "This costs money. Add --yes to confirm.");
  }
}

/**
 * Money moves next: a person is asked, a script has to say so beforehand.
 *
 * @throws FatalError `USAGE_CONFIRM` with what a no leads to
 */
export async function confirm(
  { signal }: Context,
  question: string,
  refusal: string,
  { yes }: Pick<OpenOptions, "yes">,
): Promise<void> {
  if (yes === true) return;
  const answer = await askTerminal({ input: process.stdin, output: process.stderr }, `${question} [y/N] `, signal);
  if (!/^y(es)?$/i.test(answer.trim())) throw new FatalError("USAGE_CONFIRM", refusal);
}
