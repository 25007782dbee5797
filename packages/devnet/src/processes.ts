import { type ChildProcess, spawn } from "node:child_process";
import { closeSync, existsSync, mkdirSync, openSync, readFileSync, rmSync } from "node:fs";
import { dirname, isAbsolute, join } from "node:path";
import { fileURLToPath, pathToFileURL } from "node:url";
import { FatalError, isQuorateError } from "@quorate/core";

/** How an actor ended. */
export type Exit = { readonly code: number | null; readonly signal: NodeJS.Signals | null };

/** A named operating-system process of the local market. */
export type Actor = {
  readonly name: string;
  readonly pid: number;
  /** File that receives everything the actor prints. */
  readonly logFile: string;
  /** Resolves when the process exits. */
  readonly exited: Promise<Exit>;
  /** True until the process exits. */
  alive(): boolean;
  /** Asks the process to stop, and kills its process group after `graceMs`. */
  stop(graceMs?: number): Promise<Exit>;
  /** Signals the process group, without waiting. */
  signal(signal: NodeJS.Signals): void;
  /** Sends an IPC message. */
  send(message: object): void;
  /** Listens for IPC messages. */
  onMessage(listener: (message: unknown) => void): void;
};

export type ActorSpec = {
  readonly name: string;
  /** Path of the Node script. */
  readonly main: string;
  readonly args: readonly string[];
  readonly logFile: string;
  /** A module to preload. */
  readonly preload?: string | undefined;
  /** Its environment. It inherits only PATH, HOME, the locale, Node's options and the module locations. */
  readonly env?: Readonly<Record<string, string>>;
};

/**
 * The path of a module relative to this one, with the current extension: `.ts` in a checkout, `.js` when installed.
 *
 * @param name - Without the extension.
 */
export function siblingModule(name: string): string {
  const here = fileURLToPath(import.meta.url);
  return join(dirname(here), `${name}${here.endsWith(".ts") ? ".ts" : ".js"}`);
}

/**
 * Starts a process with its own process group and log file. It stops when this process dies.
 *
 * @throws FatalError `ACTOR_NOT_STARTED`
 */
export function startActor(spec: ActorSpec): Actor {
  mkdirSync(dirname(spec.logFile), { recursive: true });
  const log = openSync(spec.logFile, "a");
  let child: ChildProcess;
  try {
    const preloaded = [siblingModule("exit-with-parent"), spec.preload].flatMap((module) =>
      module === undefined ? [] : ["--import", isAbsolute(module) ? pathToFileURL(module).href : module],
    );
    const sourceMaps = existsSync(`${spec.main}.map`) ? ["--enable-source-maps"] : [];
    child = spawn(process.execPath, [...sourceMaps, ...preloaded, spec.main, ...spec.args], {
      detached: true,
      serialization: "advanced",
      stdio: ["ignore", log, log, "ipc"],
      env: { ...inheritedEnvironment(), ...spec.env },
    });
  } finally {
    closeSync(log);
  }
  const { pid } = child;
  if (pid === undefined) {
    throw new FatalError("ACTOR_NOT_STARTED", `Couldn't start ${spec.name}. See ${spec.logFile}.`);
  }
  let ended = false;
  const exited = new Promise<Exit>((resolve) => {
    child.once("exit", (code, signal) => {
      ended = true;
      resolve({ code, signal });
    });
  });
  const signalGroup = (signal: NodeJS.Signals): void => {
    try {
      process.kill(-pid, signal);
    } catch {
      // The group is already gone, or the platform has no process groups.
      child.kill(signal);
    }
  };
  return {
    name: spec.name,
    pid,
    logFile: spec.logFile,
    exited,
    alive: () => !ended,
    signal: signalGroup,
    send: (message) => void child.send(message),
    onMessage: (listener) => void child.on("message", listener),
    async stop(graceMs = 5_000): Promise<Exit> {
      if (!ended) {
        process.kill(pid, "SIGTERM");
        const timer = setTimeout(() => signalGroup("SIGKILL"), graceMs);
        await exited;
        clearTimeout(timer);
      }
      // The actor's children must not outlive it.
      signalGroup("SIGKILL");
      return exited;
    },
  };
}

