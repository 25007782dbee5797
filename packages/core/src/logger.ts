/** The structured fields of a log event. */
export type LogFields = Record<string, unknown>;

/** A structured logger. Implementations redact secrets. */
export type Logger = {
  /** Detail for a developer. */
  debug(event: string, fields?: LogFields): void;
  /** Something expected happened. */
  info(event: string, fields?: LogFields): void;
  /** Something unexpected was handled. */
  warn(event: string, fields?: LogFields): void;
  /** Something failed and needs attention. */
  error(event: string, fields?: LogFields): void;
  /** A logger that adds these fields to every event. */
  child(fields: LogFields): Logger;
};

/** A logger that discards everything. */
export const silentLogger: Logger = {
  debug: () => {},
  info: () => {},
  warn: () => {},
  error: () => {},
  child: () => silentLogger,
};
