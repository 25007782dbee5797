import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { basename, join, resolve } from "node:path";
import { FatalError } from "@quorate/core";
import { findProgram } from "@quorate/programs";
import { MAX_LABEL } from "@quorate/sdk/internal";
import { getPeriod, type PeriodLength } from "@quorate/sdk/internal/jobs";
import type { JobRequest, WithFrontEnd } from "@quorate/sdk/internal/node";
import { chooseToken, type Token } from "../../chain/token.ts";
import type { Context } from "../../framework/context.ts";
import { withErrorCode } from "../../framework/exit-codes.ts";
import { parseDay } from "../../input/units.ts";
import { rejectFixedSeed } from "../../package/load-package.ts";
import { lockFolder } from "../../state/locks.ts";
import { connectForJobs } from "../client.ts";
import { loadJob, toJobRequest } from "../request/job-request.ts";
import { type OpenOptions, offerTrust } from "../request/panel.ts";
import { pinProgram } from "../request/pin-program.ts";
import type { RequestOptions } from "../request/request.ts";
import { parseSecondPanel, type SecondPanelOptions } from "../request/second-panel.ts";
import { requireNoInputIn, toInputs } from "../result/inputs.ts";
import { type CertifyOptions, howToCheck, parseShows, warnOfMissingEvidence } from "../result/result.ts";
import { describeCost } from "../run/progress.ts";
import { advise, getRunOptions } from "../run/run.ts";
import { PERIOD, parseFileOption, requireFolder, resolveFiles } from "./period-files.ts";
import { publishSeries, readSeries, type Series } from "./series.ts";

export type RepeatOptions = RequestOptions &
  OpenOptions &
  SecondPanelOptions &
  Pick<CertifyOptions, "show" | "evidence"> & {
    readonly every: string;
    readonly from?: string;
    readonly budget: string;
    readonly publish: string;
  };

/** What a series replaces in its folder. A certificate is named after its period. */
const WRITTEN = { names: ["series.json", "index.html"], pattern: /^\d{4}-\d\d(-\d\d)?\.json$/i };

/**
 * Runs a program for each period that has data but no result, and publishes the certificates. It exits when nothing is
 * left to do, so run it from a system timer.
 *
 * @throws The first failed period's error, after the other periods are done.
 */
export async function repeat(context: Context, program: string, options: RepeatOptions): Promise<void> {
  const { home, output } = context;
  const every = parseEvery(options.every);
  const shows = parseShows(options.show);

  // A timer reruns this command, so an answer to a prompt wouldn't persist.
  if (options.origin !== undefined && shows !== "everything")
    output.step(
      "Readers can only check the data's origin with --show everything. --show program already reveals its recipes.",
    );
  else if (options.show === undefined && findProgram(program) !== undefined)
    output.step("Readers can't tell that a ready program made these results. To let them, add --show program.");

  listFiles(options).forEach(requireFolder);
  const folder = resolve(options.publish);
  const { network } = context.network();
  const token = await chooseToken(context, options.token);
  const budget = token.parse(options.budget, "--budget");
  const secondPanel = parseSecondPanel(options, token);
  const now = getPeriod(every, Date.now());

  // The page is also written if no period is loaded.
  const named = listFiles(options).map((text) => parseFileOption(text).place.replaceAll(PERIOD, now));
  requireNoInputIn(folder, WRITTEN, toInputs([program, ...named]), "--publish");

  const lock = lockFolder(home, "series", folder);
  try {
    const own = {
      program: getProgramName(program),
      token: token.address,
      market: { chainId: network.chainId, market: network.market },
    };
    const earlier = readSeries(folder);
    const { program: pinned, programId } = await pinProgram(context, program, earlier, options.set);
    await rejectFixedSeed(pinned, options, home);
    const series = { ...own, ...(earlier ?? newSeries(program, options, every, now)), programId };
    const other = describeDifference(series, { every, ...own });
    if (other !== undefined) {
      throw new FatalError(
        "USAGE_SERIES",
        `The series in ${folder} is ${other}. Nothing was paid. Publish this one into another folder: --publish FOLDER`,
      );
    }

    const missing: Record<string, string> = {};
    const getJob = async (period: string): Promise<WithFrontEnd<JobRequest> | undefined> => {
      // Without one file per period, today's data says nothing about earlier periods.
      if (period !== now && !listFiles(options).some((name) => name.includes(PERIOD))) return undefined;
      const work = { period, program: pinned, options, title: series.title, token };
      const job = await toPeriodRequest(context, work).catch((error: unknown) => {
        throw withErrorCode(error);
      });
      if (typeof job !== "string") return { ...job, ...secondPanel };
      missing[period] = job;
      output.step(`${period}: no data yet. There's no ${job}`);
      return undefined;
    };

    const call = getRunOptions(context, token, options, "open");
    await offerTrust(context, options);
    const quorate = await connectForJobs(context, token);
    const site = publishSeries(folder, series, now, howToCheck(network, "FILE"));
    const { done } = await quorate
      .runSeries(
        { id: folder, every, budget, shows, evidence: options.evidence, getJob },
        {
          ...call,
          store: site.store,
          onCertificate(period, certificate, checked) {
            warnOfMissingEvidence(context, certificate);
            return site.onCertificate(period, certificate, checked);
          },
          onEvent(event) {
            if (event.type === "periodDone") output.step(`${event.period}: computed for ${describeCost(event, token)}`);
            else if (event.type === "periodFailed")
              output.warn((advise(context, event.error, "open") as Error).message);
            else call.onEvent?.(event);
          },
        },
      )
      .catch((error: unknown) => {
        throw advise(context, error, "open");
      });

    const idle = Object.keys(missing).length === 0 ? "Nothing was due." : "There's no new data yet.";
    output.result({ folder, done, missing }, [
      done.length === 0 ? idle : `Computed: ${done.join(", ")}. The page is ${join(folder, "index.html")}.`,
    ]);
  } finally {
    lock.close();
  }
}

function listFiles({ data = [], stdin }: RepeatOptions): readonly string[] {
  return stdin === undefined ? data : [...data, stdin];
}

type Work = {
  readonly period: string;
  readonly program: string;
  readonly options: RepeatOptions;
  readonly title: string;
  readonly token: Token;
};

/** Loads a period's job, or returns the name of a file that doesn't exist yet. */
async function toPeriodRequest(
  context: Context,
  { period, program, options, title, token }: Work,
): Promise<WithFrontEnd<JobRequest> | string> {
  const folder = mkdtempSync(join(tmpdir(), "quorate-"));
  const named = (text: string): string => text.replaceAll(PERIOD, period);
  try {
    const { files, missing } = await resolveFiles(listFiles(options), period, folder, context.signal, options.project);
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

    const job = await loadJob(context, program, all);
    requireNoInputIn(options.publish, WRITTEN, job.options.inputs ?? [], "--publish");
    return toJobRequest(context, job, token);
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

/** Describes how two series differ. */
function describeDifference(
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

/** A ready program's name without its version, or another program's file name. */
function getProgramName(program: string): string {
  return findProgram(program)?.name ?? basename(program);
}

function newSeries(program: string, { label, from }: RepeatOptions, every: PeriodLength, now: string): Series {
  const first = from === undefined ? now : getPeriod(every, Date.parse(parseDay(from, "--from")));
  return { title: label ?? findProgram(program)?.title ?? basename(program), every, from: first, runs: {} };
}

function parseEvery(text: string): PeriodLength {
  if (text === "month" || text === "week" || text === "day") return text;
  throw new FatalError("USAGE_SERIES", `--every ${text}: write month, week or day.`);
}
