/**
 * Runs the local chain as a separate process: Hardhat's simulated network, with JSON-RPC on loopback and interval
 * mining. Arguments: the port, and the block time in milliseconds. Prints `listening <url>` once it accepts requests.
 */
import { AsyncLocalStorage } from "node:async_hooks";
import { subscribe } from "node:diagnostics_channel";
import type { IncomingMessage } from "node:http";
import { fileURLToPath } from "node:url";
import { createHardhatRuntimeEnvironment } from "hardhat/hre";

const [port = "8545", intervalMs = "1000"] = process.argv.slice(2);

const config: Parameters<typeof createHardhatRuntimeEnvironment>[0] = {
  // Nothing is compiled here, and leftover artifacts, even broken ones, must not keep the chain from starting.
  paths: { artifacts: fileURLToPath(new URL("no-artifacts", import.meta.url)) },
  networks: {
    devnet: {
      type: "edr-simulated",
      chainId: 31337,
      accounts: { mnemonic: "test test test test test test test test test test test junk", count: 2 },
      mining: { auto: false, interval: Number(intervalMs) },
      // Setup mines many blocks a second, which would otherwise put the chain's clock ahead.
      allowBlocksWithSameTimestamp: true,
      // As on a real chain. By default, Hardhat refuses to estimate a settlement whose callback runs out of gas.
      gasEstimationMode: "topLevelSuccess",
    },
  },
};
// Hardhat looks for a project, but users start this in any folder.
const hre = await createHardhatRuntimeEnvironment(config, {}, import.meta.dirname);

// Any web page can reach this port, and browsers send its origin. No page may set the clock, balances or blocks.
const asker = new AsyncLocalStorage<"page" | "program">();
subscribe("http.server.request.start", (message) => {
  const { headers } = (message as { readonly request: IncomingMessage }).request;
  asker.enterWith(headers.origin === undefined ? "program" : "page");
});
hre.hooks.registerHandlers("network", {
  async onRequest(context, connection, request, next) {
    const { id, method } = request;
    if (asker.getStore() === "program" || /^(eth|net|web3)_/.test(method)) return next(context, connection, request);
    return { jsonrpc: "2.0", id, error: { code: -32_004, message: `A page in a browser may not call ${method}.` } };
  },
});

const server = await hre.network.createServer("devnet", "127.0.0.1", Number(port));
const { address, port: bound } = await server.listen();
console.log(`listening http://${address}:${bound}`);
for (const signal of ["SIGINT", "SIGTERM"] as const) {
  process.once(signal, () => {
    server.close().finally(() => process.exit(0));
  });
}
