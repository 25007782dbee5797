import { serveStdio } from "@modelcontextprotocol/server/stdio";
import { connect } from "quorate/sdk";
import { getAddress } from "viem";
import { privateKeyToAccount } from "viem/accounts";
import { createServer } from "./server.ts";
import { readSettings } from "./settings.ts";

const { PRIVATE_KEY, NETWORK, MAX_PRICE, DAILY_BUDGET, RPC_URL, TRUST } = readSettings();

// Providers read your data. Without a list, you'd trust whoever the market's founders vote in later.
if (NETWORK !== "local" && TRUST === undefined) console.warn("Set TRUST to the providers that may read your data.");

const quorate = await connect({
  network: NETWORK,
  rpc: RPC_URL?.split(","),
  wallet: privateKeyToAccount(PRIVATE_KEY),
  trust: TRUST?.split(",").map((address) => getAddress(address.trim())),
  dailyJobBudget: DAILY_BUDGET,
  // One folder for every client that starts this server, whatever its environment, so they share the budget.
  directory: ".quorate/mcp",
});

serveStdio(() => createServer(quorate, { maxPrice: MAX_PRICE }));
