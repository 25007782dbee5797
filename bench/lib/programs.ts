// Runs real programs as three-provider jobs and compares each with its expected result.
import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { Mutex, type Package } from "@quorate/core/internal";
import { markTypedSeed } from "@quorate/programs/internal";
import { makePackage, type ReceivedOffer } from "@quorate/sdk/internal/steps";
import { programs as demoPrograms } from "../../packages/devnet/src/programs/index.ts";
import { type HonestMarket, withHonestMarket } from "./honest-market.ts";
import { pickCases, pickSize } from "./options.ts";

type Trial = {
  readonly name: string;
  readonly pkg: Package;
  readonly isRight: (output: Uint8Array) => boolean | Promise<boolean>;
};

/** Dependencies that the benchmark injects from other packages. */
export type ProgramsParts = {
  /** From the CLI: packages a folder, a file or a ready program. */
  readonly packageOf: (program: string, options: object, home: string) => Promise<Package>;
  readonly ready: readonly {
    readonly name: string;
    readonly version: string;
    readonly source: () => Promise<string>;
    readonly example: {
      readonly file: string;
      readonly text: string;
      readonly options: Readonly<Record<string, string>>;
    };
  }[];
  /** From the sandbox: the ratio of metered to unmetered time, or undefined if it can't be measured. */
  readonly meteringRatio: (pkg: Package) => Promise<number | undefined>;
  /** The sandbox, started as in an installation. */
  readonly sandbox: typeof import("@quorate/sandbox/internal/node");
};

export type ProgramsFigures = {
  readonly count: number;
  /** Settled with the expected result. */
  readonly agreed: number;
  readonly meteringRatio: { readonly median: number; readonly max: number };
  /** From package to result for an empty script, with the interpreter cached and a warm process. */
  readonly pythonStartMs: number;
  /** From the package of a small compiled program to its first instruction. */
  readonly wasiWarmStartMs: number;
  /** From that package to the result, including process exit. */
  readonly wasiWarmRunMs: number;
};

const EXAMPLES = fileURLToPath(new URL("../../packages/cli/examples/", import.meta.url));
/** Jobs at a time. */
const CONCURRENCY = 3;
const STARTS = pickSize(5, 1);

/** Runs every program on a dedicated market, then without one. */
export async function measurePrograms(parts: ProgramsParts): Promise<ProgramsFigures> {
  const { trials, agreed, script } = await withHonestMarket(async (site) => {
    const { folder } = site.market;
    const trials = await listTrials(parts, folder);
    let agreed = 0;
    const [queue, sending] = [trials.values(), new Mutex()];
    const work = async (): Promise<void> => {
      for (const trial of queue) {
        const problem = await settle(site, trial, sending);
        agreed += problem === undefined ? 1 : 0;
        console.log(`${trial.name}: ${problem ?? "three providers agree on the expected result"}`);
      }
    };
    await Promise.all(Array.from({ length: CONCURRENCY }, work));
    writeFileSync(join(folder, "start.py"), "");
    return { trials, agreed, script: await parts.packageOf(join(folder, "start.py"), {}, folder) };
  });
  const small = trials.find(({ name }) => name === "countries")?.pkg as Package;
  // Without fuel it ends at its first instruction.
  const stopped = { ...small, manifest: { ...small.manifest, limits: { ...small.manifest.limits, fuel: 1 } } };
  const starts = {
    pythonStartMs: (await measureStart(parts, script)).endedMs,
    wasiWarmStartMs: (await measureStart(parts, stopped)).answeredMs,
    wasiWarmRunMs: (await measureStart(parts, small)).endedMs,
  };
  const ratios: number[] = [];
  for (const { name, pkg } of trials) {
    const ratio = await parts.meteringRatio(pkg);
    if (ratio === undefined) continue;
    ratios.push(ratio);
    console.log(`${name}: ${ratio.toFixed(2)} times the time of the same module without metering`);
  }
  return {
    count: trials.length,
    agreed,
    meteringRatio: { median: rounded(median(ratios)), max: rounded(Math.max(...ratios)) },
    ...starts,
  };
}

