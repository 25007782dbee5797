import { isUtf8 } from "node:buffer";
import { mkdirSync } from "node:fs";
import { join } from "node:path";
import {
  type Address,
  addressSetting,
  FatalError,
  type Hex,
  hex,
  type MarketDomain,
  readProgramResult,
  visibleText,
} from "@quorate/core/internal";
import { encodeCertificate } from "@quorate/sdk";
import { listPeriods, type PeriodLength, type SeriesOptions } from "@quorate/sdk/internal/jobs";
import * as z from "zod";
import { parseFile } from "../../input/json-file.ts";
import { escapeHtml } from "../../output/escape-html.ts";
import { SHARED, safeWriteFile } from "../../state/atomic-write.ts";

/** The outcome of one period. */
export type Run = {
  /** The period's latest job, whatever its state. */
  readonly jobId: Hex;
  /** The total cost of its settled jobs, in base units. */
  readonly cost: string;
  /** The job's state. A job without a result may be followed by another. */
  readonly state: "begun" | "accepted" | "no result";
  /** The certificate of the accepted result. */
  readonly certificate?:
    | {
        readonly file: string;
        readonly sentence: string;
        /** The program, if the certificate shows it. */
        readonly program?: string | undefined;
        /** The start of the result, if it's readable. */
        readonly result?: string | undefined;
      }
    | undefined;
};

/** A recurring job. All of this is public, and stored in the published folder. */
export type Series = {
  readonly title: string;
  readonly every: PeriodLength;
  /** The first period. */
  readonly from: string;
  /** The program's file name, or the name of a ready program. */
  readonly program?: string | undefined;
  /** Includes the version that this series is pinned to. */
  readonly programId?: string | undefined;
  /** The market of all its jobs. */
  readonly market?: MarketDomain | undefined;
  /** The token of its costs. */
  readonly token?: Address | undefined;
  readonly runs: Readonly<Record<string, Run>>;
};

const seriesSchema = z.strictObject({
  type: z.literal("quorate-series"),
  version: z.literal(1),
  title: z.string(),
  every: z.enum(["month", "week", "day"]),
  from: z.string().regex(/^\d{4}-\d\d(-\d\d)?$/),
  program: z.string().optional(),
  programId: z.string().optional(),
  market: z.strictObject({ chainId: z.int().positive(), market: addressSetting }).optional(),
  token: addressSetting.optional(),
  runs: z.record(
    z.string(),
    z.strictObject({
      jobId: z.string().regex(/^0x[0-9a-f]{64}$/) as unknown as z.ZodType<Hex>,
      cost: z.string().regex(/^\d+$/),
      state: z.enum(["begun", "accepted", "no result"]),
      certificate: z
        .strictObject({
          file: z.string(),
          sentence: z.string(),
          program: z.string().optional(),
          result: z.string().optional(),
        })
        .optional(),
    }),
  ),
});

/**
 * Reads a series from its published folder, or returns undefined if it has none.
 *
 * @throws FatalError `FILE_UNUSABLE`
 */
export function readSeries(folder: string): Series | undefined {
  const file = join(folder, "series.json");
  try {
    const { type: _type, version: _version, ...series } = seriesSchema.parse(parseFile(file));
    return series;
  } catch (cause) {
    if ((cause as NodeJS.ErrnoException).code === "ENOENT") return undefined;
    throw new FatalError(
      "FILE_UNUSABLE",
      `${file} can't be used as a series, so nothing was paid. Restore it, or publish into another folder.`,
      { cause },
    );
  }
}

/**
 * Saves a series in its published folder, with a certificate for each period.
 *
 * @param now - The current period's name.
 * @param check - Instructions for checking a certificate.
 */
export function publishSeries(
  folder: string,
  series: Series,
  now: string,
  check: readonly string[],
): Pick<SeriesOptions, "store" | "onCertificate"> {
  const certificates = mapValues(series.runs, ({ certificate }) => certificate);
  return {
    store: {
      load: async () => ({
        every: series.every,
        from: series.from,
        periods: mapValues(series.runs, ({ jobId, cost, state, certificate }) => ({
          jobId,
          cost: BigInt(cost),
          state: certificate === undefined ? state : "certified",
        })),
      }),
      async save({ periods }) {
        const runs = mapValues(periods, ({ jobId, cost, state }, period): Run => {
          const certificate = certificates[period];
          return { jobId, cost: String(cost), state: state === "certified" ? "accepted" : state, certificate };
        });
        writeSeries(folder, { ...series, runs }, now, check);
      },
    },
    onCertificate(period, certificate, { sentence, facts }) {
      const file = `${period}.json`;
      safeWriteFile(join(folder, file), encodeCertificate(certificate), SHARED);
      const program = facts.find(({ id }) => id === "program")?.text;
      certificates[period] = { file, sentence, result: previewResult(certificate.result), program };
    },
  };
}

