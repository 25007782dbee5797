// The ways to run a program, behind one signature.

import { spawn } from "node:child_process";
import { once } from "node:events";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { fileURLToPath } from "node:url";
import { isQuorateError, RetryableError } from "@quorate/core";
import { engines } from "@quorate/sandbox/internal";
import { type Connection, connect, type JobRequest, loadProgram } from "@quorate/sdk/internal/node";
import type { RunOptions } from "@quorate/sdk/jobs";
import { hexToString } from "viem";
import { ExitCode } from "../../../packages/cli/src/framework/exit-codes.ts";
import { createOutput } from "../../../packages/cli/src/output/output.ts";
import { run } from "../../../packages/cli/src/program.ts";
import { pickOptions } from "../../../packages/sdk/src/common/pick-options.ts";
import { PROGRAM_SOURCE } from "../../../packages/sdk/src/load/load-program.ts";
import { joinMarket, PASSPHRASE } from "../cli/scripted-market.ts";
import { PRICE } from "../sdk/fixture.ts";
import type { RelayMarket } from "../sdk/relay-market.ts";

const PROGRAM = "print(42)";
const NAMES = "name\nAda\nBen\nChloe\n";

export const LUA: Call = { file: "main.lua" };

/** What differs from a plain call for three seats. */
export type Call = {
  readonly seats?: number;
  readonly quorum?: number;
  /** In whole tokens. */
  readonly price?: number;
  /** Default: a script that prints 42. */
  readonly script?: string;
  /** The script's name. Default: `main.js`. */
  readonly file?: string;
  /** Runs a draw in its place. Without a seed in these settings, its list is locked. */
  readonly draw?: Readonly<Record<string, string>>;
  readonly maxTotal?: string;
  readonly public?: boolean;
  readonly localRun?: false;
  /** An idempotency key, for the front ends that take one. */
  readonly id?: string;
  /** For {@link LUA}. JavaScript's launcher only runs on the newest engine. */
  readonly hasOlderEngine?: boolean;
  /** Asked at each step. `isPaid` is true once the front end has said that a job is open. */
  readonly shouldKill?: (step: string, isPaid: boolean) => boolean;
};

/** Resolves with the result, `killed`, or an error code, which is followed by `, retryable` if it is. */
export type Caller = (call?: Call) => Promise<string>;

type FrontEnd = (market: RelayMarket, home: string) => Promise<Caller>;

type Workflow = (quorate: Connection, request: JobRequest, options: Pick<RunOptions, "signal">) => Promise<string>;

const decode = (bytes: Uint8Array): string => new TextDecoder().decode(bytes);

/** A step without what differs from one attempt to the next. */
const generalize = (step: string): string => step.replace(/,"replaced":\[.*?\]|0x[0-9a-f]+|[0-9a-f]{16,}|\d+/gi, "");

/** Every write to the run store is two steps: just before it, and just after. */
function throughSdk(workflow: Workflow): FrontEnd {
  return async ({ network, chain }, home) => {
    const quorate = await connect({ network, home, wallet: chain.account(1), onWarning() {} });
    const { runStore } = quorate.client;
    const { put } = runStore;

    return async ({ hasOlderEngine, shouldKill, ...call } = {}) => {
      const kill = new AbortController();
      const reach = (step: string): void => {
        if (!kill.signal.aborted && shouldKill?.(generalize(step), /^after.*"isOpened":true/.test(step))) kill.abort();
        kill.signal.throwIfAborted();
      };
      runStore.put = async (key, value) => {
        reach(`before ${value}`);
        await put(key, value);
        reach(`after ${value}`);
      };

      const request = { ...toRequest(call), ...(hasOlderEngine && { frontEnd: { load: loadForOlderEngine } }) };
      try {
        return (await workflow(quorate, request, { signal: kill.signal })).trim();
      } catch (error) {
        if (kill.signal.aborted) return "killed";
        if (!isQuorateError(error)) throw error;
        return error instanceof RetryableError ? `${error.code}, retryable` : error.code;
      }
    };
  };
}

function toRequest({ price = 1, script = PROGRAM, file = "main.js", draw, ...call }: Call): JobRequest {
  const terms = { maxPrice: String(price), spares: 0, ...call };
  if (draw === undefined) return { ...terms, program: file, files: { [file]: script } };

  const lock = draw.seed === undefined && { draw: { name: "May", seedFrom: "block" as const } };
  return { ...terms, program: "draw", files: { "names.csv": NAMES }, settings: draw, ...lock };
}

