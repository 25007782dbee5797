// The chain for fault injection: anvil, because it supports reorgs. Like the local market's own chain, it takes a port
// and a block time in milliseconds, and prints `listening <url>` first.
import { spawn } from "node:child_process";
import { fileURLToPath } from "node:url";

const [port = "8545", intervalMs = "1000", ...others] = process.argv.slice(2);
// The binary itself, because killing npm's wrapper would leave anvil running.
const machine = process.arch === "x64" ? "amd64" : process.arch;
const binary = fileURLToPath(
  new URL(`../../node_modules/@foundry-rs/anvil-${process.platform}-${machine}/bin/anvil`, import.meta.url),
);
const node = spawn(
  binary,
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
