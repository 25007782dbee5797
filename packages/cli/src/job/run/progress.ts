// Displays a run's events: a few live lines in a terminal, a line per stage in a log, and every step with --verbose.

import { type Address, type Hex, oneLine } from "@quorate/core/internal";
import {
  type AttemptOutcome,
  getJobCost,
  getJobOutcome,
  getSelectionCost,
  type RunEvent,
  type RunProposal,
} from "@quorate/sdk/internal/jobs";
import type { JobView, ReceivedOffer, SeatState, SeatView, Selection } from "@quorate/sdk/internal/steps";
import { showConfirming } from "../../chain/show-waits.ts";
import type { Token } from "../../chain/token.ts";
import type { Context } from "../../framework/context.ts";
import { formatDuration } from "../../input/units.ts";
import { readTrust } from "../../state/trust-file.ts";
import { chooseCommand } from "../link/unpublished-jobs.ts";

/** Whether details are left out. */
export function isQuiet({ output, options }: Context): boolean {
  return !output.json && options.verbose !== true;
}

/** A step that is shown only with `--verbose` or `--json`. */
export function detail(context: Context, text: string): void {
  if (!isQuiet(context)) context.output.step(text);
}

/** A stage that a log keeps. In a terminal, the live line stands for it. */
function showStage(context: Context, text: string): void {
  if (!isQuiet(context) || !context.output.isLive) context.output.step(text);
}

/** A job ID prefix that is long enough to use in a command. */
export function shortId(jobId: Hex): string {
  return jobId.slice(0, 10);
}

/** Lists providers by their names in the trust list. Their self-chosen names aren't used. */
export function nameProviders({ home }: Pick<Context, "home">, providers: readonly Address[]): string {
  const { allow } = readTrust(home);
  const names = providers.map((address) => {
    const name = allow.find(({ provider }) => provider.toLowerCase() === address.toLowerCase())?.organization;
    return name === undefined ? `${address.slice(0, 8)}…${address.slice(-4)}` : oneLine(name);
  });
  return new Intl.ListFormat("en-US").format(names);
}

const LOCAL_RUNS = {
  preview: "running the program here first",
  verify: "a result differs, so running the program again on the providers' exact engine",
  recover: "the providers' result didn't arrive in time, so computing it here",
} as const;

const OUTCOMES: Readonly<Record<AttemptOutcome, string>> = {
  result: "The providers agreed",
  failed: "The program failed",
  reported: "The providers couldn't run the program",
  inconclusive: "Too few providers agreed",
  wrong: "The providers agreed on a result that your own run contradicts",
};

/** Creates the event listener for one run. */
export function showEvents(context: Context, token: Token): (event: RunEvent) => void {
  const { output } = context;
  let showView = showViews(context, token);
  return (event) => {
    switch (event.type) {
      case "localRun":
        return showLocalRun(context, event.purpose);
      case "resumed":
        return showResumed(context, event.jobId);
      case "requested":
        showStage(context, `requested job ${event.jobId}`);
        if (event.missingRelays.length > 0)
          output.warn(
            `Not every relay has the job: ${event.missingRelays.join(", ")} can't be used now. ` +
              "Providers that listen elsewhere find it.",
          );
        return;
      case "offer":
        return showOffer(context, event.offer, event.selection, token);
      case "selected":
        for (const line of describeSelection(event.selection, token)) detail(context, line);
        return output.step(describePanel(context, event.selection));
      case "opened": {
        const { hash, escrow, resumed } = event.opened;
        const transaction = hash === undefined || isQuiet(context) ? "" : `, transaction ${hash}`;
        const started = `started. The contract holds ${token.format(escrow)}${transaction}`;
        showView = showViews(context, token);
        return showStage(context, resumed ? "this job is already running, and you paid only once" : started);
      }
      case "status":
        return showView(event.view);
      case "settled":
        return event.end.outcome === "result" ? output.progress("fetching the result") : undefined;
      case "secondPanel":
        return output.warn(
          `${OUTCOMES[event.reason]} in job ${shortId(event.jobId)}. ` +
            `Asking a second panel of ${event.seats} providers.`,
        );
    }
  };
}