async function listTrials({ packageOf, ready }: ProgramsParts, folder: string): Promise<readonly Trial[]> {
  const examples = pickSize(listBuiltExamples(), ["countries"]).map(async (name): Promise<Trial> => {
    const path = join(EXAMPLES, name);
    const result = readFileSync(join(path, readProject(name).expected));
    return { name, pkg: await packageOf(path, {}, folder), isRight: (output) => result.equals(output) };
  });
  const tables = pickCases(ready, ["totals"]).map(async ({ name, version, source, example }): Promise<Trial> => {
    const table = join(folder, `${name}.csv`);
    writeFileSync(table, example.text);
    const set = toArguments(example.options);
    const pkg = await packageOf(name, { data: [`${example.file}=${table}`], set }, folder);

    // A draw's result says that its seed was typed.
    const args = toArguments(markTypedSeed({ name, version }, example.options));
    const result = await runInNode(await source(), args, example);
    return { name, pkg, isRight: (output) => result.equals(output) };
  });
  const demos = pickCases(demoPrograms, ["stock-volatility"]).map(async ({ name, build, check }): Promise<Trial> => {
    return { name, pkg: await build(), isRight: async (output) => (await check(output)).ok };
  });
  return Promise.all([...examples, ...tables, ...demos]);
}

/** The Go example has no binary until someone builds it. */
function listBuiltExamples(): readonly string[] {
  const folders = readdirSync(EXAMPLES, { withFileTypes: true }).filter((entry) => entry.isDirectory());
  const names = folders.map(({ name }) => name);

  return names.filter((name) => {
    const isBuilt = existsSync(join(EXAMPLES, name, readProject(name).program));
    if (!isBuilt) console.log(`${name}: left out, because it isn't built`);
    return isBuilt;
  });
}

function readProject(example: string): { readonly program: string; readonly expected: string } {
  return JSON.parse(readFileSync(join(EXAMPLES, example, "quorate.json"), "utf8"));
}

const toArguments = (options: Readonly<Record<string, string>>): readonly string[] =>
  Object.entries(options).map(([option, value]) => `${option}=${value}`);

/** Runs a ready program in Node, whose engine differs from the providers'. */
async function runInNode(
  source: string,
  args: readonly string[],
  { file, text }: ProgramsParts["ready"][number]["example"],
): Promise<Buffer> {
  const files = { names: () => [file], text: () => text, bytes: () => new TextEncoder().encode(text) };
  Object.assign(globalThis, { require: createRequire(import.meta.url) });
  const { default: main } = await import(`data:text/javascript,${encodeURIComponent(source)}`);
  Object.assign(globalThis, { quorate: { args, files } });
  return Buffer.from(main({ args, files }) as string | Uint8Array as string);
}

/** Runs a program on three providers and returns what went wrong, if anything. */
async function settle(
  { requester, jobOptions }: HonestMarket,
  { name, pkg, isRight }: Trial,
  sending: Mutex,
): Promise<string | undefined> {
  try {
    const { jobId } = await requester.requestJob({
      prepared: makePackage({ manifest: pkg.manifest, files: pkg.files }),
      wishes: jobOptions,
      label: name,
    });
    const offers: ReceivedOffer[] = [];
    for await (const offer of requester.collectOffers(jobId)) if (offers.push(offer) === jobOptions.seats) break;
    await sending.run(async () => requester.openJob(jobId, await requester.selectOffers(jobId, offers)));

    await Array.fromAsync(requester.watchJob(jobId));
    const { bytes } = await requester.fetchResult(jobId);
    return (await isRight(bytes)) ? undefined : "the result differs from the expected one";
  } catch (error) {
    return String(error);
  }
}

/**
 * Milliseconds from request to result in a process that was started while the package was in transit, as providers do.
 * The first run prepares the program.
 */
async function measureStart(
  { sandbox }: ProgramsParts,
  pkg: Package,
): Promise<{ readonly answeredMs: number; readonly endedMs: number }> {
  const [isolation = "process"] = await sandbox.availableIsolations();
  const keep = mkdtempSync(join(tmpdir(), "quorate-start-"));
  const ahead = new sandbox.ProcessesAhead({ isolation, keep });
  const [answered, ended]: [number[], number[]] = [[], []];
  for (let run = 0; run <= STARTS; run += 1) {
    const expected = ahead.expect(pkg.manifest);
    await expected.ready;
    const started = await expected.take(pkg.manifest);
    const began = performance.now();
    const onStart = (): void => void started?.child.stdout.once("data", () => answered.push(performance.now() - began));
    ended.push((await sandbox.runIsolated(pkg, { isolation, keep, started, onStart })).usage.elapsedMs);
  }
  rmSync(keep, { recursive: true, force: true });
  return { answeredMs: Math.round(median(answered.slice(1))), endedMs: Math.round(median(ended.slice(1))) };
}

const median = (values: readonly number[]): number => values.toSorted((a, b) => a - b)[values.length >> 1] ?? 0;
const rounded = (value: number): number => Number(value.toFixed(2));
