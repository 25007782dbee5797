/** The command line as a process: see `program.ts` for what it does. */
import { FatalError } from "@quorate/core";
import { processOutput } from "./action.ts";
import { ExitCode } from "./exit-codes.ts";
import { type Part, PartMissing } from "./parts.ts";
import { run } from "./program.ts";

// The reader of a pipe may go at any time, as `| head -1` does; that is no defect of ours. A command that runs hears of it too.
let isOutputLost = false;
for (const stream of [process.stdout, process.stderr]) {
  stream.on("error", (error: NodeJS.ErrnoException) => {
    if (error.code === "EPIPE" || isOutputLost) return;
    process.exitCode = ExitCode.Usage;
    if (stream === process.stderr) return;
    isOutputLost = true;
    const message = `Standard output can't be written (${error.code}), so what this command printed is lost.`;
    processOutput(false).failure(new FatalError("FILE_UNUSABLE", message));
  });
}
process.on("uncaughtException", (error) => {
  processOutput(process.argv.includes("--json")).failure(error);
  process.exit(ExitCode.Unexpected);
});

// A launcher that was killed can't pass on that this is to end.
if (process.channel !== undefined) {
  // On Windows, sending the signal would kill this process without calling its listeners.
  process.once("disconnect", () => process.emit("SIGTERM", "SIGTERM") || process.kill(process.pid, "SIGTERM"));
  process.channel.unref();
}

/** What the launcher is to install before it starts this command again. */
export let missing: Part | undefined;
try {
  const code = await run(process.argv.slice(2), processOutput);
  process.exitCode = isOutputLost && code === ExitCode.Ok ? ExitCode.Usage : code;
} catch (error) {
  if (!(error instanceof PartMissing)) throw error;
  missing = error.part;
}
