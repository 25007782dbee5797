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
} from "@quorate/core";
import { encodeCertificate } from "@quorate/sdk";
import { listPeriods, type PeriodLength, type SeriesOptions } from "@quorate/sdk/jobs";
import * as z from "zod";
import { escapeHtml } from "../escape-html.ts";
import { parseFile } from "../json-file.ts";
import { SHARED, writeWhole } from "../write-whole.ts";

/** What became of one period. */
export type Run = {
  /** The last job for it, whatever its state. */
  readonly jobId: Hex;
  /** What all its settled jobs have cost, base units. */
  readonly cost: string;
  /** Of the job: one without a result may be followed by another. */
  readonly state: "begun" | "accepted" | "no result";
  /** Of the accepted result. */
  readonly certificate?:
    | {
        readonly file: string;
        readonly sentence: string;
        /** Its program, where the certificate shows it. */
        readonly program?: string | undefined;
        /** How it begins, where people can read it. */
        readonly result?: string | undefined;
      }
    | undefined;
};

/** A job that is repeated. All of it is public, and it stands in the folder that is published. */
export type Series = {
  readonly title: string;
  readonly every: PeriodLength;
  /** The first period. */
  readonly from: string;
  /** File name of the program, or name of a ready one. */
  readonly program?: string | undefined;
  /** With the version that its bare name means in this series. */
  readonly programId?: string | undefined;
  /** Where all its jobs are. */
  readonly market?: MarketDomain | undefined;
  /** That its costs are in. */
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
 * Reads a series from its folder.
 *
 * @param folder - That is published.
 * @returns Undefined when none was begun there.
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
 * Keeps a series in its published folder, with a certificate for each period.
 *
 * @param now - Name of the current period.
 * @param check - How readers check a certificate, in lines.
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
      writeWhole(join(folder, file), encodeCertificate(certificate), SHARED);
      const program = facts.find(({ id }) => id === "program")?.text;
      certificates[period] = { file, sentence, result: beginningOf(certificate.result), program };
    },
  };
}

function mapValues<T, U>(record: Readonly<Record<string, T>>, map: (value: T, key: string) => U): Record<string, U> {
  return Object.fromEntries(Object.entries(record).map(([key, value]) => [key, map(value, key)]));
}

/**
 * Writes a series and its page.
 *
 * @param folder - That is published; made if need be.
 * @param series - As it is now.
 * @param now - Name of the present period.
 * @param check - How readers check a certificate, in lines.
 */
export function writeSeries(folder: string, series: Series, now: string, check: readonly string[]): void {
  // A web server reads what is published.
  mkdirSync(folder, { recursive: true });
  const json = JSON.stringify({ type: "quorate-series", version: 1, ...series }, null, 2);
  writeWhole(join(folder, "series.json"), `${json}\n`, SHARED);
  writeWhole(join(folder, "index.html"), pageOf(series, now, check), SHARED);
}

/** A page shows so much of a result. */
const [MOST_LINES, MOST_LETTERS, MOST_BYTES] = [30, 3_000, 128];

/**
 * How a result begins, for the page.
 *
 * @param result - Of a job.
 * @returns Lines of text, or a few bytes in hex; undefined for a picture and the like.
 */
export function beginningOf(result: Uint8Array): string | undefined {
  const { output, files } = readProgramResult(result);
  if (files.size > 0) return [beginningOf(output), ...files.keys()].filter(Boolean).join("\n");
  if (!isUtf8(result)) return result.length > MOST_BYTES ? undefined : hex(result);
  const text = visibleText(new TextDecoder().decode(result).replaceAll("\r\n", "\n").trimEnd());
  const lines = text.split("\n");
  const beginning = lines.slice(0, MOST_LINES).join("\n").slice(0, MOST_LETTERS).toWellFormed();
  return beginning === text ? text : `${beginning}\n… The certificate has all of it.`;
}

const STYLE = `
body { max-width: 46rem; margin: 3rem auto; padding: 0 1rem; font: 1rem/1.5 system-ui, sans-serif; color-scheme: light dark; }
td, th { padding: .5rem 1rem .5rem 0; text-align: left; vertical-align: top; border-bottom: 1px solid #8884; }
pre { max-height: 20rem; overflow: auto; white-space: pre-wrap; overflow-wrap: anywhere; }
small { overflow-wrap: anywhere; }
`;

/** One line for each period, the newest first; a period without a result is seen. */
function pageOf({ title, every, from, runs }: Series, now: string, check: readonly string[]): string {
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
    // Sentences that earlier releases stored don't say that the program is hidden.
    `<small>Program: ${escapeHtml(program ?? "not shown")}</small>`,
  ].join("");
}
