import { untilAborted } from "@quorate/core/internal";
import { runService } from "../host/run-service.ts";

// A service whose caller chooses how it ends.
const [manner] = process.argv.slice(2);
const code = await runService(
  async (signal) => {
    const alive = setInterval(() => {}, 1000);
    signal.addEventListener("abort", () => clearInterval(alive));
    process.stdout.write("up\n");
    if (manner === "throw") throw new Error("broken");
    await untilAborted(signal);
    if (manner === "hang") await new Promise(() => setInterval(() => {}, 1000));
    process.stdout.write("clean\n");
  },
  { deadlineMs: manner === "hang" ? 60_000 : 1000, exit: (forced) => process.exit(forced) },
);
process.exitCode = code;
