import { fstatSync } from "node:fs";
import { isQuorateError, RetryableError } from "@quorate/core";
import type { Command } from "commander";
import { abortRpcCalls } from "../chain/rpc-signal.ts";
import { checkNumericOptions, useDecimalPoint } from "../input/numeric-options.ts";
import { createOutput, type Output } from "../output/output.ts";
import { findWalletError } from "../signer/wallet-failure.ts";
import { finishWaits } from "./before-end.ts";
import type { Context, GlobalOptions } from "./context.ts";
import { Interrupted } from "./exit-codes.ts";

const outputs = new WeakMap<Command, (json: boolean) => Output>();

/** Redirects the output of a program's commands. By default they write to the process's streams. */
export function redirectOutput(program: Command, output: (json: boolean) => Output): void {
  outputs.set(program, output);
}

function getOutput(command: Command, json: boolean): Output {
  let root = command;
  while (root.parent !== null) root = root.parent;
  return (outputs.get(root) ?? createProcessOutput)(json);
}

/**
 * The streams whose closing stops a command: stdout, and stderr if it shares the pipe, as with `2>&1`. A server keeps
 * running when its log closes, because a stopped agent would lose its bonds.
 */
function getWatchedStreams(command: Command): readonly NodeJS.WriteStream[] {
  const { stdout, stderr } = process;
  // On Windows, fstat can fail for a console, and pipes have no inode.
  if (["start", "serve", "join"].includes(command.name()) || process.platform === "win32") return [stdout];
  return fstatSync(1).ino === fstatSync(2).ino ? [stdout, stderr] : [stdout];
}

/** Two signals within this time count as one key press: npx and the launcher forward what the terminal already sent. */
const SIGNAL_DEBOUNCE_MS = 500;

/** Wraps a command handler: builds its context, aborts it on Ctrl-C, and leaves errors to `main`. */
export function action<Arguments extends readonly unknown[]>(
  body: (context: Context, ...parameters: Arguments) => Promise<void>,
): (...parameters: unknown[]) => Promise<void> {
  return async (...parameters) => {
    const command = parameters.at(-1) as Command;
    const controller = new AbortController();
    let stoppedAt = 0;
    const stop = (): void => {
      if (!controller.signal.aborted) {
        stoppedAt = performance.now();
        controller.abort(new DOMException("Stopped.", "AbortError"));
      } else if (performance.now() - stoppedAt > SIGNAL_DEBOUNCE_MS) {
        process.exit(130);
      }
    };
    // The pipe's reader is gone, as after `| head -1`.
    const onClosed = (error: NodeJS.ErrnoException): void => {
      if (error.code === "EPIPE" && !controller.signal.aborted) {
        controller.abort(new DOMException("Nobody reads.", "AbortError"));
      }
    };
    process.on("SIGINT", stop);
    process.on("SIGTERM", stop);
    const watched = getWatchedStreams(command);
    for (const stream of watched) stream.on("error", onClosed);
    const options = command.optsWithGlobals<GlobalOptions & { readonly token?: string }>();
    let context: Context | undefined;
    try {
      if (options.json) useDecimalPoint(command);
      checkNumericOptions(command);
      // Imported lazily, so that --help doesn't load chain, key and relay code.
      const { createContext } = await import("./context.ts");
      context = createContext(options, getOutput(command, options.json), controller.signal);
      await (await import("./proxy.ts")).useProxy(process.env, context.output);
      await body(context, ...([...command.processedArgs, command.opts()] as unknown as Arguments));
    } catch (thrown) {
      const error = findWalletError(thrown) ?? thrown;
      if (isQuorateError(error, "TRANSACTION_UNKNOWN")) {
        const message = `${error.message} Run the same command again: it looks for the transaction first, and you only pay once.`;
        throw new RetryableError(error.code, message, { cause: error.cause, details: error.details ?? {} });
      }
      if (controller.signal.aborted && !(error instanceof Interrupted)) {
        throw new Interrupted("Stopped. Run the same command again to continue.");
      }
      if (context === undefined || !isQuorateError(error) || !error.code.includes("BALANCE")) throw error;
      throw await (await import("../chain/token.ts")).formatBalanceError(context, error, options.token, command.name());
    } finally {
      await finishWaits(controller.signal);
      abortRpcCalls(controller.signal);
      if (controller.signal.aborted) ignoreRepeatedSignals();
      process.removeListener("SIGINT", stop);
      process.removeListener("SIGTERM", stop);
      for (const stream of watched) stream.removeListener("error", onClosed);
    }
  };
}

/** The launcher's copy of a signal may arrive after the command has stopped, and would replace its exit code. */
function ignoreRepeatedSignals(): void {
  const ignore = (): void => {};
  for (const signal of ["SIGINT", "SIGTERM"] as const) {
    process.on(signal, ignore);
    setTimeout(() => process.removeListener(signal, ignore), SIGNAL_DEBOUNCE_MS).unref();
  }
}

/** An {@link action} that loads its code on demand, so that the other commands in its group start faster. */
export function lazyAction<Arguments extends readonly unknown[]>(
  load: () => Promise<(context: Context, ...parameters: Arguments) => Promise<unknown>>,
): (...parameters: unknown[]) => Promise<void> {
  return action(async (context, ...parameters: Arguments) => {
    await (await load())(context, ...parameters);
  });
}

export function createProcessOutput(json: boolean): Output {
  return createOutput({ json, stdout: process.stdout, stderr: process.stderr, colors: !process.env.NO_COLOR });
}
