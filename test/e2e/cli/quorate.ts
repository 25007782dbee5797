// Runs the real CLI: in child processes as a user would, or in this process when a command is repeated.
import assert from "node:assert/strict";
import { type ChildProcessWithoutNullStreams, spawn } from "node:child_process";
import { randomUUID } from "node:crypto";
import { rmSync, writeFileSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { until } from "@quorate/testkit";
import { createOutput } from "../../../packages/cli/src/output/output.ts";
import { run } from "../../../packages/cli/src/program.ts";

const binary = fileURLToPath(new URL("../../../scripts/quorate.ts", import.meta.url));

/** Timeout per command, generous because the machine may be busy. */
const COMMAND_MS = 120_000;

/** How a command is started. */
export type CliOptions = {
  /** State folder; `--home`. */
  readonly home?: string;
  /** Environment besides PATH. */
  readonly env?: Readonly<Record<string, string>>;
  readonly stdin?: string | Uint8Array;
  readonly cwd?: string;
  /** A `quorate` binary other than this checkout's. */
  readonly program?: string;
};

/** How a command ended. */
export type Ended = { readonly code: number; readonly stdout: Buffer; readonly stderr: string };

export type Running = {
  readonly child: ChildProcessWithoutNullStreams;
  stderr(): string;
  stdout(): string;
  /** Waits for text on either stream. */
  says(pattern: RegExp): Promise<RegExpExecArray>;
  ended(): Promise<Ended>;
};

/** Starts a command and does not wait for it. */
export function startCommand(
  args: readonly string[],
  { home, env = {}, stdin = "", cwd, program }: CliOptions = {},
): Running {
  const all = home === undefined ? args : ["--home", home, ...args];
  const child = spawn(program ?? process.execPath, program === undefined ? [binary, ...all] : all, {
    env: { PATH: process.env.PATH, ...env },
    stdio: ["pipe", "pipe", "pipe"],
    ...(cwd === undefined ? {} : { cwd }),
  });
  // A command that needs no input may have ended before it is written.
  child.stdin.on("error", () => {});
  child.stdin.end(stdin);
  const out: Buffer[] = [];
  const err: Buffer[] = [];
  child.stdout.on("data", (chunk: Buffer) => out.push(chunk));
  child.stderr.on("data", (chunk: Buffer) => err.push(chunk));
  const stdout = (): string => Buffer.concat(out).toString("utf8");
  const stderr = (): string => Buffer.concat(err).toString("utf8");
  const end = new Promise<Ended>((resolve, reject) => {
    child.once("error", reject);
    child.once("close", (code, signal) => {
      if (code === null && signal !== "SIGKILL")
        reject(new Error(`quorate ${args.join(" ")} died of ${signal}: ${stderr()}`));
      else resolve({ code: code ?? 137, stdout: Buffer.concat(out), stderr: stderr() });
    });
  });
  end.catch(() => {});
  return {
    child,
    stdout,
    stderr,
    async says(pattern) {
      const seen = await until(
        () => {
          // Check this first: the output is only complete once the process has ended.
          const hasEnded = child.exitCode !== null || child.signalCode !== null;
          const found = pattern.exec(stderr()) ?? pattern.exec(stdout());
          return found !== null || hasEnded ? { found } : undefined;
        },
        // Some tests kill it at that very moment.
        { timeoutMs: COMMAND_MS, everyMs: 10, what: `${pattern} of quorate ${args.join(" ")}` },
      );
      assert.ok(seen.found, `quorate ${args.join(" ")} ended without ${pattern}: ${stdout()}${stderr()}`);
      return seen.found;
    },
    ended() {
      // The timeout starts here, because a server lives through a whole scenario.
      const timer = setTimeout(() => child.kill("SIGKILL"), COMMAND_MS * 5);
      return end.finally(() => clearTimeout(timer));
    },
  };
}

/** Runs a command to its end. */
export function quorate(args: readonly string[], options: CliOptions = {}): Promise<Ended> {
  return startCommand(args, options).ended();
}

/** Runs a line of the shell, in which `"$@"` is the command. */
export function inShell(line: string, args: readonly string[], { home = "", ...options }: CliOptions): Promise<Ended> {
  return quorate(["-c", line, "sh", process.execPath, binary, "--home", home, ...args], { ...options, program: "sh" });
}

/**
 * Runs a command in this process, which has loaded its code already. With `isTTY`, it takes its output for a terminal.
 */
export async function runHere(
  args: readonly string[],
  home: string,
  passphrase: string,
  isTTY = false,
): Promise<Ended> {
  const file = `${home}.${randomUUID()}`;
  writeFileSync(file, `${passphrase}\n`, { mode: 0o600 });
  const printed = { stdout: [] as Buffer[], stderr: [] as Buffer[] };
  const into = (chunks: Buffer[]) => ({ isTTY, write: (text: string | Uint8Array) => chunks.push(Buffer.from(text)) });
  const code = await run(["--home", home, "--passphrase-file", file, ...args], (json) =>
    createOutput({ json, stdout: into(printed.stdout), stderr: into(printed.stderr), colors: false }),
  ).finally(() => rmSync(file));
  return { code, stdout: Buffer.concat(printed.stdout), stderr: Buffer.concat(printed.stderr).toString("utf8") };
}

/** Commands that have run as a process, each with the exit code that it ended with. */
const hasRun = new Set<string>();

/**
 * Runs a command with `--json`. Startup costs more than most commands, so only the first run per command and exit code
 * spawns a process, which proves that it starts, prints nothing else and exits. Use {@link quorate} to always spawn
 * one.
 */
async function runWithJson(args: readonly string[], exit: number, options: CliOptions): Promise<Ended> {
  const { home, env: { QUORATE_PASSPHRASE: passphrase, ...env } = {}, ...rest } = options;
  const kind = [...args.slice(0, args[1] === "agent" ? 3 : 2), exit].join(" ");
  const isPlain = home !== undefined && passphrase !== undefined && Object.keys({ ...env, ...rest }).length === 0;
  if (isPlain && hasRun.has(kind)) return await runHere([...args, "--json"], home, passphrase);
  const ended = await quorate([...args, "--json"], options);
  if (ended.code === exit && options.program === undefined) hasRun.add(kind);
  return ended;
}

/** Parses exactly one JSON line. */
export function oneLine({ stdout, stderr }: Ended): unknown {
  const text = stdout.toString("utf8");
  assert.equal(text.split("\n").length, 2, `one line on standard output, not: ${text}\nstandard error: ${stderr}`);
  return JSON.parse(text);
}

/** Runs a command with `--json`, expects success, and returns its parsed output. */
export async function ok(args: readonly string[], options: CliOptions = {}): Promise<Record<string, unknown>> {
  const ended = await runWithJson(args, 0, options);
  assert.equal(ended.code, 0, `quorate ${args.join(" ")}: ${ended.stdout.toString("utf8")}${ended.stderr}`);
  return oneLine(ended) as Record<string, unknown>;
}

/** Runs a check with `--json`, expects the exit code of amber or the given one, and returns its verdict. */
export async function notGreen(
  args: readonly string[],
  options: CliOptions,
  exit = 6,
): Promise<Record<string, unknown>> {
  const ended = await runWithJson(args, exit, options);
  assert.equal(ended.code, exit, `quorate ${args.join(" ")}: ${ended.stdout.toString("utf8")}${ended.stderr}`);
  return oneLine(ended) as Record<string, unknown>;
}

/** Runs a command with `--json` and expects it to fail with a code, in both JSON and text. */
export async function fails(
  args: readonly string[],
  expected: { readonly code: string; readonly exit: number },
  options: CliOptions = {},
): Promise<{ readonly message: string; readonly details?: Record<string, unknown> }> {
  const ended = await runWithJson(args, expected.exit, options);
  const line = oneLine(ended) as { error?: { code: string; message: string; details?: Record<string, unknown> } };
  assert.equal(line.error?.code, expected.code, `quorate ${args.join(" ")}: ${JSON.stringify(line)}`);
  assert.equal(ended.code, expected.exit, JSON.stringify(line));
  assert.doesNotMatch(ended.stderr, /\n\s+at /, "no stack is shown");
  return line.error;
}