/** A process that can be killed and restarted with the same data. */
export type Restartable = {
  /** The current or most recent process. */
  process(): Actor;
  /** Kills the process without a chance to clean up. */
  kill(): Promise<void>;
  /** Restarts the process, and waits until it's ready. */
  restart(): Promise<void>;
};

/**
 * Starts an actor that can be restarted.
 *
 * @param actors - All running actors. It holds the latest process.
 * @param launch - Starts the process, and adds it to `actors`.
 * @param readyLine - The prefix of the log line that means it's ready.
 */
export function startRestartable(
  actors: Actor[],
  launch: () => Actor,
  readyLine: string,
  timeoutMs: number,
): Restartable {
  let actor = launch();
  return {
    process: () => actor,
    async kill() {
      actor.signal("SIGKILL");
      await actor.exited;
    },
    async restart() {
      actors.splice(actors.indexOf(actor), 1);
      rmSync(actor.logFile, { force: true });
      actor = launch();
      await waitForLine(actor, readyLine, timeoutMs);
    },
  };
}

/** A process that exited unexpectedly. */
export type CrashedActor = {
  readonly name: string;
  /** The end of its log. */
  readonly log: string;
};

/** Finds the actors that exited unexpectedly. */
export function findCrashedActors(actors: readonly Actor[]): readonly CrashedActor[] {
  return actors
    .filter((actor) => !actor.alive())
    .map(({ name, logFile }) => ({ name, log: readFileSync(logFile, "utf8").slice(-1_500) }));
}

/**
 * Waits for a line that starts with `prefix` in an actor's log, and returns the rest of it.
 *
 * @throws FatalError `ACTOR_NOT_READY` with the end of the log, if the actor exits first or the wait times out.
 */
export async function waitForLine(actor: Actor, prefix: string, timeoutMs: number): Promise<string> {
  const deadline = performance.now() + timeoutMs;
  for (;;) {
    const text = readFileSync(actor.logFile, "utf8");
    const line = text
      .split("\n")
      .find((candidate, index, all) => candidate.startsWith(prefix) && index < all.length - 1);
    if (line !== undefined) return line.slice(prefix.length).trim();
    if (!actor.alive() || performance.now() > deadline) {
      throw new FatalError(
        "ACTOR_NOT_READY",
        `${actor.name} ${actor.alive() ? `was not ready after ${timeoutMs} ms` : "ended before it was ready"}. ` +
          `The end of ${actor.logFile}:\n${text.slice(-2_000)}`,
      );
    }
    await new Promise((resolve) => setTimeout(resolve, 50));
  }
}

/**
 * Like {@link waitForLine}, for an actor that listens on a port.
 *
 * @throws FatalError `PORT_IN_USE`, `ACTOR_NOT_READY`
 */
export async function waitForServer(actor: Actor, prefix: string, port: number, timeoutMs: number): Promise<string> {
  try {
    return await waitForLine(actor, prefix, timeoutMs);
  } catch (error) {
    if (isQuorateError(error, "ACTOR_NOT_READY") && /EADDRINUSE|PORT_IN_USE/.test(error.message)) {
      throw new FatalError(
        "PORT_IN_USE",
        `Port ${port} is taken by another program. Stop it, or choose other ports: --port NUMBER.`,
        { cause: error },
      );
    }
    throw error;
  }
}

function inheritedEnvironment(): Record<string, string> {
  const kept: Record<string, string> = {};
  // An installed CLI uses the last two to tell its processes where Hardhat is.
  for (const name of ["PATH", "HOME", "LANG", "TZ", "NODE_COMPILE_CACHE", "NODE_OPTIONS", "QUORATE_MARKET_FOLDER"]) {
    const value = process.env[name];
    if (value !== undefined) kept[name] = value;
  }
  return kept;
}
