import { existsSync, writeFileSync } from "node:fs";
import { generatePrivateKey, privateKeyToAddress } from "viem/accounts";
import { readSettings } from "./settings.ts";

if (!existsSync(".env")) {
  const lines = [`PRIVATE_KEY=${generatePrivateKey()}`, 'NETWORK="local"', "MAX_PRICE=1", "DAILY_BUDGET=10"];
  writeFileSync(".env", `${lines.join("\n")}\n`, { flag: "wx", mode: 0o600, flush: true });
}

const address = privateKeyToAddress(readSettings().PRIVATE_KEY);
const server = { command: "npm", args: ["start", "--silent", "--prefix", process.cwd()] };

console.log(`The server pays from ${address}. Its key and limits are in .env.

To fund it on the local market:
  npx --no-install quorate --home .quorate/devnet/requester devnet fund ${address}

Add this to your MCP client's configuration:
  ${JSON.stringify({ mcpServers: { quorate: server } })}`);
