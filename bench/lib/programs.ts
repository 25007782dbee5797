// Real programs as jobs of three providers, each held against the result that it has to give.
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { Mutex, type Package } from "@quorate/core";
import { programs as demoPrograms } from "../../packages/devnet/src/programs/index.ts";
import { type HonestMarket, withHonestMarket } from "./honest-market.ts";

/** A program with its data. */
type Trial = {
  readonly name: string;
  readonly pkg: Package;
  readonly isRight: (output: Uint8Array) => boolean | Promise<boolean>;
};

/** What a benchmark brings along from packages that this one doesn't know. */
export type ProgramsParts = {
  /** Of the command line: makes a package of a folder, a file or the name of a ready program. */
  readonly packageOf: (program: string, options: object, home: string) => Promise<Package>;
  /** The ready programs. */
  readonly ready: readonly {
    readonly name: string;
    readonly source: () => Promise<string>;
    readonly example: {
      readonly file: string;
      readonly text: string;
      readonly options: Readonly<Record<string, string>>;
    };
  }[];
  /** Of the sandbox: time with metering, as a multiple of that without; undefined where that can't be told. */
  readonly meteringRatio: (pkg: Package) => Promise<number | undefined>;
  /** The sandbox as it starts where it is installed. */
  readonly sandbox: typeof import("@quorate/sandbox/node");
};

/** What the programs came to. */
export type ProgramsFigures = {
  readonly count: number;
  /** Settled with the expected result. */
  readonly agreed: number;
  readonly meteringRatio: { readonly median: number; readonly max: number };
  /** From the package to the result of a script that does nothing, once the interpreter is kept and a process waits. */
  readonly pythonStartMs: number;
  /** From the package of a small compiled program until the process says that it has reached its first instruction. */
  readonly wasiWarmStartMs: number;
  /** From that package to the program's result, with the end of the process. */
  readonly wasiWarmRunMs: number;
};

const EXAMPLES = fileURLToPath(new URL("../../packages/cli/examples/", import.meta.url));
/** Jobs at a time. */
const AT_ONCE = 3;
const STARTS = 5;

/**
 * Runs every program on a market of its own, then without one.
 *
 * @param parts - Of other packages.
 */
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
    await Promise.all(Array.from({ length: AT_ONCE }, work));
    writeFileSync(join(folder, "start.py"), "");
    return { trials, agreed, script: await parts.packageOf(join(folder, "start.py"), {}, folder) };
  });
  const small = trials.find(({ name }) => name === "countries")?.pkg as Package;
  // Without fuel it ends at its first instruction.
  const stopped = { ...small, manifest: { ...small.manifest, limits: { ...small.manifest.limits, fuel: 1 } } };
  const starts = {
    pythonStartMs: (await startOf(parts, script)).endedMs,
    wasiWarmStartMs: (await startOf(parts, stopped)).answeredMs,
    wasiWarmRunMs: (await startOf(parts, small)).endedMs,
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
  const examples = readdirSync(EXAMPLES).map(async (name): Promise<Trial> => {
    const path = join(EXAMPLES, name);
    const { expected } = JSON.parse(readFileSync(join(path, "quorate.json"), "utf8")) as { readonly expected: string };
    const result = readFileSync(join(path, expected));
    return { name, pkg: await packageOf(path, {}, folder), isRight: (output) => result.equals(output) };
  });
  const tables = ready.map(async ({ name, source, example }): Promise<Trial> => {
    const table = join(folder, `${name}.csv`);
    writeFileSync(table, example.text);
    const set = Object.entries(example.options).map(([option, value]) => `${option}=${value}`);
    const pkg = await packageOf(name, { data: [`${example.file}=${table}`], set }, folder);
    const result = await runInNode(await source(), set, example);
    return { name, pkg, isRight: (output) => result.equals(output) };
  });
  const demos = demoPrograms.map(async ({ name, build, check }): Promise<Trial> => {
    return { name, pkg: await build(), isRight: async (output) => (await check(output)).ok };
  });
  return Promise.all([...examples, ...tables, ...demos]);
}

/** What a ready program gives in Node, whose engine is another one than the providers'. */
async function runInNode(
  source: string,
  args: readonly string[],
  { file, text }: ProgramsParts["ready"][number]["example"],
): Promise<Buffer> {
  const files = { names: () => [file], text: () => text, bytes: () => new TextEncoder().encode(text) };
  const { default: main } = await import(`data:text/javascript,${encodeURIComponent(source)}`);
  Object.assign(globalThis, { quorate: { args, files } });
  return Buffer.from(main({ args, files }) as string | Uint8Array as string);
}

/** Has three providers run a program; says what went wrong. */
async function settle(
  { requester, wishes }: HonestMarket,
  { name, pkg, isRight }: Trial,
  sending: Mutex,
): Promise<string | undefined> {
  const parameters = { ...pkg, tasks: [{ args: [] }], perJob: 1, wishes, label: name };
  for await (const { results, error } of requester.map(parameters, { sending: (send) => sending.run(send) })) {
    const [result] = results ?? [];
    if (result === undefined) return String(error);
    if (result.kind === "failed") return `failed with ${result.cause}`;
    if (!(await isRight(result.output))) return "another result than expected";
  }
  return undefined;
}

/**
 * Milliseconds from the order to the result, in a process of its own that was started while the package was on its way, as providers
 * have it. The first run makes the program ready.
 */
async function startOf(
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
