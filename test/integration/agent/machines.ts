// One provider's agent processes, and the failures that can hit the active one.
import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { appendFileSync, cpSync, mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { getAgentStorage } from "@quorate/agent/internal";
import { moveToPostgres, readLink } from "@quorate/cluster/internal";
import type { Hex } from "@quorate/core/internal";
import { startTcpLink, type TcpLink, until } from "@quorate/testkit";
import { currentPrograms } from "../../../scripts/lib/programs.ts";

const program = join(await currentPrograms(), "agent", "agent-process.js");

/** A frozen or disconnected agent only comes back once another one leads. */
export const failureModes = ["kill", "freeze", "cut"] as const;
export type FailureMode = (typeof failureModes)[number];

type Machine = { readonly folder: string; readonly link?: TcpLink | undefined; child?: ChildProcess };
type Settings = {
  /** Prefix for folders and the log. */
  readonly path: string;
  readonly key: Hex;
  readonly config: object;
  /** If set, two agents run instead of one. */
  readonly database?: { readonly url: string; readonly failoverSeconds: number } | undefined;
  readonly canBeCut?: boolean;
  readonly onLog?: (line: string) => void;
};

export class Machines implements AsyncDisposable {
  readonly #settings: Settings;
  readonly #all: readonly Machine[];
  #leader: Machine | undefined;

  static async start(settings: Settings): Promise<Machines> {
    const { path, database } = settings;
    mkdirSync(path);
    if (database === undefined) return new Machines(settings, [{ folder: path }]);
    await moveToPostgres(getAgentStorage(path), { url: database.url, name: path });
    const all = [`${path}-1`, `${path}-2`].map(async (folder) => {
      const link = settings.canBeCut ? await startTcpLink([database.url]) : undefined;
      cpSync(path, folder, { recursive: true });
      writeFileSync(
        join(folder, "database.json"),
        JSON.stringify({ ...readLink(path), ...database, url: (link ?? database).url }),
      );
      return { folder, link };
    });
    return new Machines(settings, await Promise.all(all));
  }

  private constructor(settings: Settings, all: readonly Machine[]) {
    this.#settings = settings;
    this.#all = all;
    for (const machine of all) this.#start(machine);
  }

  get folders(): readonly string[] {
    return this.#all.map(({ folder }) => folder);
  }

  get logFile(): string {
    return `${this.#settings.path}.log`;
  }

  /** Whether an agent has exited unexpectedly. */
  get hasCrashed(): boolean {
    return this.#all.some(({ child }) => child?.exitCode !== null || child.signalCode === "SIGABRT");
  }

  /** Fails the active agent, and restores it once another has taken over. */
  async strike(mishap: FailureMode, when: string): Promise<void> {
    const machine = this.#leader ?? (this.#all[0] as Machine);
    if (mishap === "kill") await kill(machine.child);
    else if (mishap === "freeze") machine.child?.kill("SIGSTOP");
    else machine.link?.cut();
    appendFileSync(this.logFile, `--- ${mishap} at ${when}\n`);
    if (this.#all.length > 1) await until(() => this.#leader !== machine, { timeoutMs: 120_000, what: "the takeover" });
    if (mishap === "kill") this.#start(machine);
    else if (mishap === "freeze") machine.child?.kill("SIGCONT");
    else machine.link?.mend();
  }

  async [Symbol.asyncDispose](): Promise<void> {
    for (const { child, link } of this.#all) {
      await kill(child);
      link?.[Symbol.dispose]();
    }
  }

  #start(machine: Machine): void {
    const { key, config, onLog } = this.#settings;
    const file = `${machine.folder}.json`;
    writeFileSync(file, JSON.stringify({ ...config, dataDir: machine.folder }));
    appendFileSync(this.logFile, "--- started\n");
    const child = spawn(process.execPath, [program, file], {
      env: { ...process.env, AGENT_KEY: key },
      stdio: ["ignore", "ignore", "pipe"],
    });
    machine.child = child;
    createInterface(child.stderr).on("line", (line) => {
      appendFileSync(this.logFile, `${line}\n`);
      if (line.includes('"event":"leading"')) this.#leader = machine;
      onLog?.(line);
    });
  }
}

export async function kill(child: ChildProcess | undefined): Promise<void> {
  if (child === undefined || child.exitCode !== null || child.signalCode !== null) return;
  child.kill("SIGKILL");
  await once(child, "close");
}
