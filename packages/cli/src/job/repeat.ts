import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { basename, join, resolve } from "node:path";
import { FatalError, isQuorateError, RetryableError, utf8 } from "@quorate/core";
import { findProgram } from "@quorate/programs";
import { checkCertificate, encodeCertificate, MAX_LABEL, type Requester } from "@quorate/sdk";
import type { Context } from "../context.ts";
import { lockFolder } from "../exclusive.ts";
import { withCode } from "../exit-codes.ts";
import { refuseKnownNumber } from "../ready-program.ts";
import { requesterOf } from "../requester.ts";
import { chooseToken, type Token } from "../token.ts";
import { parseDay } from "../units.ts";
import { SHARED, writeWhole } from "../write-whole.ts";
import { watch } from "./follow.ts";
import { type OpenOptions, open } from "./panel.ts";
import { filesOf, PERIOD, requireFolder } from "./period-files.ts";
import { type PeriodPorts, runPeriod } from "./period-run.ts";
import { type Every, periodOf, periodsBetween } from "./periods.ts";
import { pinProgram } from "./pin-program.ts";
import { draftJob, type RequestOptions, request, requireFunds } from "./request.ts";
import { type CertifyOptions, howToCheck, parseShows } from "./result.ts";
import { beginningOf, type Run, readSeries, type Series, writeSeries } from "./series.ts";

export type RepeatOptions = RequestOptions &
  OpenOptions &
  Pick<CertifyOptions, "show"> & {
    readonly every: string;
    readonly from?: string;
    readonly budget: string;
    readonly publish: string;
  };

/**
 * Runs a program for each period that has data and no result yet, and publishes the certificates. It ends when nothing is left to do:
 * a timer of the system starts it again.
 *
 * @param context - Of the command.
 * @param program - As `job run` takes it.
 * @param options - As typed.
 * @throws What stood in the way of the first period that failed, after the others were done.
 */
export async function repeat(context: Context, program: string, options: RepeatOptions): Promise<void> {
  const { home, output } = context;
  const every = parseEvery(options.every);
  parseShows(options.show);
  // A timer runs this command again, so a question's answer wouldn't last.
  if (options.show === undefined && findProgram(program) !== undefined)
    output.step("Readers can't tell that a ready program made these results. To let them, add --show program.");
  const names = [...(options.data ?? []), ...(options.stdin === undefined ? [] : [options.stdin])];
  names.forEach(requireFolder);
  const folder = resolve(options.publish);
  const { network } = context.network();
  const token = await chooseToken(context, options.token);
  const budget = token.parse(options.budget, "--budget");
  const now = periodOf(every, Date.now());
  const lock = lockFolder(home, "series", folder);
  try {
    const own = {
      program: nameOf(program),
      token: token.address,
      market: { chainId: network.chainId, market: network.market },
    };
    const earlier = readSeries(folder);
    const { program: pinned, programId } = await pinProgram(context, program, earlier);
    await refuseKnownNumber(pinned, options, home);
    let series = { ...own, ...(earlier ?? newSeries(program, options, every, now)), programId };
    const other = otherThan(series, { every, ...own });
    if (other !== undefined) {
      throw new FatalError(
        "USAGE_SERIES",
        `The series in ${folder} is ${other}. Nothing was paid. Publish this one into another folder: --publish FOLDER`,
      );
    }
    const check = howToCheck(network, "FILE");
    const save = (period: string, run: Run): void => {
      series = { ...series, runs: { ...series.runs, [period]: run } };
      writeSeries(folder, series, now, check);
    };
    writeSeries(folder, series, now, check);
    // Without a name for each period, today's data say nothing of earlier ones: those only get what was paid for.
    const hasData = (period: string): boolean => period === now || names.some((name) => name.includes(PERIOD));
    const periods = names.some((name) => name.includes(PERIOD))
      ? periodsBetween(every, series.from, now)
      : [...periodsBetween(every, series.from, now).filter((period) => period < now && period in series.runs), now];
    let problem: Error | undefined;
    const done: string[] = [];
    const missing: Record<string, string> = {};
    for (const period of periods) {
      if (series.runs[period]?.certificate !== undefined) continue;
      try {
        const { title, runs } = series;
        const work = { period, program: pinned, options, folder, title, token, budget };
        const outcome = await runPeriod(runs[period], {
          request: hasData(period) ? (spent) => requestPeriod(context, work, spent) : undefined,
          isUnpaid: (jobId) => isUnpaid(context, jobId),
          settle: (jobId) => settle(context, work, jobId),
          publish: async (jobId) =>
            publish(context, await requesterOf(context, { signs: true, judges: true }), work, jobId),
          save: (run) => save(period, run),
        });
        if (outcome === "done") done.push(period);
        else if (outcome !== "given up") {
          missing[period] = outcome.missing;
          output.step(`${period}: no data yet. There's no ${outcome.missing}`);
        }
      } catch (error) {
        if (context.signal.aborted) throw error;
        const known = withCode(error);
        if (!isQuorateError(known)) throw known;
        const { code, message, cause } = known;
        output.warn(`${period}: ${message}`);
        const Class = known instanceof RetryableError ? RetryableError : FatalError;
        problem ??= new Class(code, `${period}: ${message}`, { cause });
      }
    }
    if (problem !== undefined) {
      if (done.length > 0) output.step(`computed: ${done.join(", ")}`);
      throw problem;
    }
    output.result({ folder, done, missing }, [
      done.length === 0
        ? Object.keys(missing).length === 0
          ? "Nothing was due."
          : "There's no new data yet."
        : `Computed: ${done.join(", ")}. The page is ${join(folder, "index.html")}.`,
    ]);
  } finally {
    lock.close();
  }
}

