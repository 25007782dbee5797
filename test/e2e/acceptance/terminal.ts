// A user's terminals, which share a history of the `quorate` commands that they ran.
import assert from "node:assert/strict";
import { appendFileSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { Running, User } from "../support/user.ts";

const RECORD_COMMANDS = 'quorate() { echo "$*" >> "$HISTORY"; command quorate "$@"; }';

export const PASSPHRASE = "correct horse";

export type Terminal = {
  /** The state folder. */
  readonly home: string;
  /** Runs a script, checks its exit code (0 by default), and returns its standard output. */
  run(script: string, exitCode?: number): Promise<string>;
  /** Starts `quorate` in the background. */
  start(args: readonly string[]): Running;
  /** Starts a script in the background. */
  startScript(script: string): Running;
  read(file: string): string;
  write(file: string, text: string): void;
};

const getHistoryFile = (user: User): string => join(user.folder, ".history");

/** Opens a terminal in the user's folder, or in a new subfolder with its own state folder. */
export function openTerminal(user: User, subfolder?: string): Terminal {
  const cwd = join(user.folder, subfolder ?? "");
  const home = subfolder === undefined ? join(user.folder, "..", ".quorate") : join(cwd, "state");
  const state = subfolder === undefined ? {} : { QUORATE_HOME: home, QUORATE_PASSPHRASE: PASSPHRASE };
  const env = { ...state, HISTORY: getHistoryFile(user) };
  mkdirSync(cwd, { recursive: true });

  return {
    home,
    async run(script, exitCode = 0) {
      const { code, stdout, log } = await user.shell(`${RECORD_COMMANDS}\n${script}`, { cwd, env });
      assert.equal(code, exitCode, `${script}\nended with ${code}:\n${log}`);
      return stdout;
    },
    start(args) {
      appendFileSync(env.HISTORY, `${args.join(" ")}\n`);
      return user.start(args, { cwd, env });
    },
    startScript(script) {
      const SCRIPT = `${RECORD_COMMANDS}\n${script}`;
      return user.open('bash -e -c "$SCRIPT"', { cwd, env: { ...env, SCRIPT } });
    },
    read: (file) => readFileSync(join(cwd, file), "utf8"),
    write: (file, text) => writeFileSync(join(cwd, file), text),
  };
}

/** The arguments of each command so far. */
export function readHistory(user: User): readonly string[] {
  return readFileSync(getHistoryFile(user), "utf8").split("\n");
}
