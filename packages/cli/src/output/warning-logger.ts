import { isQuorateError, type LogFields, type Logger, silentLogger } from "@quorate/core/internal";
import { redact } from "@quorate/service/internal";
import type { Output } from "./output.ts";

/** Messages for events whose error isn't worded for users. */
const sentences: Readonly<Record<string, string>> = {
  "follower.poll-failed": "Too few RPC endpoints answer. Trying again. To see which: quorate network check",
  "watch.relays-failed": "No relay answers. Trying again.",
  "result.relays-failed": "No relay answers. Trying again.",
  relay_failed: "The relay {relay} doesn't answer. Trying again.",
  relay_write_failed:
    "The relay {relay} didn't take a message. One that works is enough. To see which do: quorate network check",
};

/** Events that another event already covers. */
const silent: ReadonlySet<string> = new Set(["source.unavailable", "result.by-one-node"]);

/** A logger that prints each warning as a sentence, and never twice in a row. */
export function createWarningLogger(output: Pick<Output, "warn">, signal?: AbortSignal): Logger {
  let last = "";
  const tell = (event: string, fields: LogFields): void => {
    const { error, message, code, relay } = fields;
    const logged = typeof message === "string" ? message : undefined;
    const own = isQuorateError(error) ? error.message : logged;
    const sentence = sentences[event]?.replace("{relay}", () => String(relay));
    const text = sentence ?? own ?? [event, code].filter((word) => word !== undefined).join(" ");
    if (text === last || silent.has(event)) return;
    // Ctrl-C also ends the calls that fetch a job's evidence, which isn't the RPC endpoint's fault.
    if (event === "evidence.not-saved" && signal?.aborted) return;

    last = text;
    output.warn(String(redact(text)));
  };
  const loggerWith = (known: LogFields): Logger => {
    const warn = (event: string, fields?: LogFields): void => tell(event, { ...known, ...fields });
    return { ...silentLogger, warn, error: warn, child: (more) => loggerWith({ ...known, ...more }) };
  };
  return loggerWith({});
}

/** The logger for `--json`. Most commands log nothing, so it's loaded with the first warning. */
export function createLazyLogger(
  load = async (): Promise<Logger> => (await import("./json-logger.ts")).jsonLogger,
): Logger {
  const write =
    (level: "warn" | "error") =>
    (...event: Parameters<Logger["warn"]>): void =>
      void load().then((logger) => logger[level](...event));
  return {
    ...silentLogger,
    warn: write("warn"),
    error: write("error"),
    child: (fields) => createLazyLogger(async () => (await load()).child(fields)),
  };
}