async function loadForOlderEngine() {
  const { manifest, files } = await loadProgram(pickOptions(toRequest(LUA), PROGRAM_SOURCE));
  const [, engine] = engines.filter(({ name }) => name === "wasi-p1");
  return { pkg: { manifest: { ...manifest, engine }, files } };
}

/** Once a callback has the result, a kill no longer matters. */
async function untilHandedOver(start: (handOver: (text: string) => void) => Promise<unknown>): Promise<string> {
  let result: string | undefined;
  try {
    await start((text) => {
      result = text;
    });
  } catch (error) {
    if (result === undefined) throw error;
  }
  return result ?? "no result";
}

const job = throughSdk((quorate, request, options) =>
  untilHandedOver((handOver) => quorate.runJob(request, { ...options, onResult: ({ text }) => handOver(text) })),
);

const batch = throughSdk(async (quorate, request, options) => {
  const {
    results: [result],
    problems,
  } = await quorate.runBatch({ ...request, tasks: [{ args: [] }] }, options);
  if (result?.kind === "ok") return decode(result.output);
  throw problems[0]?.error;
});

const series = throughSdk((quorate, { id = "report", ...request }, options) => {
  const monthly = { id, every: "month", budget: 100n * PRICE, getJob: () => request } as const;
  return untilHandedOver((handOver) =>
    quorate.runSeries(monthly, { ...options, onCertificate: (_, { result }) => handOver(decode(result)) }),
  );
});

const commandLine: FrontEnd = async (market, home) => {
  const passphraseFile = join(home, "passphrase");
  const names = join(home, "names.csv");
  await joinMarket(market, home);
  writeFileSync(passphraseFile, PASSPHRASE, { mode: 0o600 });
  writeFileSync(names, NAMES);
  const globals = ["--home", home, "--passphrase-file", passphraseFile];

  return async (call = {}) => {
    const { seats = 3, quorum = Math.floor(seats / 2) + 1, price = 1, script = PROGRAM, draw, maxTotal } = call;
    const program = join(home, call.file ?? "main.js");
    writeFileSync(program, script);

    const terms = `--yes --spares 0 --seats ${seats} --quorum ${quorum} --price ${price} --second-panel`;
    const work = draw === undefined ? [program] : ["draw", "--data", names, ...toDrawFlags(draw)];
    const args = [
      ...globals,
      "job",
      "run",
      ...work,
      ...terms.split(" "),
      ...(maxTotal ? ["--max-total", maxTotal] : []),
    ];
    if (call.localRun === false) args.push("--no-preview");
    return call.shouldKill === undefined ? runInProcess(args) : runUntilKilled(args, call);
  };
};

function toDrawFlags(settings: Readonly<Record<string, string>>): readonly string[] {
  if (settings.seed === undefined) return ["--announce", "May", "--seed-from", "block"];
  return ["--set", ...Object.entries(settings).map((setting) => setting.join("="))];
}

const silent = { write: () => true };

async function runInProcess(args: readonly string[]): Promise<string> {
  let printed = "";
  const stdout = { write: (text: string | Uint8Array) => (printed += Buffer.from(text).toString()) };
  const exitCode = await run(["--json", ...args], (json) => createOutput({ json, stdout, stderr: silent }));

  const { error, bytes = "0x" } = JSON.parse(printed);
  if (error === undefined) return hexToString(bytes).trim();
  return exitCode === ExitCode.Retryable ? `${error.code}, retryable` : error.code;
}

/** The lines with which the command announces a step. */
const STEP = /^requested job|likely pay|contract holds|settled:|second panel of|fetching the result/;

async function runUntilKilled(args: readonly string[], { hasOlderEngine, shouldKill }: Call): Promise<string> {
  // The bundle starts faster, but only the sources can be patched.
  const entry = hasOlderEngine ? "packages/cli/src/main.ts" : "scripts/quorate.ts";
  const main = fileURLToPath(import.meta.resolve(`../../../${entry}`));
  const preload = hasOlderEngine ? ["--import", import.meta.resolve("./older-engine.ts")] : [];
  const child = spawn(process.execPath, [...preload, main, ...args]);

  let [printed, lastLine, panel] = ["", "", "first"];
  child.stdout.on("data", (chunk) => {
    printed += chunk;
  });
  createInterface(child.stderr).on("line", (line) => {
    lastLine = line;
    if (line.includes("second panel of")) panel = "second";

    const [step] = STEP.exec(line) ?? [];
    if (step && shouldKill?.(`${panel} ${step}`, step === "contract holds")) child.kill("SIGKILL");
  });

  const [, signal] = await once(child, "close");
  return printed.trim() || (signal === null ? lastLine : "killed");
}

export const FRONT_ENDS = { job, batch, series, "command line": commandLine } as const;
