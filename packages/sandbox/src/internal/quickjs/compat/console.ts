import { LOG_STREAM } from "../compat-operations.ts";
import { define } from "../platform/bridge.ts";
import type { Context, Inspector } from "./context.ts";

/** Replaces the methods of `console` that write to standard output in Node. They can be the result, so they format as Node does. */
export function installConsole({ load, send }: Context): void {
  const getInspector = () => load<Inspector>("inspect");
  const counts = new Map<string, number>();
  let indent = "";

  function log(...values: readonly unknown[]): void {
    const text = isSimple(values) ? values.map(String).join(" ") : getInspector().format(...values);
    send(LOG_STREAM, `${indent === "" ? text : indent + text.replaceAll("\n", `\n${indent}`)}\n`);
  }

  function group(...values: readonly unknown[]): void {
    if (values.length > 0) log(...values);
    indent += "  ";
  }

  define(globalThis, "console", {
    ...console,
    log,
    info: log,
    debug: log,
    dir: (value: unknown, options?: object) => log(getInspector().inspect(value, { customInspect: false, ...options })),
    table: (rows: unknown, columns?: readonly string[]) =>
      log(
        typeof rows === "object" && rows !== null
          ? load<typeof import("./table.ts")>("table").formatTable(getInspector(), rows, columns)
          : rows,
      ),
    group,
    groupCollapsed: group,
    groupEnd() {
      indent = indent.slice(2);
    },
    count(label: unknown = "default") {
      const count = (counts.get(String(label)) ?? 0) + 1;
      counts.set(String(label), count);
      log(`${String(label)}: ${count}`);
    },
    countReset(label: unknown = "default") {
      counts.delete(String(label));
    },
  });
}

/** Whether `String` formats these values as Node does, which saves compiling its formatter. */
function isSimple(values: readonly unknown[]): boolean {
  const [first] = values;
  if (values.length > 1 && typeof first === "string" && first.includes("%")) return false;

  return values.every((value) => {
    if (typeof value === "number") return !Object.is(value, -0);
    return typeof value === "string" || typeof value === "boolean" || value === undefined || value === null;
  });
}
