// The chain for fault injection: anvil, because it supports reorgs. Like the local market's own chain, it takes a port
// and a block time in milliseconds, and prints `listening <url>` first.
import { spawn } from "node:child_process";
import { ANVIL } from "../../test/support/simulator.ts";

const [port = "8545", intervalMs = "1000", ...others] = process.argv.slice(2);
const node = spawn(
  ANVIL,
  [
    "--host",
    "127.0.0.1",
    "--port",
    port,
    "--block-time",
    String(Number(intervalMs) / 1_000),
    "--order",
    "fifo",
    ...others,
  ],
  { stdio: ["ignore", "pipe", "inherit"] },
);
node.stdout.setEncoding("utf8").on("data", (text: string) => {
  const address = /Listening on (\S+)/.exec(text)?.[1];
  if (address !== undefined) console.log(`listening http://${address}`);
});
node.once("exit", (code) => process.exit(code ?? 1));
for (const signal of ["SIGINT", "SIGTERM"] as const) process.once(signal, () => node.kill("SIGKILL"));
