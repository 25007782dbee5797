// Counts what worked, and each command's RPC calls on the new market and on the old one.
import type { AgingChain } from "./chain.ts";

/** Anyone with endpoints of their own. */
type Caller = { readonly env: Readonly<Record<string, string>> };

export type CallPair = { readonly new: number; readonly old: number };

export class Tally {
  readonly counts = { returned: 0, ready: 0, certificates: 0, verified: 0 };
  /** The steps that failed. */
  readonly failed: string[] = [];
  readonly #calls = { new: new Map<string, number>(), old: new Map<string, number>() };
  readonly #chain: AgingChain;
  readonly #say: (line: string) => void;

  constructor(chain: AgingChain, say: (line: string) => void) {
    this.#chain = chain;
    this.#say = say;
  }

  /** Runs a step whose failure doesn't end the story. */
  async attempt(name: string, step: () => Promise<unknown>): Promise<boolean> {
    try {
      await step();
      this.#say(`  ✔ ${name}`);
      return true;
    } catch (error) {
      this.failed.push(name);
      this.#say(`  ✘ ${name}\n${error instanceof Error ? error.message : JSON.stringify(error)}`);
      return false;
    }
  }

  async countReturn(name: string, step: () => Promise<unknown>): Promise<boolean> {
    const isReady = await this.attempt(name, step);
    this.counts.returned++;
    this.counts.ready += Number(isReady);
    return isReady;
  }

  async countCertificate(name: string, check: () => Promise<unknown>): Promise<void> {
    const isVerified = await this.attempt(name, check);
    this.counts.certificates++;
    this.counts.verified += Number(isVerified);
  }

  /** Counts a command's calls, also if it fails. The caller's endpoints must serve nothing else meanwhile. */
  async measure<Result>(command: string, { env }: Caller, run: () => Promise<Result>): Promise<Result> {
    const count = (): number => this.#chain.countCalls(env.RPC ?? "");
    const calls = this.#chain.getAheadMs() === 0 ? this.#calls.new : this.#calls.old;
    const before = count();
    try {
      return await run();
    } finally {
      calls.set(command, Math.max(count() - before, calls.get(command) ?? 0));
    }
  }

  /** By command, for those that ran on both markets. Of several runs, the costliest counts. */
  listCalls(): Readonly<Record<string, CallPair>> {
    const pairs = [...this.#calls.new].flatMap(([command, calls]) => {
      const old = this.#calls.old.get(command);
      return old === undefined ? [] : [[command, { new: calls, old }] as const];
    });
    return Object.fromEntries(pairs);
  }
}
