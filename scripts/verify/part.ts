// Shared by the parts of `npm run verify:contracts`. Each part is a script that runs pieces, caches those that passed,
// and prints its figures.
import { existsSync, mkdirSync, readFileSync, rmSync } from "node:fs";
import { basename, join, relative } from "node:path";
import { writeFileAtomicSync } from "@quorate/core/internal/node";
import { isMain, readOptions, reportFindings } from "../lib/check.ts";
import { digestOf } from "../lib/files.ts";
import { root } from "../lib/workspace.ts";

/** Counts by name. `failed` must be 0. Names ending in `Each` are combined by minimum, all others by sum. */
export type Figures = Readonly<Record<string, number>>;

/** A unit that is run and cached separately. */
export type Piece = {
  readonly name: string;
  /** Files and folders that it depends on besides the contracts and the tools. */
  readonly sources: readonly string[];
  /** Runs it; throws, or says on standard error what fails. */
  readonly run: () => Figures | Promise<Figures>;
};

export type Part = {
  /** What it does, for --help. */
  readonly about: string;
  /** Minimum figures for a complete run. */
  readonly least: Figures;
  /** `isRepeat` is set by --again. */
  readonly pieces: (isRepeat: boolean) => readonly Piece[];
  /** For --check: what is wrong with the record of its last run. */
  readonly check?: () => readonly string[];
};

/** What every piece depends on: contracts, what their tests share, and the tools that compile and run them. */
const COMMON: readonly string[] = [
  "contracts",
  "hardhat.config.ts",
  "scripts/build",
  "scripts/verify/solidity.ts",
  ...["harness", "invariants", "support", "tokens"].map((name) => `test/contracts/${name}`),
  ...["@nomicfoundation/edr", "@openzeppelin/contracts", "hardhat", "solc"].map(
    (name) => `node_modules/${name}/package.json`,
  ),
];
const SCRIPT = relative(root, process.argv[1] ?? "");
const NAME = basename(SCRIPT, ".ts");
const KEPT = join(root, ".cache", "verify", NAME);

/**
 * Runs a part if its module is the script that was started. The last line of standard output is its figures as JSON.
 */
export async function runPart(moduleUrl: string, part: Part): Promise<void> {
  if (!isMain(moduleUrl)) return;
  const usage = `${part.about}\n\nusage: node ${SCRIPT} [--again] [<regular expression for names of pieces>]`;
  const flag = { type: "boolean" } as const;
  const { again, check, positionals } = readOptions(usage, { again: flag, check: flag });
  const [only] = positionals;
  if (check && part.check === undefined) throw new Error(`${NAME} keeps no record to check: run it without --check`);

  let findings = (check && part.check?.()) || [];
  if (!check) {
    if (again) rmSync(KEPT, { recursive: true, force: true });
    const pieces = part.pieces(again === true).filter(({ name }) => new RegExp(only ?? "").test(name));
    if (pieces.length === 0) throw new Error(`no piece matches ${only}`);
    const all: Figures[] = [];
    for (const piece of pieces) all.push(await once(piece));
    const figures = total(all);
    findings = shortfalls(figures, only === undefined ? part.least : {});
    console.log(JSON.stringify(figures));
  }
  reportFindings(findings.map((finding) => `${NAME}: ${finding}`));
}

function total(all: readonly Figures[]): Figures {
  const sums: Record<string, number> = {};
  for (const [name, value] of all.flatMap(Object.entries<number>))
    sums[name] = name.endsWith("Each") ? Math.min(sums[name] ?? value, value) : (sums[name] ?? 0) + value;
  return sums;
}

/** Lists the figures that miss their requirement. */
export function shortfalls(figures: Figures, least: Figures): readonly string[] {
  const short = Object.entries(least).filter(([name, value]) => !((figures[name] ?? 0) >= value));
  const told = short.map(([name, value]) => `${figures[name]} ${name}, not ${value}`);
  return figures.failed === 0 ? told : [`${figures.failed} failed`, ...told];
}

/** Runs a piece, unless it passed before with the same inputs. */
export async function once({ name, sources, run }: Piece, at = { root, kept: KEPT }): Promise<Figures> {
  // Hash the inputs before the run, not after. Tests run the artifacts, which may be older than their sources.
  const inputs = [...COMMON, SCRIPT, ...sources].flatMap((path) => [path, `artifacts/${path}`]);
  const digest = digestOf(inputs, at.root);
  const file = join(at.kept, `${name.replaceAll("/", "-")}.json`);
  const known = existsSync(file) ? JSON.parse(readFileSync(file, "utf8")) : {};
  const held = known.digest === digest;
  let figures: Figures = known.figures;
  try {
    if (!held) figures = await run();
  } catch (error) {
    console.error(error instanceof Error ? error.message : error);
    figures = { failed: 1 };
  }
  console.error(`${figures.failed === 0 ? "✔" : "✘"} ${name} ${JSON.stringify(figures)}${held ? " held before" : ""}`);
  if (!held && figures.failed === 0) {
    mkdirSync(at.kept, { recursive: true });
    writeFileAtomicSync(file, JSON.stringify({ digest, figures }), 0o666);
  }
  return figures;
}
