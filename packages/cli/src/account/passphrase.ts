import { readFileSync } from "node:fs";
import { createInterface, type Interface } from "node:readline";
import { Writable } from "node:stream";
import { decodeText, FatalError } from "@quorate/core/internal";
import { Interrupted } from "../framework/exit-codes.ts";

/** The sources of a passphrase, in order of precedence. */
export type PassphraseSources = {
  /** File whose first line is the passphrase (`--passphrase-file`). */
  readonly file?: string | undefined;
  /** `QUORATE_PASSPHRASE`. */
  readonly variable?: string | undefined;
  /** The terminal to prompt on, if there is one. */
  readonly terminal?: { readonly input: NodeJS.ReadStream; readonly output: NodeJS.WriteStream } | undefined;
};

/**
 * Gets a key file's passphrase, without the line ending.
 *
 * @throws FatalError `USAGE_NO_PASSPHRASE` without a source, `USAGE_PASSPHRASE_FILE` if the file is unreadable or
 *   empty.
 */
export async function readPassphrase(sources: PassphraseSources, prompt: string, signal: AbortSignal): Promise<string> {
  if (sources.file !== undefined) {
    const line = readFirstLine(sources.file);
    if (line === "")
      throw new FatalError(
        "USAGE_PASSPHRASE_FILE",
        `The first line of ${sources.file} is empty. Write the passphrase there.`,
      );
    return line;
  }
  if (sources.variable !== undefined && sources.variable !== "") return sources.variable;
  if (sources.terminal === undefined) {
    throw new FatalError(
      "USAGE_NO_PASSPHRASE",
      "This needs your key's passphrase. Give it with --passphrase-file or QUORATE_PASSPHRASE.",
    );
  }
  return ask(sources.terminal.input, sources.terminal.output, prompt, signal);
}

function readFirstLine(file: string): string {
  let bytes: Uint8Array;
  try {
    bytes = readFileSync(file);
  } catch (error) {
    throw new FatalError(
      "USAGE_PASSPHRASE_FILE",
      `The passphrase file ${file} cannot be read. Check the path and its permissions.`,
      { cause: error },
    );
  }
  try {
    return decodeText(bytes).split(/\r?\n/, 1)[0] as string;
  } catch (cause) {
    throw new FatalError(
      "USAGE_PASSPHRASE_FILE",
      `The passphrase file ${file} can't be used. ${(cause as Error).message}.`,
      {
        cause,
      },
    );
  }
}

async function ask(
  input: NodeJS.ReadStream,
  output: NodeJS.WriteStream,
  prompt: string,
  signal: AbortSignal,
): Promise<string> {
  // readline echoes input to its output stream, so give it one that discards everything.
  const silent = new Writable({ write: (_chunk, _encoding, done) => done() });
  // This turns off the terminal's own echo, so it comes before the prompt.
  const lines = createInterface({ input, output: silent, terminal: true });
  output.write(prompt);
  try {
    return await readAnswer(lines, "", signal);
  } finally {
    output.write("\n");
  }
}

/**
 * Prompts in a terminal with echo, and returns the line.
 *
 * @throws Interrupted after Ctrl-C or the end of input.
 */
export async function askTerminal(
  terminal: { readonly input: NodeJS.ReadableStream; readonly output: NodeJS.WritableStream },
  question: string,
  signal: AbortSignal,
): Promise<string> {
  return readAnswer(createInterface({ ...terminal, terminal: true }), question, signal);
}

async function readAnswer(lines: Interface, question: string, signal: AbortSignal): Promise<string> {
  const answered = new AbortController();
  try {
    return await new Promise<string>((resolve, reject) => {
      signal.addEventListener("abort", () => reject(signal.reason), { signal: answered.signal });
      // In raw mode, Ctrl-C arrives as a key press rather than a signal.
      lines.once("SIGINT", () => reject(new Interrupted("Stopped at a prompt. Nothing was done after it.")));
      lines.once("close", () =>
        reject(new Interrupted("The terminal was closed at a prompt. Nothing was done after it.")),
      );
      lines.question(question, { signal }, resolve);
    });
  } finally {
    answered.abort();
    lines.close();
  }
}

/** Whether the answer to a `[y/N]` question is yes. */
export function isAffirmative(answer = ""): boolean {
  return /^y(es)?$/i.test(answer.trim());
}
