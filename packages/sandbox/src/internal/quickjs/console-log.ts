import { DIAGNOSTICS_BYTES } from "../engine.ts";
import { OutputBuffer, TailBuffer } from "../output.ts";

/** What a program logs with `console.log`. It's the result if the program has no other, and otherwise diagnostics. */
export class ConsoleLog {
  readonly #limit: number;
  #logged: OutputBuffer | undefined;
  #hasOverflowed = false;
  /** The diagnostics without the log. */
  readonly #errors = new TailBuffer(DIAGNOSTICS_BYTES);

  /** @param limit The maximum size of a result, in bytes. */
  constructor(limit: number) {
    this.#limit = limit;
    this.#logged = new OutputBuffer(limit);
  }

  /** A log that's too long isn't a failure yet, because the program may still write another result. */
  write(bytes: Uint8Array): void {
    if (this.#logged === undefined || this.#hasOverflowed) return;
    this.#hasOverflowed = bytes.length > this.#limit - this.#logged.length;
    if (!this.#hasOverflowed) this.#logged.write(bytes);
  }

  /** Records standard error. */
  writeError(bytes: Uint8Array): void {
    this.#errors.write(bytes);
  }

  /** Frees the log, once the program has another result. */
  discard(): void {
    this.#logged = undefined;
  }

  /** Returns the log as a result, or undefined if it's empty or was discarded. */
  toResult(): { readonly output: Uint8Array; readonly diagnostics: string } | "OutputExceeded" | undefined {
    if (this.#logged === undefined) return undefined;
    if (this.#hasOverflowed) return "OutputExceeded";
    return this.#logged.length === 0 ? undefined : { output: this.#logged.bytes(), diagnostics: this.#errors.text() };
  }
}
