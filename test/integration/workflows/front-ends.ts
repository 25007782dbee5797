// The ways to run a program, behind one signature.

import { spawn } from "node:child_process";
import { once } from "node:events";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { fileURLToPath } from "node:url";
import { isQuorateError, RetryableError } from "@quorate/core";
import { engines } from "@quorate/sandbox";
import {
  createJobClient,
  type JobClient,
  type RunOptions,
  type RunParameters,
  runBatch,
  runJob,
  runSeries,
} from "@quorate/sdk/jobs";
import { connect, loadProgram } from "@quorate/sdk/node";
import { hexToString } from "viem";
import { ExitCode } from "../../../packages/cli/src/framework/exit-codes.ts";
import { createOutput } from "../../../packages/cli/src/output/output.ts";
import { run } from "../../../packages/cli/src/program.ts";
import { joinMarket, PASSPHRASE } from "../cli/scripted-market.ts";
import { PRICE } from "../sdk/fixture.ts";
import type { RelayMarket } from "../sdk/relay-market.ts";

const PROGRAM = "print(42)";

/** What differs from a plain call for three seats. */
export type Call = {
  readonly seats?: number;
  readonly quorum?: number;
  /** In whole tokens. */
  readonly price?: number;
  readonly hasOlderEngine?: boolean;
  /** Asked at each step. `isPaid` is true once the front end has said that a job is open. */
  readonly shouldKill?: (step: string, isPaid: boolean) => boolean;
};

/** Resolves with the result, `killed`, or an error code, which is followed by `, retryable` if it is. */
export type Caller = (call?: Call) => Promise<string>;

type FrontEnd = (market: RelayMarket, home: string) => Promise<Caller>;

type Workflow = (client: JobClient, parameters: RunParameters, options: Pick<RunOptions, "signal">) => Promise<string>;

const decode = (bytes: Uint8Array): string => new TextDecoder().decode(bytes);

/** A step without what differs from one attempt to the next. */
const generalize = (step: string): string => step.replace(/,"replaced":\[.*?\]|0x[0-9a-f]+|[0-9a-f]{16,}|\d+/gi, "");

/** Every write to the run store is two steps: just before it, and just after. */
function throughSdk(workflow: Workflow): FrontEnd {
  return async ({ network, chain }, home) => {
    const { client } = await connect({ network, home, wallet: chain.account(1) });
    const { manifest, files } = await loadProgram({ program: "main.js", files: { "main.js": PROGRAM } });
    const versions = engines.filter(({ name }) => name === "quickjs");

    return async ({ price = 1, hasOlderEngine, shouldKill, ...panel } = {}) => {
      const kill = new AbortController();
      const reach = (step: string): void => {
        if (!kill.signal.aborted && shouldKill?.(generalize(step), /^after.*"isOpened":true/.test(step))) kill.abort();
        kill.signal.throwIfAborted();
      };
      const put = async (key: string, value: string): Promise<void> => {
        reach(`before ${value}`);
        await client.runStore.put(key, value);
        reach(`after ${value}`);
      };

      const mortal = createJobClient({
        ...client,
        runStore: { ...client.runStore, put },
        pollIntervalMs: 100,
        run: undefined,
      });
      const pkg = { manifest: { ...manifest, engine: versions[hasOlderEngine ? 1 : 0] ?? manifest.engine }, files };
      const options = { token: chain.token, priceCeiling: BigInt(price) * PRICE, spares: 0, ...panel };
      try {
        return (await workflow(mortal, { package: pkg, options }, { signal: kill.signal })).trim();
      } catch (error) {
        if (kill.signal.aborted) return "killed";
        if (!isQuorateError(error)) throw error;
        return error instanceof RetryableError ? `${error.code}, retryable` : error.code;
      }
    };
  };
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

const job = throughSdk((client, parameters, options) =>
  untilHandedOver((handOver) => runJob(client, parameters, { ...options, onResult: ({ text }) => handOver(text) })),
);

const batch = throughSdk(async (client, parameters, options) => {
  const {
    results: [result],
    problems,
  } = await runBatch(client, { ...parameters, tasks: [{ args: [] }] }, options);
  if (result?.kind === "ok") return decode(result.output);
  throw problems[0]?.error;
});

const series = throughSdk((client, parameters, options) => {
  const monthly = { id: "report", every: "month", budget: 100n * PRICE, getJob: async () => parameters } as const;
  return untilHandedOver((handOver) =>
    runSeries(client, monthly, { ...options, onCertificate: (_, { result }) => handOver(decode(result)) }),
  );
});

const commandLine: FrontEnd = async (market, home) => {
  const [program, passphraseFile] = [join(home, "main.js"), join(home, "passphrase")];
  await joinMarket(market, home);
  writeFileSync(passphraseFile, PASSPHRASE, { mode: 0o600 });
  writeFileSync(program, PROGRAM);
  const globals = ["--home", home, "--passphrase-file", passphraseFile];

  return async (call = {}) => {
    const { seats = 3, quorum = Math.floor(seats / 2) + 1, price = 1 } = call;
    const terms = `--yes --spares 0 --seats ${seats} --quorum ${quorum} --price ${price} --second-panel`;
    const args = [...globals, "job", "run", program, ...terms.split(" ")];
    return call.shouldKill === undefined ? runInProcess(args) : runUntilKilled(args, call);
  };
};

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
