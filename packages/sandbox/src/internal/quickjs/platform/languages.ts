import { Operation } from "../operations.ts";
import { type Bridge, define, defineLate } from "./bridge.ts";
import type { Options } from "./locale.ts";

/**
 * Adds the rest of `Intl`, sorting as in a dictionary, and the code pages of other alphabets; each is loaded when a program first uses
 * it.
 *
 * @param bridge Of the prelude.
 */
export function addLanguages({ ask, bytesOf }: Pick<Bridge, "ask" | "bytesOf">): void {
  const late = <Library>(name: string): (() => Library) => {
    let library: Library | undefined;
    return () => {
      library ??= new Function(`return ${ask(Operation.Library, name)}`)() as Library;
      return library;
    };
  };
  const intl = late<typeof import("./intl.ts")>("intl");
  const first = Intl as never;
  defineLate("Intl", () => intl().completeIntl(first));
  define(
    String.prototype,
    "localeCompare",
    function (this: string, other: unknown, locales?: unknown, options?: Options) {
      return intl().compareTexts(this, other, locales, options);
    },
  );

  /** What the bytes from 0x80 on mean, by the name of the encoding. */
  const pages = late<{ readonly default: Readonly<Record<string, string>> }>("pages");
  const Plain = globalThis.TextDecoder;
  class TextDecoder extends Plain {
    readonly #page: string | undefined;

    constructor(label: unknown = "utf-8", options: { fatal?: boolean } = {}) {
      const name = String(label)
        .trim()
        .toLowerCase()
        .replace(/^cp(?=125)/, "windows-")
        .replace("latin2", "iso-8859-2");
      const page = name.startsWith("utf") || !Object.hasOwn(pages().default, name) ? undefined : pages().default[name];
      super(page === undefined ? name : "latin1", options);
      this.#page = page;
      if (page !== undefined) define(this, "encoding", name);
    }

    override decode(data?: unknown, options?: { stream?: boolean }): string {
      const page = this.#page;
      if (page === undefined || data === undefined) return super.decode(data as never, options);
      const bytes = bytesOf(data);
      // Each byte is one letter there, too.
      const text = new Plain("latin1")
        .decode(bytes)
        .replace(/[^\0-\x7f]/g, (_, at: number) => page.charAt((bytes[at] as number) - 0x80));
      if (this.fatal && text.includes("\ufffd"))
        throw new TypeError(`The encoded data was not valid for encoding ${this.encoding}`);
      return text;
    }
  }
  define(globalThis, "TextDecoder", TextDecoder);
}
