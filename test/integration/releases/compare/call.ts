import { hash } from "node:crypto";
import { findProgram } from "@quorate/programs";
import type { ProgramSource } from "@quorate/sdk/node";

/** A program and its files, all in memory. */
export type Call = {
  /** The file that it was found in, or the kind of variation. */
  readonly origin: string;
  readonly source: ProgramSource;
};

/** The origin of the call that comes with a ready program. */
export const EXAMPLE = "a ready program's example";

export function isScript({ source }: Call): boolean {
  return source.program in (source.files ?? {});
}

/** One line, with the start of each file. */
export function describeCall({ origin, source }: Call): string {
  const files = Object.entries(source.files ?? {}).map(([name, data]) => [name, String(data).slice(0, 160)]);
  return `${source.program} ${JSON.stringify(Object.fromEntries(files))} (${origin})`;
}

/** Gives a table to a ready program, with the settings of the program's own example. */
export function withTable(program: string, table: string | Uint8Array, file = "table.csv"): ProgramSource {
  return { program, files: { [file]: table }, settings: findProgram(program)?.example.options };
}

/** Long enough to tell a few thousand values apart. */
export function shortHash(data: string | Uint8Array): string {
  return hash("sha256", data).slice(0, 10);
}

/** Identifies a call by its content. */
export function getCallKey({ files = {}, ...rest }: ProgramSource): string {
  return shortHash(JSON.stringify([rest, Object.entries(files).map(([name, data]) => [name, shortHash(data)])]));
}