function mapValues<T, U>(record: Readonly<Record<string, T>>, map: (value: T, key: string) => U): Record<string, U> {
  return Object.fromEntries(Object.entries(record).map(([key, value]) => [key, map(value, key)]));
}

/** Writes a series and its page. The parameters are as in {@link publishSeries}. */
export function writeSeries(folder: string, series: Series, now: string, check: readonly string[]): void {
  // A web server must be able to read these files.
  mkdirSync(folder, { recursive: true });
  const json = JSON.stringify({ type: "quorate-series", version: 1, ...series }, null, 2);
  safeWriteFile(join(folder, "series.json"), `${json}\n`, SHARED);
  safeWriteFile(join(folder, "index.html"), renderPage(series, now, check), SHARED);
}

/** How much of a result the page shows. */
const [MAX_LINES, MAX_CHARACTERS, MAX_BYTES] = [30, 3_000, 128];

/** The start of a result: lines of text, or a few bytes in hex. Undefined for larger binary data. */
export function previewResult(result: Uint8Array): string | undefined {
  const { output, files } = readProgramResult(result);
  if (files.size > 0) return [previewResult(output), ...files.keys()].filter(Boolean).join("\n");
  if (!isUtf8(result)) return result.length > MAX_BYTES ? undefined : hex(result);
  const text = visibleText(new TextDecoder().decode(result).replaceAll("\r\n", "\n").trimEnd());
  const lines = text.split("\n");
  const beginning = lines.slice(0, MAX_LINES).join("\n").slice(0, MAX_CHARACTERS).toWellFormed();
  return beginning === text ? text : `${beginning}\n… The certificate has all of it.`;
}

const STYLE = `
body { max-width: 46rem; margin: 3rem auto; padding: 0 1rem; font: 1rem/1.5 system-ui, sans-serif; color-scheme: light dark; }
td, th { padding: .5rem 1rem .5rem 0; text-align: left; vertical-align: top; border-bottom: 1px solid #8884; }
pre { max-height: 20rem; overflow: auto; white-space: pre-wrap; overflow-wrap: anywhere; }
small { overflow-wrap: anywhere; }
`;

/** Renders one row per period, newest first, including periods without a result. */
function renderPage({ title, every, from, runs }: Series, now: string, check: readonly string[]): string {
  const rows = listPeriods(every, from, now)
    .reverse()
    .map((period) => {
      const certificate = runs[period]?.certificate;
      const cells =
        certificate === undefined
          ? [period === now ? "Not computed yet." : "Missing.", ""]
          : [describe(certificate), `<a href="${period}.json">Certificate</a>`];
      return `<tr><th scope="row">${period}</th>${cells.map((cell) => `<td>${cell}</td>`).join("")}</tr>`;
    });
  return `<!doctype html>
<html lang="en">
<meta charset="utf-8">
<meta name="viewport" content="width=device-width">
<title>${escapeHtml(title)}</title>
<style>${STYLE}</style>
<h1>${escapeHtml(title)}</h1>
<p>Each row says what a check found for a reader who knows none of the providers. The page and its title are the publisher's own, so don't take their word for it: download a certificate and check it in any Quorate web app, or with</p>
<pre>${escapeHtml(check.join("\n"))}</pre>
<table>
${rows.join("\n")}
</table>
</html>
`;
}

function describe({ sentence, result, program }: NonNullable<Run["certificate"]>): string {
  return [
    escapeHtml(sentence),
    ...(result === undefined ? [] : [`<pre>${escapeHtml(result)}</pre>`]),
    // A stored sentence may not say that the program is hidden.
    `<small>Program: ${escapeHtml(program ?? "not shown")}</small>`,
  ].join("");
}