/** Says why the program runs on this computer. */
export function showLocalRun({ output }: Context, purpose: keyof typeof LOCAL_RUNS): void {
  output.progress(LOCAL_RUNS[purpose]);
}

/** Says that an earlier command started this run. */
export function showResumed(context: Context, jobId: Hex): void {
  const id = isQuiet(context) && context.output.isLive ? shortId(jobId) : jobId;
  context.output.step(`continuing with job ${id}, which an earlier command began`);
}

/** Shows an offer as it arrives. */
export function showOffer(context: Context, received: ReceivedOffer, { missing }: Selection, token: Token): void {
  if (received.kind === "offer") {
    const { offer, judgement } = received;
    const verdict = `${judgement.accepted ? "usable" : "refused"}: ${judgement.reasons.join("; ")}`;
    detail(context, `offer from ${offer.provider}: ${token.format(offer.price)}, ${verdict}`);
  } else detail(context, `unusable offer from ${received.sender}: ${received.reason}`);

  if (isQuiet(context) && !context.output.isLive) return;
  context.output.progress(missing.length === 0 ? "enough offers, waiting for cheaper ones" : missing.join(", "));
}

/** A line for each provider that was chosen or refused, and for what is missing. */
export function describeSelection({ chosen, refused, missing }: Selection, token: Token): string[] {
  return [
    ...[...chosen, ...refused.map((offer) => ({ ...offer, role: "unused" }))].map(
      ({ offer, role, reasons }) =>
        `${role.padEnd(7)} ${offer.provider}  ${token.format(offer.price)}  ${reasons.join("; ")}`,
    ),
    ...missing,
  ];
}

function describePanel(context: Context, { chosen }: Selection): string {
  const groups = Object.entries({ seat: "Providers", spare: "On standby", shadow: "Without a vote" }).flatMap(
    ([role, title]) => {
      const providers = chosen.flatMap((place) => (place.role === role ? place.offer.provider : []));
      return providers.length === 0 ? [] : `${title}: ${nameProviders(context, providers)}.`;
    },
  );
  return groups.join(" ");
}

/** What a requester should know before paying. */
export function describeProposal(
  { request, selection, escrow, secondPanel, maxTotal }: RunProposal,
  token: Token,
  isPublic: boolean,
): string {
  const offers = selection.chosen.map(({ offer }) => offer);
  const { total } = getSelectionCost(request, { spares: selection.spares, offers });
  const max = secondPanel
    ? `. If it takes a second panel, at most ${token.format(maxTotal)} in all`
    : `, and at most ${token.format(escrow)}`;
  const readers = isPublic ? "Everyone can read the program, data and result" : "They can read the program and data";
  return `${readers}. You'll likely pay ${token.format(total)} plus gas${max}.`;
}

/** Creates the listener for one job's state changes. With a token, it also shows the cost. */
export function showViews(context: Context, token?: Token): (view: JobView) => void {
  const states = new Map<number, string>();
  let wasGone = false;
  let shownSettlement = "";

  // A settled job's view repeats until the settlement is confirmed.
  const showSettlement = (view: JobView): void => {
    const lines = [`settled: ${describeStatus(view)}`, ...(token ? [describeMoney(view, token)] : [])];
    if (lines.join() === shownSettlement) return;
    shownSettlement = lines.join();

    for (const line of lines) detail(context, line);
    showConfirming(context);
  };

  let loggedStatus: JobView["statusName"] | undefined;
  const showWait = (view: JobView): void => {
    if (!context.output.isLive && view.statusName === loggedStatus) return;
    loggedStatus = view.statusName;

    context.output.progress(`job ${shortId(view.jobId)}: ${describeWait(context, view)}${describeTimeLeft(view)}`);
  };

  return (view) => {
    const { output } = context;
    const { jobId, panel, openingIsGone = false } = view;
    if (openingIsGone && !wasGone) {
      const next = context.next(chooseCommand(context.home, jobId, `job open ${shortId(jobId)}`));
      output.warn(
        "The chain undid the start of this job, and your payment with it. If the job doesn't come back by " +
          `itself, run ${next}. You only pay once.`,
      );
    }
    wasGone = openingIsGone;

    for (const seat of panel) {
      if (states.get(seat.place) !== seat.state) showSeat(context, seat);
      states.set(seat.place, seat.state);
    }

    if (view.money.refunded !== undefined || view.pruned !== undefined) showSettlement(view);
    else if (isQuiet(context)) showWait(view);
    else output.progress(`${describeStatus(view)}${describeTimeLeft(view)}`);
  };
}

