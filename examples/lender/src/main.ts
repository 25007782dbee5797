import { postgresStore } from "quorate/postgres";
import { connect, fileRunStore } from "quorate/sdk/node";
import { testWallet } from "quorate/sdk/testing";
import type { Hex } from "viem";
import { privateKeyToAccount } from "viem/accounts";
import { createApp } from "./app.ts";
import { saveDecision } from "./decisions.ts";

const { NETWORK = "local", PRIVATE_KEY, PROVIDER_URL, PUBLIC_RPC, TEST_KEYS, PORT = "3000" } = process.env;
const { DATABASE_URL, HOST = "127.0.0.1", ORIGIN = `http://localhost:${PORT}` } = process.env;
if (NETWORK !== "local" && !(PRIVATE_KEY && PROVIDER_URL && PUBLIC_RPC)) {
  throw new Error("Outside the local market, set PRIVATE_KEY, PROVIDER_URL and PUBLIC_RPC.");
}

const wallet = PRIVATE_KEY ? privateKeyToAccount(PRIVATE_KEY as Hex) : testWallet();
const store = DATABASE_URL ? postgresStore(DATABASE_URL) : undefined;
const quorate = await connect({ network: NETWORK, rpc: process.env.RPC_URL?.split(","), wallet, store });
const rpc = PUBLIC_RPC?.split(",") ?? quorate.network.rpc;
const testKeys = TEST_KEYS === "1";

const decisions = store ?? fileRunStore({ directory: "decisions" });
const app = createApp(quorate, { origin: ORIGIN, store: decisions, providerUrl: PROVIDER_URL, rpc, testKeys });
app.listen(Number(PORT), HOST, (error) => {
  if (error) throw error;
  console.log(`The lender's site is at ${ORIGIN}`);
});

// An applicant may agree and never come back. This runs for as long as the site does.
await quorate.finishChecks({ onResult: (result) => saveDecision(decisions, result, testKeys) });
