import type { Readable, Writable } from "node:stream";
import { requireSupported } from "../compat/options.ts";

type Options = { readonly input: Readable; readonly output?: Writable | undefined; readonly prompt?: string };
type OnAnswer = (answer: string) => void;

const { EventEmitter } = require("node:events") as typeof import("node:events");
const { PassThrough } = require("readable-stream") as typeof import("node:stream");

const LINE_END = /\r\n|[\n\r\u2028\u2029]/;

/** Builds `node:readline` for input that isn't a terminal. */
export function createReadline(): { readonly promises: object; readonly createInterface: unknown } {
  const createInterface = (input: Options | Readable, output?: Writable): Interface =>
    new Interface("input" in input ? input : { input, output });
  return { createInterface, promises: { createInterface } };
}

class Interface extends EventEmitter {
  readonly input: Readable;
  readonly output: Writable | undefined;
  closed = false;
  readonly #decoder = new TextDecoder("utf-8", { ignoreBOM: true });
  #prompt: string;
  #partialLine = "";
  #endedWithReturn = false;
  #onAnswer: OnAnswer | undefined;
  #lines: AsyncIterator<string> | undefined;

  constructor(options: Options) {
    super();
    requireSupported("createInterface", options, { terminal: [false], signal: [] });
    this.input = options.input;
    this.output = options.output;
    this.#prompt = options.prompt ?? "> ";

    this.input.on("data", this.#onData).on("end", this.#onEnd).on("error", this.#onError);
    this.input.resume();
  }

  setPrompt(prompt: string): void {
    this.#prompt = prompt;
  }

  prompt(): void {
    this.output?.write(this.#prompt);
  }

  /** Without a callback, it's the method of `readline/promises`. */
  question(query: string, ...rest: readonly unknown[]): Promise<string> | undefined {
    const onAnswer = rest.at(-1);
    if (typeof onAnswer !== "function") return new Promise((resolve) => this.question(query, resolve));
    if (this.closed) throw new Error("readline was closed");

    this.#onAnswer ??= onAnswer as OnAnswer;
    this.output?.write(query);
    this.input.resume();
    return undefined;
  }

  pause(): this {
    this.input.pause();
    this.emit("pause");
    return this;
  }

  resume(): this {
    this.input.resume();
    this.emit("resume");
    return this;
  }

  close(): void {
    if (this.closed) return;
    this.pause();
    this.closed = true;
    this.input.off("data", this.#onData).off("end", this.#onEnd).off("error", this.#onError);
    this.emit("close");
  }

  [Symbol.asyncIterator](): AsyncIterator<string> {
    this.#lines ??= this.#iterate();
    return this.#lines;
  }

  #iterate(): AsyncIterator<string> {
    const lines = new PassThrough({ objectMode: true });
    this.on("line", (line) => lines.push(line));
    this.on("close", () => lines.end());
    this.on("error", (error) => lines.destroy(error));
    return lines[Symbol.asyncIterator]();
  }

  readonly #onData = (chunk: string | Uint8Array): void => {
    const text = typeof chunk === "string" ? chunk : this.#decoder.decode(chunk, { stream: true });
    const continuesLineEnd = this.#endedWithReturn && text.startsWith("\n");
    this.#endedWithReturn = text.endsWith("\r");

    const lines = text.slice(continuesLineEnd ? 1 : 0).split(LINE_END);
    lines[0] = this.#partialLine + lines[0];
    this.#partialLine = lines.pop() as string;

    for (const line of lines) {
      const onAnswer = this.#onAnswer;
      this.#onAnswer = undefined;
      if (onAnswer === undefined) this.emit("line", line);
      else onAnswer(line);
    }
  };

  readonly #onEnd = (): void => {
    if (this.#partialLine !== "") this.emit("line", this.#partialLine);
    this.close();
  };

  readonly #onError = (error: Error): void => {
    this.emit("error", error);
  };
}
