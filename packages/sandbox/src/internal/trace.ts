// What a project looks for while it runs. The package can't name the files that stay behind, so the requester compares
// this with their disk. A program can't notice it, and it's never part of a vote. It costs no fuel, so providers don't
// ask for it.

/** The names of a project's program. */
export const LAUNCHER_FILES = { javascript: "quorate-project.js", python: "quorate-project.py" } as const;

/** JavaScript reports an event by asking to write a file of this name and the event's JSON, which is always refused. */
export const TRACE_PREFIX = "/trace/";

/**
 * - `missed`: a path that the program looked for, and that wasn't there.
 * - `resolved`: a specifier without a link, and the file that the launcher found for it, if any.
 * - `unsupported`: a call of a Node function that the sandbox lacks.
 * - `overflow`: later events were dropped.
 */
export type TraceEvent =
  | readonly ["missed" | "listed" | "created", path: string]
  | readonly ["resolved", importer: string, kind: "import" | "require", specifier: string, path: string]
  | readonly ["unsupported", name: string]
  | readonly ["overflow"];

/** The events travel in a result's header, where JSON can make them three times as long. */
const MAX_CHARACTERS = 4_000_000;

/** Collects distinct events, each as JSON. */
export class Trace {
  readonly #events = new Set<string>();
  #size = 0;

  add(event: string): void {
    if (this.#events.has(event)) return;

    if (this.#size <= MAX_CHARACTERS) this.#size += JSON.stringify(event).length + 1;
    this.#events.add(this.#size > MAX_CHARACTERS ? '["overflow"]' : event);
  }

  list(): readonly string[] {
    return [...this.#events];
  }
}
