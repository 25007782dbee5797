/**
 * A provider's agent in its own process, as an operator runs it. Takes a JSON configuration file, and its private key
 * from the environment. Skips the host check, which dominates startup, because tests start it forty times. Prints
 * `ready` once it follows the chain, and logs JSON lines.
 */
import { readFileSync } from "node:fs";
import { runAgent } from "@quorate/agent";
import type { Hex, Logger } from "@quorate/core/internal";
import { supports } from "@quorate/sandbox/internal";
import { runIsolated } from "@quorate/sandbox/node";
import { keyAccountFrom } from "@quorate/service/internal";

const [file = ""] = process.argv.slice(2);
const stop = new AbortController();
process.once("SIGTERM", () => stop.abort(new Error("SIGTERM")));

const logger = (base: Record<string, unknown>): Logger => {
  const write =
    (level: string) =>
    (event: string, fields: Record<string, unknown> = {}): void => {
      const text = JSON.stringify({ level, event, ...base, ...fields }, (_, value: unknown) => {
        if (typeof value === "bigint") return value.toString();
        return value instanceof Error ? value.stack : value;
      });
      console.error(text);
    };
  return {
    debug: write("debug"),
    info: write("info"),
    warn: write("warn"),
    error: write("error"),
    child: (fields) => logger({ ...base, ...fields }),
  };
};

await runAgent(JSON.parse(readFileSync(file, "utf8")), stop.signal, {
  account: keyAccountFrom(process.env.AGENT_KEY as Hex),
  logger: logger({}),
  sandbox: { supports, run: (pkg, options) => runIsolated(pkg, { isolation: "process", ...options }) },
  onReady: () => console.log("ready"),
});
