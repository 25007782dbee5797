import { type LogFields, type Logger, visibleText } from "@quorate/core/internal";
import { pino, stdTimeFunctions } from "pino";
import { createRateLimiter } from "../http/limiters.ts";
import { redact } from "./redact.ts";

/** An event's severity. */
export type LogLevel = "debug" | "info" | "warn" | "error" | "silent";

/** Settings of {@link createLogger}. */
export type LoggerOptions = {
  /** The minimum level to log. `info` by default. */
  readonly level?: LogLevel;
  /** JSON lines or human-readable lines. `json` by default. */
  readonly format?: "json" | "pretty";
  /** The destination. Stderr by default, which keeps stdout free for results. */
  readonly stream?: { write(line: string): unknown };
  /** Fields added to every event. */
  readonly fields?: LogFields;
};

/** Creates a logger that redacts private keys, passphrases, salts and API keys in URLs from every field. */
export function createLogger(options: LoggerOptions = {}): Logger {
  const stream = options.stream ?? process.stderr;
  const format = options.format === "pretty" ? pretty : String;
  const root = pino(
    {
      level: options.level ?? "info",
      base: null,
      messageKey: "event",
      timestamp: stdTimeFunctions.isoTime,
      formatters: { level: (label) => ({ level: label }) },
    },
    // JSON only escapes some control characters, and logged strings may be untrusted.
    { write: (line: string) => void stream.write(visibleText(format(line))) },
  );
  return wrap(root, options.fields === undefined ? {} : (redact(options.fields) as LogFields));
}

/**
 * Wraps a logger for events that untrusted callers trigger. Each info event is logged at most `max` times per minute,
 * and the next line says how many were dropped.
 *
 * @param nowMs A monotonic clock.
 */
export function throttleInfoLogs(logger: Logger, max: number, nowMs?: () => number): Logger {
  const lines = createRateLimiter(max, nowMs);
  const leftOut = new Map<string, number>();
  return {
    ...logger,
    info(event, fields) {
      const missing = leftOut.get(event) ?? 0;
      if (!lines.spend(event)) return void leftOut.set(event, missing + 1);
      leftOut.delete(event);
      logger.info(event, missing === 0 ? fields : { ...fields, leftOut: missing });
    },
  };
}

type Sink = {
  isLevelEnabled(level: string): boolean;
} & Record<"debug" | "info" | "warn" | "error", (fields: LogFields, event: string) => void>;

function wrap(root: Sink, base: LogFields): Logger {
  const write =
    (level: "debug" | "info" | "warn" | "error") =>
    (event: string, fields?: LogFields): void => {
      if (!root.isLevelEnabled(level)) return;
      root[level]({ ...base, ...(fields === undefined ? {} : (redact(fields) as LogFields)) }, event);
    };
  return {
    debug: write("debug"),
    info: write("info"),
    warn: write("warn"),
    error: write("error"),
    child: (fields) => wrap(root, { ...base, ...(redact(fields) as LogFields) }),
  };
}

/** `12:34:56 WARN  source.lied source=a code=SOURCE_LIED` */
function pretty(line: string): string {
  const { time, level, event, ...fields } = JSON.parse(line) as { time: string; level: string; event: string };
  const rest = Object.entries(fields).map(
    ([name, value]) => `${name}=${typeof value === "string" && !/[\s"]/.test(value) ? value : JSON.stringify(value)}`,
  );
  return `${[time.slice(11, 19), level.toUpperCase().padEnd(5), event, ...rest].join(" ")}\n`;
}
