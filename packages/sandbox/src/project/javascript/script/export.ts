import { globals, quorate } from "../engine.ts";
import { type FileTree, type Folder, listFiles } from "../file-tree.ts";
import type { Logs } from "./logs.ts";

const AMBIGUOUS =
  "The script has output of its own and an export, and either could be its result. To keep the output, remove the " +
  "export, or run it with --project. To get the export's value, log with console.error, and write files " +
  "inside the exported function.\n";

/** Writes the value of a program's default export, or of its call if it's a function. */
export async function writeExport(exported: unknown, logs: Logs, tree: FileTree): Promise<void> {
  const isFunction = typeof exported === "function";
  if (exported === undefined || (isFunction && /^class\b/.test(Function.prototype.toString.call(exported)))) return;

  // A program that has written its files has probably called that function already.
  const hasWritten = (): boolean => listFiles("", tree.peek("/project") as Folder).some(([, file]) => file.isWritten);
  if (logs.hasOutput || (isFunction && hasWritten())) stop();

  logs.hold();
  const result: unknown = await (isFunction ? exported(globals.quorate) : exported);
  if (result === undefined) return;
  if (logs.hasLogged) stop();

  logs.divert();
  const isRaw = typeof result === "string" || result instanceof ArrayBuffer || ArrayBuffer.isView(result);
  const json = isRaw ? "" : JSON.stringify(result, toJson);
  if (json === undefined) throw new TypeError("The result of the program has no JSON form.");
  quorate.write(isRaw ? result : `${json}\n`);
}

/** JSON would have `{}` for a map or a set, and refuses a large integer. */
function toJson(_key: string, value: unknown): unknown {
  if (value instanceof Map) return Object.fromEntries(value);
  if (value instanceof Set) return [...value];
  return typeof value === "bigint" ? String(value) : value;
}

function stop(): void {
  process.stderr.write(AMBIGUOUS);
  process.exit(1);
}
