import { formatTable } from "../../internal/quickjs/compat/table.ts";
import { define, requireEngine } from "./engine.ts";

/** The engine's `console.log` is only the result of a script that has no other. Here it's standard output. */
export function installConsole(): void {
  const getUtil = (): typeof import("node:util") => requireEngine("util");
  const counts = new Map<string, number>();
  let indent = "";

  const writeTo =
    (name: "stdout" | "stderr") =>
    (...values: readonly unknown[]): void => {
      const text = isPlain(values) ? values.join(" ") : getUtil().format(...values);
      process[name].write(`${indent === "" ? text : indent + text.replaceAll("\n", `\n${indent}`)}\n`);
    };
  const [log, error] = [writeTo("stdout"), writeTo("stderr")];

  function group(...values: readonly unknown[]): void {
    if (values.length > 0) log(...values);
    indent += "  ";
  }

  function count(label: unknown = "default"): void {
    counts.set(String(label), (counts.get(String(label)) ?? 0) + 1);
    log(`${String(label)}: ${counts.get(String(label))}`);
  }

  define(globalThis, "console", {
    ...console,
    ...{ log, info: log, debug: log, error, warn: error, group, groupCollapsed: group, count },
    dir: (value: unknown, options?: object) => log(getUtil().inspect(value, { customInspect: false, ...options })),
    table: (rows: unknown, columns?: readonly string[]) =>
      log(typeof rows === "object" && rows !== null ? formatTable(getUtil(), rows, columns) : rows),
    groupEnd() {
      indent = indent.slice(2);
    },
    countReset(label: unknown = "default") {
      counts.delete(String(label));
    },
    clear() {},
    _stdout: process.stdout,
    _stderr: process.stderr,
  });
}

/** Whether joining the values formats them as Node does, which saves compiling its formatter. */
function isPlain(values: readonly unknown[]): boolean {
  if (values.length > 1 && typeof values[0] === "string" && values[0].includes("%")) return false;
  return values.every((value) => typeof value === "string" || (typeof value === "number" && !Object.is(value, -0)));
}
