import { untilAborted } from "@quorate/core/internal";
import { createChildren } from "../host/children.ts";
import { runService } from "../host/run-service.ts";

// A service with its own child process. The caller chooses how it ends.
const [manner] = process.argv.slice(2);
const children = createChildren();
const code = await runService(
  async (signal) => {
    const stubborn = "process.on('SIGTERM', () => {}); process.stdout.write('up'); setInterval(() => {}, 1000)";
    const child = children.spawn(process.execPath, ["-e", stubborn], { stdio: ["ignore", "pipe", "ignore"] });
    await new Promise((resolve) => child.stdout?.once("data", resolve));
    process.stdout.write(`${child.pid}\n`);
    if (manner === "throw") throw new Error("broken");
    await untilAborted(signal);
    if (manner === "hang") await new Promise(() => setInterval(() => {}, 1000));
    process.stdout.write("clean\n");
  },
  { deadlineMs: manner === "hang" ? 60_000 : 1000, exit: (forced) => process.exit(forced), children },
);
process.exitCode = code;
