// A user's machine: the packed package, installed by npm, and run outside the checkout by the oldest supported Node.
// QUORATE_TEST_PACKAGE names another tarball, and QUORATE_TEST_VERBOSE=1 prints all commands and their output.

import assert from "node:assert/strict";
import { type ChildProcessWithoutNullStreams, type StdioOptions, spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { cpSync, mkdirSync, mkdtempSync, realpathSync, rmSync, symlinkSync } from "node:fs";
import { tmpdir } from "node:os";
import { delimiter, isAbsolute, join, resolve, sep } from "node:path";
import { createInterface } from "node:readline";
import { stripVTControlCharacters } from "node:util";
import { until } from "@quorate/testkit";
import { root } from "../../../scripts/lib/workspace.ts";
import { getNpm, getOldestNode, run } from "../../integration/pack/install.ts";
import { copyCached, copyInstallation } from "../../integration/pack/installation.ts";
import { packOnce } from "../../integration/pack/packed.ts";

const TIMEOUT_MS = 600_000;
const STOP_TIMEOUT_MS = 30_000;
const NOBODY = 65_534;

type Environment = Readonly<Record<string, string | undefined>>;

export type RunOptions = {
  /** Added to the user's environment. */
  readonly env?: Environment;
  /** Defaults to the user's `folder`. */
  readonly cwd?: string;
  /** How long to wait for the end, or in `waitFor`. Defaults to ten minutes. */
  readonly timeoutMs?: number;
  /** Gets the output's unfinished last line, and returns what to type if that's a prompt. */
  readonly answer?: (line: string) => string | undefined;
};

/** A command that has ended. `log` has both streams, and `code` is null after a fatal signal. */
export type Finished = {
  readonly code: number | null;
  readonly stdout: string;
  readonly stderr: string;
  readonly log: string;
};

/** A command in the background. */
export type Running = {
  readonly finished: Promise<Finished>;
  /** Both streams so far. */
  log(): string;
  /** Waits until the log matches. Fails with the log if the command ends first. */
  waitFor(pattern: RegExp): Promise<RegExpExecArray>;
  /** Presses Ctrl-C, and kills the command if that doesn't end it. */
  stop(): Promise<Finished>;
  /** Sends SIGKILL. */
  kill(): Promise<Finished>;
};

export type User = {
  /** The working directory, empty at first. */
  readonly folder: string;
  /** The installed package's folder. */
  readonly installation: string;
  readonly isRoot: boolean;
  /** Runs `quorate` to its end. The caller checks the exit code. */
  quorate(args: readonly string[], options?: RunOptions): Promise<Finished>;
  /** Runs a bash script until it ends or a command fails. The caller checks the exit code. */
  shell(script: string, options?: RunOptions): Promise<Finished>;
  /** Starts `quorate` in the background. */
  start(args: readonly string[], options?: RunOptions): Running;
  /** Starts a shell line in the background. With `answer`, it runs in a terminal, which takes util-linux's `script`. */
  open(line: string, options?: RunOptions): Running;
  /** Stops all commands, and deletes the user's files. */
  stop(): Promise<void>;
};

export type UserOptions = {
  /** Starts without the providers' Node in the user's cache, so that a command has to download it. */
  readonly hasEmptyCache?: boolean;
  /** If this process is root, runs the commands as `nobody`, whose caches are empty. */
  readonly dropsRoot?: boolean;
};

/** Creates a user with a copy of the installed package. Commands download what else they need with npm. */
export async function createUser(options: UserOptions = {}): Promise<User> {
  const { hasEmptyCache = false, dropsRoot = false } = options;
  const tarball = await getTarball();
  const home = realpathSync(mkdtempSync(join(tmpdir(), "quorate-user-")));
  const folder = join(home, "work");
  const prefix = join(home, "node");
  mkdirSync(folder);
  installNode(prefix);

  const uid = dropsRoot && process.getuid?.() === 0 ? NOBODY : undefined;
  const env = { ...createEnvironment(home, prefix), ...(uid && { npm_config_cache: undefined }) };
  const commands: Running[] = [];
  function start(program: string, args: readonly string[], options: RunOptions = {}): Running {
    handOver(folder, uid);
    const command = launch(program, args, { cwd: folder, ...options, env: { ...env, ...options.env } }, uid);
    commands.push(command);
    return command;
  }

  const user: User = {
    folder,
    installation: join(prefix, "lib", "node_modules", "quorate"),
    isRoot: (uid ?? process.getuid?.()) === 0,
    quorate: (args, options) => finish(start("quorate", args, options), options),
    shell: (script, options) => finish(start("bash", ["-e", "-c", script], options), options),
    start: (args, options) => start("quorate", args, options),
    open(line, options) {
      if (options?.answer === undefined) return start("bash", ["-c", `exec ${line}`], options);
      return start("script", ["-qefc", `stty cols 1000; exec ${line}`, "/dev/null"], options);
    },
    async stop() {
      await Promise.all(commands.map((command) => command.stop()));
      rmSync(home, { recursive: true, force: true });
    },
  };

  try {
    await copyInstallation(tarball, prefix);
    handOver(home, uid);
    if (!hasEmptyCache && uid === undefined)
      await copyCached("user-cache", tarball, join(home, ".cache"), (cache) => downloadProvidersNode(user, cache));
    return user;
  } catch (error) {
    await user.stop();
    throw error;
  }
}

/** Gives the user the files that root wrote for them. Running commands may delete files meanwhile, which is no error. */
function handOver(folder: string, uid: number | undefined): void {
  if (uid === undefined) return;

  const skipOwnPackages = ["-name", "node_modules", "-uid", `${uid}`, "-prune", "-o"];
  spawnSync("find", [folder, ...skipOwnPackages, "-uid", "0", "-exec", "chown", "-h", `${uid}:${uid}`, "{}", "+"]);
}

/** Every provider's command downloads it, and this one has nothing else to do. */
async function downloadProvidersNode(user: User, cache: string): Promise<void> {
  const { code, log } = await user.quorate(["provider", "stop"], { env: { XDG_CACHE_HOME: cache } });
  assert.equal(code, 0, log);
}

/** Lays out the oldest Node and its npm as Node's own archive does. Links would resolve into the checkout. */
function installNode(prefix: string): void {
  const npm = join(prefix, "lib", "node_modules", "npm");
  cpSync(getOldestNode(), join(prefix, "bin", "node"));
  cpSync(getNpm(10), npm, { recursive: true, verbatimSymlinks: true });
  for (const name of ["npm", "npx"]) symlinkSync(join(npm, "bin", `${name}-cli.js`), join(prefix, "bin", name));
}

/** Inherits only the system's tools, and what npm needs to find packages. */
function createEnvironment(home: string, prefix: string): Environment {
  const { PATH = "", NODE_EXTRA_CA_CERTS } = process.env;
  const system = PATH.split(delimiter).filter((path) => isAbsolute(path) && !(path + sep).startsWith(join(root, sep)));
  return {
    HOME: home,
    PATH: [join(prefix, "bin"), ...system].join(delimiter),
    NODE_EXTRA_CA_CERTS,
    npm_config_cache: run("npm", ["config", "get", "cache"], home).trim(),
    npm_config_prefer_offline: "true",
    npm_config_update_notifier: "false",
  };
}

async function finish(command: Running, { timeoutMs = TIMEOUT_MS }: RunOptions = {}): Promise<Finished> {
  const timeout = once(AbortSignal.timeout(timeoutMs), "abort").then(() => undefined);
  const finished = await Promise.race([command.finished, timeout]);
  return finished ?? assert.fail(`The command didn't end within ${timeoutMs} ms:\n${(await command.stop()).log}`);
}

function launch(
  program: string,
  args: readonly string[],
  { cwd, env, answer, timeoutMs = TIMEOUT_MS }: RunOptions,
  uid: number | undefined,
): Running {
  // A process group of its own lets a signal reach all of a script's commands, as in a terminal.
  const stdio: StdioOptions = [answer === undefined ? "ignore" : "pipe", "pipe", "pipe"];
  const child = spawn(program, args, {
    cwd,
    env,
    detached: true,
    stdio,
    uid,
    gid: uid,
  }) as ChildProcessWithoutNullStreams;
  if (answer !== undefined) answerPrompts(child, answer);
  const title = [program, ...args].join(" ");
  trace(child.pid, `$ ${title}`);

  const output = { stdout: "", stderr: "", log: "" };
  for (const name of ["stdout", "stderr"] as const) {
    child[name].setEncoding("utf8").on("data", (text: string) => {
      output[name] += text;
      output.log += text;
    });
    createInterface(child[name]).on("line", (line) => trace(child.pid, line));
  }

  // The group misses signals to the test's own. This ends it when the test dies, and so closes the pipe.
  const watchdog = spawn("bash", ["-c", `read -r || kill -KILL -- -${child.pid}`], {
    detached: true,
    stdio: ["pipe", "ignore", "ignore"],
  });
  let hasEnded = false;
  const finished = once(child, "close")
    .then(([code]): Finished => ({ code, ...output }))
    .finally(() => {
      hasEnded = true;
      watchdog.kill();
      trace(child.pid, `ended with ${child.exitCode ?? child.signalCode}`);
    });

  function signalGroup(signal: NodeJS.Signals): void {
    try {
      if (!hasEnded && child.pid !== undefined) process.kill(-child.pid, signal);
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== "ESRCH") throw error;
    }
  }

  return {
    finished,
    log: () => output.log,
    async waitFor(pattern) {
      // A timeout is reported below, with the log.
      await until(() => hasEnded || pattern.test(output.log), { timeoutMs }).catch(() => {});
      return pattern.exec(output.log) ?? assert.fail(`${title} didn't print ${pattern}:\n${output.log}`);
    },
    kill() {
      signalGroup("SIGKILL");
      return finished;
    },
    stop() {
      signalGroup("SIGINT");
      const timer = setTimeout(() => signalGroup("SIGKILL"), STOP_TIMEOUT_MS);
      return finished.finally(() => clearTimeout(timer));
    },
  };
}

function answerPrompts(
  { stdin, stdout }: ChildProcessWithoutNullStreams,
  answer: Required<RunOptions>["answer"],
): void {
  let line = "";
  stdout.on("data", (text) => {
    line = `${line}${text}`.split("\n").at(-1) ?? "";
    const reply = answer(stripVTControlCharacters(line));
    if (reply === undefined) return;

    line = "";
    stdin.write(`${reply}\r`);
  });
}

function trace(pid: number | undefined, line: string): void {
  if (process.env.QUORATE_TEST_VERBOSE === "1")
    console.error(`${new Date().toISOString().slice(11, 21)} [${pid}] ${line}`);
}

/** The package under test. */
async function getTarball(): Promise<string> {
  return resolve(process.env.QUORATE_TEST_PACKAGE || ((await packOnce()).quorate ?? assert.fail()));
}
