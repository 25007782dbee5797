import { connect } from "quorate/sdk";
import { testWallet } from "quorate/sdk/testing";
import type { Hex } from "viem";
import { privateKeyToAccount } from "viem/accounts";
import { createApp } from "./app.ts";

const { NETWORK = "local", PRIVATE_KEY, MAX_PRICE, PORT = "3000" } = process.env;
if (NETWORK !== "local" && !(PRIVATE_KEY && MAX_PRICE)) {
  throw new Error("Outside the local market, set PRIVATE_KEY and MAX_PRICE.");
}

const wallet = PRIVATE_KEY ? privateKeyToAccount(PRIVATE_KEY as Hex) : testWallet();
const quorate = await connect({ network: NETWORK, wallet });

const app = createApp(quorate, { folder: "certificates", maxPrice: MAX_PRICE ?? "150" });
app.listen(Number(PORT), "127.0.0.1", (error) => {
  if (error) throw error;
  console.log(`The service is at http://localhost:${PORT}`);
});
