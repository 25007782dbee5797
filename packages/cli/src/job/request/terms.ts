import {
  encryptedBytes,
  oneLine,
  type Package,
  RetryableError,
  requirementsOf,
  writeNumber,
} from "@quorate/core/internal";
import { findTermsProblem } from "@quorate/sdk/internal";
import { estimateWithProviders, JOB_DEFAULTS, type JobOptions } from "@quorate/sdk/internal/jobs";
import {
  compareTerms,
  filterTrusted,
  type KnownProvider,
  listProviders,
  type PlannedJob,
  type TermsAnswer,
  type TermsChange,
  type TermsComparison,
} from "@quorate/sdk/internal/steps";
import { formatUnits } from "viem";
import { readToken, type Token } from "../../chain/token.ts";
import type { Context } from "../../framework/context.ts";
import { toDurationFlag, toSizeFlag } from "../../input/units.ts";
import { getRelayClient } from "../../network/relay-client.ts";
import { readTrust } from "../../state/trust-file.ts";

/** Formats the option that sets a job parameter to a given value. */
export function createOptionFormatter(token: Pick<Token, "decimals">): (change: TermsChange) => string {
  const amount = (units: number | bigint): string => writeNumber(formatUnits(BigInt(units), token.decimals));
  return ({ figure, to }) => {
    switch (figure) {
      case "wallTimeMs":
        return `--wall-time ${toDurationFlag(Number(to) / 1_000)}`;
      case "memoryBytes":
        return `--memory ${toSizeFlag(Number(to))}`;
      case "outputBytes":
        return `--output ${toSizeFlag(Number(to))}`;
      case "packageBytes":
        return `program and data of at most ${toSizeFlag(Number(to))}`;
      case "fuel":
        return `--fuel ${to}`;
      case "commitWindow":
        return `--commit-window ${toDurationFlag(Number(to))}`;
      case "revealWindow":
        return `--reveal-window ${toDurationFlag(Number(to))}`;
      case "calloutBps":
        return `--no-result-fee ${Number(to) / 100}`;
      case "bond":
        return `--bond ${amount(to)}`;
      case "priceCeiling":
        return `--price ${amount(to)}`;
      default:
        return figure satisfies never;
    }
  };
}

/** Why too few providers would take a job, with the flags to change. */
function explainTerms(comparison: TermsComparison, token: Pick<Token, "decimals">): string | undefined {
  return findTermsProblem(comparison, (changes) => changes.map(createOptionFormatter(token)).join(" "));
}

/** What providers' terms are compared with. */
function describeWork(pkg: Package): Omit<PlannedJob, "wishes"> {
  return { requirements: requirementsOf(pkg.manifest), packageBytes: encryptedBytes(pkg) };
}

async function onlineProviders(context: Context): Promise<readonly KnownProvider[] | undefined> {
  const { signal } = context;
  try {
    return (await listProviders(getRelayClient(context), { signal })).filter(({ isOnline }) => isOnline);
  } catch {
    context.signal.throwIfAborted();
    return undefined;
  }
}

/** Says who would take a request that is opened later. */
export function showTakers({ output }: Context, comparison: TermsComparison, token: Token): void {
  const problem = explainTerms(comparison, token);
  if (problem !== undefined)
    output.warn(`Too few providers would take this job: ${problem}. The request is published anyway.`);

  for (const { provider, price } of comparison.takers)
    if (price !== undefined) output.step(`${oneLine(provider.profile.body.name)} would ask ${token.format(price)}`);
}

/** Says which price a command without `--price` offers. */
export function showSuggestedPrice({ output }: Context, { priceCeiling }: JobOptions, token: Token): void {
  output.step(`offering up to ${token.format(priceCeiling)} per provider, based on their published prices`);
}

/**
 * `package price`: what each online provider would charge, trusted or not.
 *
 * @throws RetryableError `RELAYS_UNREACHABLE`
 */
export async function showPrices(context: Context, pkg: Package, token: Token): Promise<void> {
  const online = await onlineProviders(context);
  if (online === undefined)
    throw new RetryableError("RELAYS_UNREACHABLE", "Can't reach a relay to see who's online. Try again.");
  const job = { wishes: { token: token.address }, ...describeWork(pkg) };
  const { takers, others } = compareTerms(online, job);
  const describeAnswer = ({ provider, price, objections }: TermsAnswer): string => {
    if (objections.length === 0) return price === undefined ? "a price it doesn't publish" : token.format(price);
    const { changes, reasons } = compareTerms([provider], job);
    return changes.length > 0
      ? `takes it only with ${changes.map(createOptionFormatter(token)).join(" ")}`
      : `doesn't take it: ${reasons.join("; ")}`;
  };
  const answers = [...takers, ...others].map((answer) => {
    const { provider, body } = answer.provider.profile;
    const { price, objections } = answer;
    return {
      line: `${provider}  ${describeAnswer(answer)}  ${body.name}`,
      json: { provider, name: body.name, price, objections },
    };
  });
  context.output.result(
    { providers: answers.map(({ json }) => json) },
    answers.length === 0 ? ["No provider is online now."] : answers.map(({ line }) => line),
  );
}

/** A job's estimated cost in one line, or undefined if it's unknown, for example without a network. */
export async function describeCost(context: Context, pkg: Package): Promise<string | undefined> {
  try {
    const { token: address, relays } = context.network().network;
    if (address === undefined || relays.length === 0) return undefined;
    const online = await onlineProviders(context);
    if (online === undefined) return "can't tell what a job would cost: no relay answered in time";
    const policy = readTrust(context.home);
    const [options, work] = [{ token: address }, describeWork(pkg)];
    const estimate = estimateWithProviders(online, policy, { options, ...work });
    const comparison = estimate?.providers ?? compareTerms(filterTrusted(online, policy), { wishes: options, ...work });
    if (comparison.needed < JOB_DEFAULTS.seats) return undefined;
    const token = await readToken(context, address);
    if (estimate?.likelyCost === undefined) {
      const problem = explainTerms(comparison, token);
      return problem && `too few providers would take it as a job: ${problem}`;
    }
    const { seats, priceCeiling } = estimate.options;
    const option = createOptionFormatter(token)({ figure: "priceCeiling", to: priceCeiling });
    return (
      `a job with ${seats} providers would cost about ${token.format(estimate.likelyCost)}. ` +
      `Ask for it with ${option}`
    );
  } catch {
    // A local run needs no network.
    return undefined;
  }
}
