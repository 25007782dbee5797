// One participant of the market, who types commands of the installed package.
import assert from "node:assert/strict";
import { readFileSync, writeFileSync } from "node:fs";
import { join, resolve } from "node:path";
import type { Address } from "viem";
import { createWeakKey } from "../support/keys.ts";
import type { Finished, Running, User } from "../support/user.ts";

/** The most that one command may take, on the slowest chain. */
export const TIMEOUT_MS = 1_200_000;

export const PASSPHRASE = "a throwaway phrase";

/** Has a state folder and a key. All members share one working directory. A command line is split at its spaces. */
export type Member = {
  readonly name: string;
  readonly address: Address;
  readonly home: string;
  /** Fails unless the command succeeds. */
  run(line: string, stdin?: string): Promise<Finished>;
  /** Fails unless the check is amber. */
  runAmber(line: string): Promise<Finished>;
  /** Fails unless the command fails for this reason. */
  fail(line: string, reason: RegExp, stdin?: string): Promise<void>;
  /** Runs a shell script that has to succeed, and returns its output. */
  shell(script: string): Promise<string>;
  start(line: string): Running;
  read(file: string): string;
  write(file: string, text: string): void;
};

export async function createMember(user: User, name: string): Promise<Member> {
  const home = join(user.folder, name);
  return toMember(user, { name, home, address: await createWeakKey(home, "me", { passphrase: PASSPHRASE }) });
}

/** A member whose state folder already has its key. */
export function toMember(
  user: User,
  { name, home, address }: Pick<Member, "name" | "home" | "address">,
  variables: Readonly<Record<string, string>> = {},
): Member {
  const env = { ...variables, QUORATE_HOME: home, QUORATE_PASSPHRASE: PASSPHRASE };
  const options = { env, timeoutMs: TIMEOUT_MS };

  function execute(line: string, stdin: string | undefined): Promise<Finished> {
    if (stdin === undefined) return user.quorate(line.split(" "), options);
    return user.shell('quorate $LINE <<< "$INPUT"', { ...options, env: { ...env, LINE: line, INPUT: stdin } });
  }

  async function run(line: string, stdin?: string): Promise<Finished> {
    const finished = await execute(line, stdin);
    assert.equal(finished.code, 0, `${name}: quorate ${line}\n${finished.log}`);
    return finished;
  }

  return {
    name,
    address,
    home,
    run,
    async runAmber(line) {
      const finished = await execute(line, undefined);
      assert.equal(finished.code, 6, `${name}: quorate ${line}\n${finished.log}`);
      return finished;
    },
    async fail(line, reason, stdin) {
      const { code, stderr, log } = await execute(line, stdin);
      assert.notEqual(code, 0, `${name}: quorate ${line}\n${log}`);
      assert.match(stderr, reason);
    },
    async shell(script) {
      const { code, stdout, log } = await user.shell(script, options);
      assert.equal(code, 0, log);
      return stdout;
    },
    start: (line) => user.start(line.split(" "), options),
    read: (file) => readFileSync(resolve(user.folder, file), "utf8"),
    write: (file, text) => writeFileSync(resolve(user.folder, file), text),
  };
}

/** Runs a command that must neither warn nor compute a result in the providers' place. */
export async function runCleanly(member: Member, line: string): Promise<Finished> {
  const finished = await member.run(line);
  assert.doesNotMatch(finished.log, /^! |Warning|computing (it|them) here/im);
  return finished;
}

/** Runs a command with `--json`, and parses its output. */
export async function runJson(member: Member, line: string, stdin?: string): Promise<ReturnType<typeof JSON.parse>> {
  return JSON.parse((await member.run(`${line} --json`, stdin)).stdout);
}
