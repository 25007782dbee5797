/**
 * Runs a provider's agent as a separate process. Arguments: its config file, the number of runs to corrupt (0 for an
 * honest provider), and `tried` if the market has already checked that the sandbox works on this machine.
 */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { runAgent } from "@quorate/agent";
import { supports } from "@quorate/sandbox/internal";
import { runIsolated } from "@quorate/sandbox/node";
import { createLogger, runService } from "@quorate/service/internal";
import { corruptSandbox } from "./corrupt-sandbox.ts";
import type { LocalAgentConfig } from "./market.ts";

const [file = "", corruptRuns = "0", trial] = process.argv.slice(2);
const config = JSON.parse(readFileSync(file, "utf8")) as LocalAgentConfig;
const logger = createLogger({ level: "info", stream: process.stdout });
const corrupted = Number(corruptRuns);

process.exitCode = await runService(
  (signal) =>
    runAgent(config, signal, {
      logger,
      isHostTried: trial === "tried",
      onReady: (_agent, { healthUrl }) => console.log(`ready ${healthUrl ?? ""}`),
      ...(corrupted === 0
        ? {}
        : {
            sandbox: corruptSandbox(
              { supports, run: (pkg, options) => runIsolated(pkg, { isolation: config.isolation, ...options }) },
              corrupted,
              join(config.dataDir, "spoilt-runs"),
            ),
          }),
    }),
  { logger, exit: (code) => process.exit(code) },
);
