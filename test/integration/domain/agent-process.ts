/**
 * A data provider's agent in its own process, as an operator runs it. Takes a JSON configuration file, an optional step
 * at which to crash, and its key from the environment. Prints `ready <url> <health url>` once it serves requests, and
 * logs JSON lines.
 */
import { readFileSync } from "node:fs";
import type { Hex } from "@quorate/core/internal";
import { runDomain } from "@quorate/domain";
import { createLogger, keyAccountFrom } from "@quorate/service/internal";

const [file = "", deadly = ""] = process.argv.slice(2);
const stop = new AbortController();
process.once("SIGTERM", () => stop.abort(new Error("SIGTERM")));

await runDomain(JSON.parse(readFileSync(file, "utf8")), stop.signal, {
  account: keyAccountFrom(process.env.AGENT_KEY as Hex),
  logger: createLogger({ level: "info" }),
  onReady: ({ url, healthUrl }) => console.log(`ready ${url} ${healthUrl}`),
  onStep: (step) => {
    if (step === deadly) process.kill(process.pid, "SIGKILL");
  },
});