type Work = {
  readonly period: string;
  readonly program: string;
  readonly options: RepeatOptions;
  readonly folder: string;
  /** Of the series. */
  readonly title: string;
  readonly token: Token;
  readonly budget: bigint;
};

async function settle(
  context: Context,
  { options, token, period }: Work,
  jobId: Run["jobId"],
): ReturnType<PeriodPorts["settle"]> {
  const requester = await requesterOf(context, { signs: true, judges: true });
  await open(context, requester, jobId, options);
  const { money, statusName } = await watch(context, requester, jobId);
  const cost = money.escrow - (money.refunded ?? 0n);
  context.output.step(`${period}: ${token.format(cost)} spent on job ${jobId.slice(0, 10)}`);
  return { cost, isAccepted: statusName === "accepted" };
}

/** An endpoint may be this far behind the one that told the time, seconds. */
const LAG_S = 600;

/** Whether nothing that was sent can still open a job: another request has the data, settings and price of now. */
async function isUnpaid(context: Context, jobId: Run["jobId"]): Promise<boolean> {
  const requester = await requesterOf(context, { signs: true });
  const { timestamp } = await (await context.publicClient()).getBlock();
  const { stage, record } = await requester.resume(jobId, { signal: context.signal });
  if (stage === "opening") return Number(timestamp) > record.request.expiry + LAG_S;
  return stage === "drafted" || stage === "published";
}

/** Requests the job of a period. Gives the name of a file that isn't there yet. */
async function requestPeriod(
  context: Context,
  { period, program, options, title, token, budget }: Work,
  spent: bigint,
): Promise<Run | string> {
  const folder = mkdtempSync(join(tmpdir(), "quorate-"));
  const named = (text: string): string => text.replaceAll(PERIOD, period);
  try {
    const given = [...(options.data ?? []), ...(options.stdin === undefined ? [] : [options.stdin])];
    const { files, missing } = await filesOf(given, period, folder, context.signal);
    if (missing !== undefined) return missing;
    const all = {
      ...options,
      data: files.slice(0, options.data?.length ?? 0),
      ...(options.stdin === undefined ? {} : { stdin: files.at(-1) as string }),
      ...(options.arg === undefined ? {} : { arg: options.arg.map(named) }),
      ...(options.set === undefined ? {} : { set: options.set.map(named) }),
      label: `${period} ${title}`.slice(0, MAX_LABEL),
      ...(options.announce === undefined ? {} : { announce: `${options.announce} ${period}` }),
      preview: true,
    };
    const draft = await draftJob(context, program, all, (needed) => {
      if (spent + needed <= budget) return;
      throw new FatalError(
        "BUDGET_EXCEEDED",
        `A job can cost ${token.format(needed)}, and the budget for ${period} has ${token.format(budget - spent)} left. Nothing was requested.`,
      );
    });
    const { jobId, bound } = await request(context, draft, all);
    await requireFunds(context, token, bound, jobId);
    return { jobId, cost: String(spent), state: "begun" };
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

/** Writes the certificate of a period, once it was checked as a stranger would. */
async function publish(
  context: Context,
  requester: Requester,
  { folder, period, options }: Work,
  jobId: Run["jobId"],
): Promise<NonNullable<Run["certificate"]>> {
  const { signal } = context;
  const certificate = await requester.certify(jobId, { shows: parseShows(options.show), signal });
  const { chainId, market } = context.network().network;
  const client = await context.publicClient();
  const accepts = { chainId, market };
  const { verdict, sentence, facts } = await checkCertificate(certificate, { accepts, client, signal });
  if (verdict !== "accepted") throw new RetryableError("CERTIFICATE_REFUSED", sentence);
  const file = `${period}.json`;
  writeWhole(join(folder, file), utf8(encodeCertificate(certificate)), SHARED);
  const result = beginningOf(certificate.result);
  return { file, sentence, result, program: facts.find(({ id }) => id === "program")?.text };
}

/** How a series differs from another one, in words. */
function otherThan(
  series: Series,
  { every, program, market, token }: Omit<Series, "title" | "from" | "runs">,
): string | undefined {
  if (series.every !== every) return `one of each ${series.every}, not ${every}`;
  const withoutVersion = (name = ""): string => name.replace(/@[\d.]+$/, "");
  if (withoutVersion(series.program) !== withoutVersion(program))
    return `of the program ${series.program}, not ${program}`;
  const { chainId, market: address } = series.market ?? {};
  if (chainId !== market?.chainId || address?.toLowerCase() !== market?.market.toLowerCase())
    return `of another market, ${address} on chain ${chainId}`;
  return series.token?.toLowerCase() === token?.toLowerCase() ? undefined : `paid in another token, ${series.token}`;
}

/** A ready program by its name in all versions, another one by that of its file. */
function nameOf(program: string): string {
  return findProgram(program)?.name ?? basename(program);
}

function newSeries(program: string, { label, from }: RepeatOptions, every: Every, now: string): Series {
  const first = from === undefined ? now : periodOf(every, Date.parse(parseDay(from, "--from")));
  return { title: label ?? findProgram(program)?.title ?? basename(program), every, from: first, runs: {} };
}

function parseEvery(text: string): Every {
  if (text === "month" || text === "week" || text === "day") return text;
  throw new FatalError("USAGE_SERIES", `--every ${text}: write month, week or day.`);
}
