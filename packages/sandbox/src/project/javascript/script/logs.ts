import { type Call, quorate } from "../engine.ts";

/** The methods of `console` that write to standard output. */
const METHODS = ["log", "info", "debug", "dir", "table", "group", "groupCollapsed", "count"];

/** `console.log` is standard output. Where a value may yet become the result, its lines wait until that is known. */
export class Logs {
  /** Whether `console` or `process.stdout` has written to standard output. */
  hasOutput = false;
  /** The same for `console` alone. */
  hasLogged = false;
  #held: string[] | undefined;
  #isLogging = false;
  #isDiverted = false;
  #isWriteResult = false;

  constructor() {
    const methods = console as unknown as Record<string, Call>;
    for (const name of METHODS) methods[name] = this.#asLog(methods[name] as Call);

    const { stdout } = process;
    const write = stdout.write.bind(stdout) as Call;
    stdout.write = (...values: unknown[]): boolean => {
      if (this.#isLogging) this.#log(values[0] as string);
      else {
        this.release();
        this.hasOutput = true;
        write(...values);
      }
      return true;
    };

    // What listeners log after this one has to be written at once.
    process.on("exit", () => {
      this.release();
      this.#held = undefined;
    });
  }

  hold(): void {
    this.#held ??= [];
  }

  /** Holds the lines for a program that may call `writeResult`, which is `quorate.write`. */
  holdForWrite(): void {
    this.hold();
    this.#isWriteResult = true;
  }

  /** Comes before each call of `quorate.write`. */
  onWrite(): void {
    if (this.#isWriteResult) this.divert();
    else this.release();
  }

  /** Writes the held lines to standard output, so that they keep their place before what is printed next. */
  release(): void {
    for (const text of this.#held?.splice(0) ?? []) this.#print(text);
  }

  /** Makes the held lines, and all later ones, standard error. */
  divert(): void {
    this.#isDiverted = true;
    for (const text of this.#held?.splice(0) ?? []) process.stderr.write(text);
  }

  #asLog(method: Call): Call {
    return (...values) => {
      this.#isLogging = true;
      try {
        method(...values);
      } finally {
        this.#isLogging = false;
      }
    };
  }

  #log(text: string): void {
    if (this.#isDiverted) process.stderr.write(text);
    else if (this.#held === undefined) this.#print(text);
    else this.#held.push(text);
  }

  #print(text: string): void {
    this.hasOutput = true;
    this.hasLogged = true;
    quorate.write(text);
  }
}
