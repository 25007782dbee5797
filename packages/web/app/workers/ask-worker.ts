import { FatalError, installPolyfills, isQuorateError, QuorateError, RetryableError } from "@quorate/core/internal";

/** What a worker of one task posts when it is done. */
export type WorkerAnswer<Result> =
  | { readonly kind: "started" }
  | { readonly kind: "done"; readonly result: Result }
  | { readonly kind: "failed"; readonly error: WorkerFailure };

/** A serialized error. Its class is lost between threads, but its code is kept. */
export type WorkerFailure = {
  readonly code: string | undefined;
  readonly message: string;
  readonly isRetryable: boolean;
  readonly details?: QuorateError["details"];
};

/** An error as a worker posts it. */
function toFailure(error: unknown): WorkerFailure {
  return {
    code: isQuorateError(error) ? error.code : undefined,
    message: error instanceof Error ? error.message : String(error),
    isRetryable: error instanceof RetryableError,
    ...(error instanceof QuorateError && error.details !== undefined ? { details: error.details } : {}),
  };
}

/**
 * Serves tasks in a worker: takes each message as one, posts the answer.
 *
 * @param task - Computes the result, and may report when loading ends and the work begins.
 */
export function serveTask<Input, Result>(task: (input: Input, onStart: () => void) => Promise<Result>): void {
  installPolyfills();

  const scope = self as unknown as {
    addEventListener(type: "message", listener: (event: MessageEvent<Input>) => void): void;
    postMessage(answer: WorkerAnswer<Result>): void;
  };
  scope.addEventListener("message", ({ data }) => {
    task(data, () => scope.postMessage({ kind: "started" })).then(
      (result) => scope.postMessage({ kind: "done", result }),
      (error: unknown) => scope.postMessage({ kind: "failed", error: toFailure(error) }),
    );
  });
}

/**
 * Runs one task in a worker, and always terminates the worker afterward.
 *
 * @param worker - An idle worker that calls {@link serveTask}.
 * @throws What the task threw, as a QuorateError where it was one; the signal's reason; FatalError `WORKER_FAILED` when the worker
 * could not run.
 */
export async function askWorker<Input, Result>(
  worker: Worker,
  input: Input,
  options: { readonly signal?: AbortSignal; readonly onStart?: () => void; readonly stays?: boolean } = {},
): Promise<Result> {
  const { signal, onStart, stays = false } = options;
  const over = new AbortController();
  const whileAsked = { signal: over.signal };
  let isDone = false;
  try {
    signal?.throwIfAborted();
    const result = await new Promise<Result>((resolve, reject) => {
      signal?.addEventListener("abort", () => reject(signal.reason), whileAsked);
      worker.addEventListener(
        "message",
        ({ data }: MessageEvent<WorkerAnswer<Result>>) => {
          if (data.kind === "started") onStart?.();
          else if (data.kind === "done") resolve(data.result);
          else reject(toError(data.error));
        },
        whileAsked,
      );
      worker.addEventListener(
        "error",
        (event) => {
          reject(
            new FatalError(
              "WORKER_FAILED",
              `This browser could not do the work in the background: ${event.message || "its file was not loaded"}. Load the page again.`,
            ),
          );
        },
        whileAsked,
      );
      worker.postMessage(input);
    });
    isDone = true;
    return result;
  } finally {
    over.abort();
    if (!stays || !isDone) worker.terminate();
  }
}

function toError({ code, message, isRetryable, details }: WorkerFailure): Error {
  if (code === undefined) return new Error(message);
  const options = details === undefined ? {} : { details };
  return isRetryable ? new RetryableError(code, message, options) : new FatalError(code, message, options);
}
