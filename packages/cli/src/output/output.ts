import { isUtf8 } from "node:buffer";
import { existsSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { isQuorateError, oneLine, visibleText } from "@quorate/core/internal";
import pc from "picocolors";
import { packageFolder } from "../paths.ts";

/** Where a command writes its progress and its result. */
export type Output = {
  /** True with `--json`: {@link Output.result} prints one JSON line. */
  readonly json: boolean;
  /** True if stdout is a terminal rather than a pipe. */
  readonly isTerminal: boolean;
  /** True if steps go to a terminal, where {@link Output.progress} is one live line. */
  readonly isLive: boolean;
  /** Reports a completed step. */
  step(text: string): void;
  /**
   * Reports what the command is waiting for. A terminal overwrites it with the next line, and a log gets each change.
   */
  progress(text: string): void;
  /** Reports a problem that doesn't stop the command. */
  warn(text: string): void;
  /** Prints `value` as one JSON line with `--json`, and otherwise the lines of `text`. */
  result(value: unknown, text: readonly string[]): void;
  /** Appends an item to an extra array field in the JSON that {@link Output.result} will print. */
  addToResult(member: string, item: unknown): void;
  /** Prints bytes: exactly to a pipe or file, and with control characters escaped in a terminal. */
  raw(bytes: Uint8Array): void;
  /** Prints an error with its code, causes and remedy. */
  failure(error: unknown): void;
};

export type OutputStream = {
  write(chunk: string | Uint8Array): unknown;
  readonly isTTY?: boolean;
  readonly columns?: number;
};

export type OutputOptions = {
  readonly json: boolean;
  /** Gets only the result, so that a script can pipe it. */
  readonly stdout: OutputStream;
  /** Gets progress, warnings and errors. */
  readonly stderr: OutputStream;
  /** False with `NO_COLOR`. Defaults to true. */
  readonly colors?: boolean;
};

/**
 * Creates a command's output: plain lines in a log, a live progress line in a terminal, or one JSON line with `--json`.
 */
export function createOutput(options: OutputOptions): Output {
  const { json, stdout, stderr } = options;
  const interactive = !json && stderr.isTTY === true;
  const colors = pc.createColors(interactive && options.colors !== false);
  let live = false;
  let lastProgress = "";
  let hasResult = false;
  const added: Record<string, unknown[]> = {};
  const clear = (): void => {
    if (live) stderr.write("\r\u001b[2K");
    live = false;
  };
  return {
    json,
    isTerminal: stdout.isTTY === true,
    isLive: interactive,
    step(text) {
      clear();
      stderr.write(`${colors.green("•")} ${visibleText(text)}\n`);
    },
    progress(text) {
      if (interactive) {
        clear();
        stderr.write(colors.dim(fitLine(`… ${text}`, stderr.columns)));
        live = true;
      } else if (text !== lastProgress) {
        stderr.write(`… ${visibleText(text)}\n`);
      }
      lastProgress = text;
    },
    warn(text) {
      clear();
      stderr.write(`${colors.yellow("!")} ${visibleText(text)}\n`);
    },
    result(value, text) {
      clear();
      hasResult = true;
      const whole = Object.keys(added).length === 0 ? value : { ...added, ...(value as object) };
      if (json) stdout.write(`${toJson(whole)}\n`);
      else for (const line of text) stdout.write(`${visibleText(line)}\n`);
    },
    addToResult(member, item) {
      added[member] = [...(added[member] ?? []), item];
    },
    raw(bytes) {
      clear();
      if (stdout.isTTY !== true) stdout.write(bytes);
      else stdout.write(formatForTerminal(bytes));
    },
    failure(error) {
      clear();
      if (json) {
        // A server that reported being ready and fails later has already used its one JSON line.
        (hasResult ? stderr : stdout).write(`${toJson({ error: describeError(error) })}\n`);
        return;
      }
      const { code, message, causes = [], docs } = describeError(error);
      stderr.write(`${colors.red(code)}: ${visibleText(message)}\n`);
      for (const cause of causes) stderr.write(`  because: ${visibleText(cause)}\n`);
      const page = docs === undefined ? undefined : findManualPage(docs);
      if (page !== undefined) stderr.write(`  see: ${page}\n`);
    },
  };
}

/** A live line that wraps can't be erased. */
function fitLine(text: string, columns: number | undefined): string {
  const characters = [...oneLine(text)];
  return !columns || characters.length < columns
    ? characters.join("")
    : `${characters.slice(0, columns - 2).join("")}…`;
}

/** Lines of a table whose cells may be anyone's text. Columns of numbers are aligned to the right. */
export function formatTable(rows: readonly (readonly string[])[]): string[] {
  const cells = rows.map((row) => row.map(oneLine));
  const columns = (cells[0] ?? []).map((_, index) => ({
    width: cells.reduce((width, row) => Math.max(width, Math.min(row[index]?.length ?? 0, MAX_COLUMN_WIDTH)), 0),
    isNumeric: cells.length > 1 && cells.slice(1).every((row) => /^(-?\d[\d.:]*( \S+)?)?$/.test(row[index] ?? "")),
  }));
  return cells.map((row) =>
    columns
      .map(({ width, isNumeric }, index) => (row[index] ?? "")[isNumeric ? "padStart" : "padEnd"](width))
      .join("  ")
      .trimEnd(),
  );
}

/** A longer cell is shown whole, but doesn't widen the other rows. */
const MAX_COLUMN_WIDTH = 48;

/** Binary output up to this size is shown in hex: a hash, or a few ABI words. */
const MAX_HEX_BYTES = 256;

function formatForTerminal(bytes: Uint8Array): string {
  if (isUtf8(bytes) && !bytes.includes(0)) {
    const text = visibleText(new TextDecoder().decode(bytes).replaceAll("\r\n", "\n"));
    return text === "" || text.endsWith("\n") ? text : `${text}\n`;
  }
  const words =
    bytes.length > MAX_HEX_BYTES
      ? []
      : (Buffer.from(bytes)
          .toString("hex")
          .match(/.{1,64}/g) ?? []);
  const lines = words.map((word) => `  0x${word}\n`).join("");
  return (
    `The output is ${bytes.length} bytes that aren't UTF-8 text. ` +
    `To keep them, add --out FILE or redirect the output.\n${lines}`
  );
}

/** Where the pages that servers name in their errors are in the manual. */
const SERVER_PAGES = new Map([
  ["guides/relay.md", "operate/servers.md#run-a-relay"],
  ["guides/domain.md", "operate/data-provider.md"],
]);

/** Finds a manual page in the checkout or the installed package. The name may come from a remote server. */
function findManualPage(page: string): string | undefined {
  const [, name = "", anchor = ""] = /^([a-z/-]+\.md)(#[a-z0-9-]+)?$/.exec(SERVER_PAGES.get(page) ?? page) ?? [];
  if (name === "") return undefined;
  const files = ["docs/", "../../docs/"].map((folder) => fileURLToPath(new URL(folder + name, packageFolder)));
  const file = files.find((path) => existsSync(path));
  return file === undefined ? undefined : file + anchor;
}

/** Serializes to one line of JSON, with amounts as decimal strings, bytes as hex and maps as objects. */
export function toJson(value: unknown): string {
  const text = JSON.stringify(value, (_key, item: unknown) => {
    if (typeof item === "bigint") return item.toString();
    if (item instanceof Uint8Array) return `0x${Buffer.from(item).toString("hex")}`;
    if (item instanceof Map) return Object.fromEntries(item);
    if (item instanceof Set) return [...item];
    return item;
  });
  // JSON escapes only some control characters. Escape the rest the same way.
  return visibleText(text);
}

/** An error in JSON output. */
type ErrorView = {
  readonly code: string;
  readonly message: string;
  readonly causes?: readonly string[];
  readonly docs?: string;
  readonly details?: unknown;
};

function describeError(error: unknown): ErrorView {
  const causes = listCauses(error);
  const because = causes.length === 0 ? {} : { causes };
  if (isQuorateError(error)) {
    return {
      code: error.code,
      message: error.message,
      ...because,
      ...(error.docsPath === undefined ? {} : { docs: error.docsPath }),
      ...(error.details === undefined ? {} : { details: error.details }),
    };
  }
  const message = firstLine(error instanceof Error ? error.message : String(error));
  return {
    code: "UNEXPECTED",
    message: `${message} This is a bug. Please report it, with the command you ran.`,
    ...because,
  };
}

/** An error's causes, nearest first, without repeated messages or a schema's list of issues. */
function listCauses(error: unknown): string[] {
  const causes: string[] = [];
  let cause = error instanceof Error ? error.cause : undefined;
  while (cause instanceof Error && causes.length < 4) {
    if (!("issues" in cause) && !(error as Error).message.includes(cause.message))
      causes.push(isQuorateError(cause) ? `${cause.code}: ${cause.message}` : firstLine(cause.message));
    cause = cause.cause;
  }
  return [...new Set(causes.filter((text) => text !== ""))];
}

function firstLine(text: string): string {
  return text.split("\n", 1)[0] ?? "";
}
