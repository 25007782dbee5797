export type OutputStream = NodeJS.WritableStream & { readonly isTTY?: boolean };

/** The output of one sequence of scenarios. */
type Sequence = {
  readonly out: Pick<OutputStream, "write" | "isTTY">;
  /** Marks the end of its first scenario. */
  endFirst(): void;
  end(): void;
};

type Section = { held: string; hasEnded: boolean };

/**
 * Jobs and queries run at once, but print in this order: the first job, the first query, the other jobs, the other
 * queries. A section prints live once those before it have ended.
 */
export function orderOutput(out: Sequence["out"]): { readonly jobs: Sequence; readonly queries: Sequence } {
  const sections: Section[] = [];

  function flush(): void {
    for (const section of sections) {
      if (section.held !== "") out.write(section.held);
      section.held = "";
      if (!section.hasEnded) return;
    }
  }

  function end(...ended: readonly Section[]): void {
    for (const section of ended) section.hasEnded = true;
    flush();
  }

  function addSequence(firstAt: number, restAt: number): Sequence {
    const first = { held: "", hasEnded: false };
    const rest = { ...first };
    sections[firstAt] = first;
    sections[restAt] = rest;

    const write = (text: string | Uint8Array): boolean => {
      (first.hasEnded ? rest : first).held += String(text);
      flush();
      return true;
    };
    return { out: { isTTY: out.isTTY === true, write }, endFirst: () => end(first), end: () => end(first, rest) };
  }

  return { jobs: addSequence(0, 2), queries: addSequence(1, 3) };
}
