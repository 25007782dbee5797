// The figures of README.md and docs/figures.md come from the snapshots that the tests check, never from memory.
import { readFileSync } from "node:fs";
import { join } from "node:path";
import type { Measurement } from "../bench/lib/gas-jobs.ts";
import type { QueryMeasurement } from "../bench/lib/gas-queries.ts";
import { checkMain, keepFiles } from "./lib/check.ts";
import { root } from "./lib/workspace.ts";

/** The displayed part of test/vectors/gas.json, which bench/gas.ts writes. */
export type MeasuredGas = {
  readonly codeBytes: number;
  readonly jobs: readonly Omit<Measurement, "steps">[];
  readonly defaultJob: Omit<Measurement, "steps">;
  readonly worst: Readonly<Record<string, number>>;
  readonly queries: Omit<QueryMeasurement, "answerBatch">;
};
/** A circuit of test/vectors/circuits.json. */
type MeasuredCircuit = {
  readonly constraints: number;
  readonly publicSignals: readonly string[];
  readonly verifyGas: number;
};

/** Ethereum's contract size limit (EIP-170). */
const MAX_CODE_BYTES = 24_576;
const count = (value: number | undefined): string => value?.toLocaleString("en-US") ?? "–";
const row = (...cells: readonly string[]): string => `| ${cells.join(" | ")} |`;

/** A row for each number of seats with its least quorum, the worst settlements and the sizes. */
export function renderGas({ jobs, defaultJob, worst, codeBytes, queries }: MeasuredGas): string {
  const ways = ["self", "carried", "set"] as const;
  const seats = [...new Set(jobs.map((job) => job.seats))].sort((a, b) => a - b);
  const find = (way: string, seats: number) => jobs.find((job) => job.way === way && job.seats === seats);
  const cell = (way: string, seats: number): string => {
    const job = find(way, seats);
    return job === undefined ? "–" : `${count(job.gas)} in ${job.transactions} tx`;
  };
  const marginal = (way: string): string => {
    const gas = seats.flatMap((n) => find(way, n)?.gas ?? []);
    return count(Math.max(0, ...gas.slice(1).map((each, index) => each - (gas[index] ?? 0))));
  };
  const size = (bytes: number): string => `${count(bytes)} of ${count(MAX_CODE_BYTES)} bytes`;
  const settlements = Object.entries(worst).map(([name, gas]) => row(`gas, worst case: ${name}`, count(gas)));
  return `| Figure | Value |
|---|---:|
${row("gas of the default job: three seats, one spare, set votes", `${count(defaultJob.gas)} in ${defaultJob.transactions} tx`)}
${settlements.join("\n")}
${row("`JobMarket` code size", size(codeBytes))}
${row("`QueryMarket` code size", size(queries.codeBytes))}

Gas per job, with the smallest quorum and no spare:

| Seats | Individual commitments | Batched commitments | Set votes |
|---:|---:|---:|---:|
${seats.map((n) => row(`${n}`, ...ways.map((way) => cell(way, n)))).join("\n")}
${row("each extra seat, at most", ...ways.map(marginal))}
`;
}

/** The table of queries, a column for each circuit. */
export function renderQueries(
  circuits: Readonly<Record<string, MeasuredCircuit>>,
  queries: MeasuredGas["queries"],
): string {
  const each = (title: string, cell: (circuit: MeasuredCircuit, name: string) => number | undefined): string =>
    row(title, ...Object.entries(circuits).map(([name, circuit]) => count(cell(circuit, name))));
  return `${row("", ...Object.keys(circuits))}
|---|${"---:|".repeat(Object.keys(circuits).length)}
${each("constraints", ({ constraints }) => constraints)}
${each("public signals", ({ publicSignals }) => publicSignals.length)}
${each("gas: verification alone", ({ verifyGas }) => verifyGas)}
${each("gas: `ask`", () => queries.ask)}
${each("gas: `answer`, paid in the same transaction", (_, name) => queries.answer[name])}
${each("gas: each extra answer in a batch", () => queries.furtherProof)}
${each("gas: `expire`", () => queries.expire)}
`;
}

/** The README's three headline figures. */
function renderHeadline({ jobs, defaultJob, queries }: MeasuredGas): string {
  const gasOf = (seats: number) =>
    jobs.find((job) => job.way === defaultJob.way && job.seats === seats)?.gas ?? Number.NaN;
  const figures = [defaultJob.gas, gasOf(4) - gasOf(3), queries.ask + (queries.answer["sealed-answer"] ?? Number.NaN)];
  const [job, seat, question] = figures.map((figure) => count(Math.round(figure / 1_000) * 1_000));
  return `A job with the defaults (three providers and a spare) takes about **${job} gas** in ${defaultJob.transactions} transactions, each further provider **${seat}**, and a query with its answer **${question}**. That's with money deposited beforehand and providers that have settled a job before; a first job can take a quarter more. [docs/figures.md](docs/figures.md) has all figures.\n`;
}

/**
 * Puts text between the markers `<!-- name:begin … -->` and `<!-- name:end -->` of a document; throws when they are
 * gone.
 */
export function replaceSection(document: string, name: string, text: string): string {
  const section = new RegExp(`(<!-- ${name}:begin[^\\n]*-->\\n)[\\s\\S]*?(<!-- ${name}:end -->)`);
  if (!section.test(document))
    throw new Error(`The markers <!-- ${name}:begin … --> and <!-- ${name}:end --> are gone.`);
  return document.replace(section, (_, begin: string, end: string) => `${begin}${text}${end}`);
}

function checkFigures(write: boolean): readonly string[] {
  const read = (file: string): string => readFileSync(join(root, file), "utf8");
  const gas = JSON.parse(read("test/vectors/gas.json")) as MeasuredGas;
  const { circuits } = JSON.parse(read("test/vectors/circuits.json"));
  const withGas = replaceSection(read("docs/figures.md"), "gas", renderGas(gas));
  const files = {
    "README.md": replaceSection(read("README.md"), "headline", renderHeadline(gas)),
    "docs/figures.md": replaceSection(withGas, "queries", renderQueries(circuits, gas.queries)),
  };
  return keepFiles(files, write);
}

await checkMain(import.meta.url, "Compares the figures in README.md and docs with test/vectors.", checkFigures);
