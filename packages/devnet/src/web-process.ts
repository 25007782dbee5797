/** Serves the web app as a separate process. Argument: a JSON file with its port and configuration. */
import { readFileSync } from "node:fs";
import { untilAborted } from "@quorate/core/internal";
import { createLogger, runService } from "@quorate/service/internal";
import { parseSiteConfig, startWeb } from "@quorate/web/internal";

const { port, config } = JSON.parse(readFileSync(process.argv[2] as string, "utf8")) as {
  readonly port: number;
  readonly config: unknown;
};
process.exitCode = await runService(
  async (signal) => {
    const web = await startWeb({ port, config: parseSiteConfig(config) });
    console.log(`listening ${web.url}`);
    await untilAborted(signal);
    await web.stop();
  },
  { logger: createLogger({ level: "info", stream: process.stdout }), exit: (code) => process.exit(code) },
);
