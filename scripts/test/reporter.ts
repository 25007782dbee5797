// A node:test reporter that writes one JSON line per event, which scripts/test.ts counts.
import { resolve } from "node:path";
import { inspect } from "node:util";

/** A line of the report. */
export type ReportLine =
  | {
      readonly type: "pass" | "fail" | "skip";
      readonly name: string;
      readonly file: string;
      readonly ms: number;
      readonly detail?: string;
    }
  /** A file finished normally with this many tests. */
  | { readonly type: "file"; readonly file: string; readonly tests: number }
  | { readonly type: "output"; readonly file: string; readonly text: string }
  /** The run finished normally. Without this line, it crashed. */
  | { readonly type: "end" };

/** The name given to a file's failure outside its tests. */
export const FILE_FAILED = "the process of this file failed";

type TestEvent = {
  readonly type: string;
  // biome-ignore lint/suspicious/noExplicitAny: the events of node:test are a union that @types/node declares in part only
  readonly data: any;
};

/** Turns the events of node:test into report lines, each a JSON text with its newline. */
export default async function* reporter(source: AsyncIterable<TestEvent>): AsyncGenerator<string> {
  const path: string[] = [];
  /** Test counts by file, reported at the end of a single-process run, where files don't finish individually. */
  const tests = new Map<string, number>();
  let haveEnded = false;
  for await (const { type, data } of source) {
    const line = toLine(type, data, path);
    if (line === undefined) continue;
    if (line.type === "file") haveEnded = true;
    else if (line.type === "end" && !haveEnded) {
      for (const [file, count] of tests) yield `${JSON.stringify({ type: "file", file, tests: count })}\n`;
    } else if ("name" in line) tests.set(line.file, (tests.get(line.file) ?? 0) + 1);
    yield `${JSON.stringify(line)}\n`;
  }
}

// biome-ignore lint/suspicious/noExplicitAny: as above
function toLine(type: string, data: any, path: string[]): ReportLine | undefined {
  switch (type) {
    case "test:start":
      path.length = data.nesting;
      path.push(data.name);
      return undefined;
    case "test:pass":
    case "test:fail": {
      const name = [...path.slice(0, data.nesting), data.name].join(" > ");
      const file: string = data.file ?? data.name;
      const ms: number = data.details.duration_ms;
      // A file-level event has no entryFile, and passes even if the file has no tests or exited early.
      if (data.entryFile === undefined && data.nesting === 0 && resolve(data.name) === file) {
        return type === "test:fail" ? { type: "fail", name, file, ms, detail: FILE_FAILED } : undefined;
      }
      const isExcused = [data.skip, data.todo, data.expectFailure].some((mark) => mark !== undefined && mark !== false);
      if (type === "test:pass" && isExcused) return { type: "skip", name, file, ms };
      // A suite that fails through its tests isn't counted again, but one that fails in a hook or its body is.
      if (
        data.details.type === "suite" &&
        (type === "test:pass" || data.details.error?.failureType === "subtestsFailed")
      ) {
        return undefined;
      }
      if (type === "test:fail") return { type: "fail", name, file, ms, detail: formatError(data.details.error) };
      return { type: "pass", name, file, ms };
    }
    case "test:summary":
      return data.file === undefined ? { type: "end" } : { type: "file", file: data.file, tests: data.counts.tests };
    case "test:stdout":
    case "test:stderr":
      return { type: "output", file: data.file, text: data.message };
    // Errors outside a test (after it ended, or while loading) arrive here.
    case "test:diagnostic":
      if (data.file !== undefined) return { type: "output", file: data.file, text: `${data.message}\n` };
      // In a single process the file is unknown, and counts arrive as the same kind of event.
      return /^Error: /.test(data.message) ? { type: "output", file: "", text: `${data.message}\n` } : undefined;
    default:
      return undefined;
  }
}

/** What a test threw, with its stack and fields; node:test wraps it. */
function formatError(error: unknown): string {
  const cause = error instanceof Error && error.cause !== undefined ? error.cause : error;
  return typeof cause === "string" ? cause : inspect(cause, { depth: 6 });
}
