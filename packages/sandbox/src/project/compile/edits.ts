type Edit = { readonly start: number; readonly end: number; readonly text: string; readonly rank: number };

/** Changes to a text that don't overlap, by its original positions. Its lines keep their numbers. */
export class Edits {
  readonly source: string;
  readonly #edits: Edit[] = [];

  constructor(source: string) {
    this.source = source;
  }

  /** Adds text that belongs to what follows. */
  insert(at: number, text: string): void {
    this.#edits.push({ start: at, end: at, text, rank: 1 });
  }

  /** Adds text that belongs to what precedes. Several at one place keep their order. */
  append(at: number, text: string): void {
    this.#edits.push({ start: at, end: at, text, rank: 0 });
  }

  replace(start: number, end: number, text: string): void {
    const lineBreaks = this.source.slice(start, end).replaceAll(/[^\n]/g, "");
    this.#edits.push({ start, end, text: text + lineBreaks, rank: 2 });
  }

  apply(): string {
    let result = "";
    let done = 0;
    for (const { start, end, text } of this.#edits.toSorted((a, b) => a.start - b.start || a.rank - b.rank)) {
      result += this.source.slice(done, start) + text;
      done = end;
    }
    return result + this.source.slice(done);
  }
}
