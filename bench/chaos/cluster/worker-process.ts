// A worker whose programs mostly wait, so that eight fit on a small machine. Arguments: database, folder, milliseconds
// per run.
import { runTasks } from "@quorate/agent/internal";
import { runWorker } from "@quorate/cluster/internal";
import { pause } from "@quorate/core/internal";
import { supports } from "@quorate/sandbox/internal";
import { createLogger } from "@quorate/service/internal";
import { bundledSandbox } from "../../../scripts/lib/programs.ts";

const [url = "", cacheDir = "", runMs] = process.argv.slice(2);
const { runIsolated } = await bundledSandbox();
const { signal } = new AbortController();
const logger = createLogger({ level: "info", stream: process.stdout });
const isolation = "process";
const tasks = await runTasks(
  {
    cacheDir,
    isolation,
    memoryBytes: 2 ** 28,
    logger,
    onBroken: () => process.exit(1),
    sandbox: {
      supports,
      // The sandbox gives programs no way to sleep.
      run: async (pkg, options) =>
        (await Promise.all([runIsolated(pkg, { isolation, ...options }), pause(Number(runMs), options.signal)]))[0],
    },
  },
  signal,
);
await runWorker({ url, tasks, slots: 1, logger, onReady: () => console.log("ready") }, signal);