/** What a log shows without `--verbose`, because it explains a delay. */
const SETBACKS: Readonly<Partial<Record<SeatState, string>>> = {
  declined: "declined the job",
  late: "missed its deadline",
  replaced: "was replaced by a spare",
};

function showSeat(context: Context, { provider, role, state }: SeatView): void {
  if (state === "waiting" || state === "standby") return;
  detail(context, `${role} ${provider}: ${describeSeatState(state)}`);

  const setback = SETBACKS[state];
  if (setback !== undefined && isQuiet(context)) showStage(context, `${nameProviders(context, [provider])} ${setback}`);
}

/** The SDK calls a revealed vote `opened`, which would read as if the job had just been opened. */
function describeSeatState(state: SeatState): string {
  return state === "opened" ? "revealed" : state;
}

function describeWait(context: Context, { statusName, panel, messages }: JobView): string {
  if (statusName === "none") return "waiting for the chain";
  const running = panel.flatMap(({ state, place, provider }) =>
    state === "waiting" && !messages.commitments.includes(place) ? provider : [],
  );
  if (statusName === "committing" && running.length > 0) return `running at ${nameProviders(context, running)}`;
  return statusName === "settleable" ? "settling" : "comparing the results";
}

/**
 * Describes a job's status. The contract also accepts a failure that providers agree on, which must not read like a
 * result.
 */
export function describeStatus({
  statusName,
  tally,
  pruned,
}: Pick<JobView, "statusName" | "tally" | "pruned">): string {
  const accepted = pruned ?? tally[0];
  const outcome = statusName === "accepted" && accepted ? getJobOutcome(accepted) : undefined;
  if (outcome === "failed") return "the program failed";
  return outcome === "reported" ? "the providers couldn't run the program" : statusName;
}

/** Describes how long the job's current phase can still take. */
function describeTimeLeft({ statusName, head, panel, revealAt, revealDeadline }: JobView): string {
  const until = statusName === "committing" ? revealAt : revealDeadline;
  if (until === undefined || statusName === "accepted" || statusName === "inconclusive") return "";
  const left = `, at most ${formatDuration(until - head.timestamp)} left`;
  const due = Math.max(...panel.map(({ deadline = 0 }) => deadline));
  if (statusName !== "committing" || due <= head.timestamp || due >= until) return left;
  return (
    `, at most ${formatDuration(due - head.timestamp)} left, or ` +
    `${formatDuration(until - head.timestamp)} if a spare steps in`
  );
}

/** Writes what jobs cost. Without their events, only an upper bound is known. */
export function describeCost({ cost, pruned }: { cost: bigint; pruned?: boolean | undefined }, token: Token): string {
  return `${pruned === true ? "at most " : ""}${token.format(cost)}`;
}

/** Where the money of a settled job went. */
export function describeMoney({ money, pruned }: JobView, token: Token): string {
  if (pruned !== undefined) {
    return (
      "Your RPC endpoints have pruned this job's events, so its providers and cost are unknown. " +
      "Any refund is in your balance. An endpoint that keeps all events would tell more."
    );
  }

  const { paid = 0n, refunded = 0n } = money;
  const cost = getJobCost({ money });
  return (
    `You paid ${token.format(cost)}: ${token.format(paid)} to providers and ${token.format(cost - paid)} ` +
    `settlement fee. ${token.format(refunded)} came back.`
  );
}
