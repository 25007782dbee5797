import { isQuorateError, untilAborted } from "@quorate/core/internal";

/** The event that a process sends when a command fails. */
export type FailedEvent = { readonly type: "failed"; readonly code: string; readonly message: string };

export function toFailedEvent(error: unknown): FailedEvent {
  return {
    type: "failed",
    code: isQuorateError(error) ? error.code : "UNEXPECTED",
    message: error instanceof Error ? error.message : String(error),
  };
}

/**
 * Serves this process's IPC channel: sends `ready`, then answers each command in order with one event until the signal
 * aborts. Messages are structured clones, so they can contain bigints.
 */
export async function serveCommands<Command, Event extends { readonly type: string }>(
  owner: NodeJS.Process,
  ready: Event,
  run: (command: Command) => Promise<Event>,
  signal: AbortSignal,
): Promise<void> {
  let last: Promise<void> = Promise.resolve();
  owner.channel?.ref();
  owner.on("message", (command: Command) => {
    last = last
      .then(() => run(command))
      .catch((error: unknown) => {
        console.error(error);
        return toFailedEvent(error);
      })
      .then((event) => void owner.send?.(event));
  });
  owner.send?.(ready);
  await untilAborted(signal);
  await last;
  owner.channel?.unref();
}

/** Serializes a process's settings, with bigints as `{"$bigint": "…"}`. */
export function serializeSettings(settings: object): string {
  const text = JSON.stringify(
    settings,
    (_key, value) => (typeof value === "bigint" ? { $bigint: value.toString() } : value),
    2,
  );
  return `${text}\n`;
}

/** Parses what {@link serializeSettings} produced. */
export function parseSettings<T>(text: string): T {
  return JSON.parse(text, (_key, value) =>
    typeof value === "object" && value !== null && typeof value.$bigint === "string" ? BigInt(value.$bigint) : value,
  ) as T;
}
