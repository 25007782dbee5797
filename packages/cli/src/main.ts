/** The CLI's process entry point. The commands are in `program.ts`. */
import { FatalError } from "@quorate/core";
import { createProcessOutput } from "./framework/action.ts";
import { ExitCode } from "./framework/exit-codes.ts";
import { type Part, PartMissing } from "./parts.ts";
import { run } from "./program.ts";

// A pipe's reader may exit at any time, as `| head -1` does. That isn't a bug, and the running command handles it.
let isOutputLost = false;
for (const stream of [process.stdout, process.stderr]) {
  stream.on("error", (error: NodeJS.ErrnoException) => {
    if (error.code === "EPIPE" || isOutputLost) return;
    process.exitCode = ExitCode.Usage;
    if (stream === process.stderr) return;
    isOutputLost = true;
    const message = `Standard output can't be written (${error.code}), so what this command printed is lost.`;
    createProcessOutput(false).failure(new FatalError("FILE_UNUSABLE", message));
  });
}
process.on("uncaughtException", (error) => {
  createProcessOutput(process.argv.includes("--json")).failure(error);
  process.exit(ExitCode.Unexpected);
});

// A killed launcher can't forward a signal, so treat its disconnect as one.
if (process.channel !== undefined) {
  // On Windows, sending the signal would kill this process without calling its listeners.
  process.once("disconnect", () => process.emit("SIGTERM", "SIGTERM") || process.kill(process.pid, "SIGTERM"));
  process.channel.unref();
}

/** What the launcher must install before it restarts this command. */
export let missing: Part | undefined;
try {
  const code = await run(process.argv.slice(2), createProcessOutput);
  process.exitCode = isOutputLost && code === ExitCode.Ok ? ExitCode.Usage : code;
  // A stopped command still ignores a repeated signal, but Node's usual teardown would remove that handler.
  if (process.listenerCount("SIGINT") > 0) process.once("beforeExit", () => process.exit());
} catch (error) {
  if (!(error instanceof PartMissing)) throw error;
  missing = error.part;
}
