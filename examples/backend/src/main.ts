import { postgresStore } from "quorate/postgres";
import { connect, fileRunStore } from "quorate/sdk/node";
import { testWallet } from "quorate/sdk/testing";
import { getAddress, type Hex } from "viem";
import { privateKeyToAccount } from "viem/accounts";
import { createApp, publishCertificate } from "./app.ts";

const { NETWORK = "local", PRIVATE_KEY, MAX_PRICE, DATABASE_URL, HOST = "127.0.0.1", PORT = "3000" } = process.env;
if (NETWORK !== "local" && !(PRIVATE_KEY && MAX_PRICE)) {
  throw new Error("Outside the local market, set PRIVATE_KEY and MAX_PRICE.");
}

// Providers read your data. Without a list, you'd trust whoever the market's founders vote in later.
const trust = process.env.TRUST ? process.env.TRUST.split(",").map((address) => getAddress(address.trim())) : undefined;
if (NETWORK !== "local" && trust === undefined) console.warn("Set TRUST to the providers that may read your data.");

const wallet = PRIVATE_KEY ? privateKeyToAccount(PRIVATE_KEY as Hex) : testWallet();
const store = DATABASE_URL ? postgresStore(DATABASE_URL) : undefined;
const quorate = await connect({ network: NETWORK, rpc: process.env.RPC_URL?.split(","), wallet, trust, store });

// Certificates from before the database keep their URLs.
const files = fileRunStore({ directory: "certificates" });
for (const jobId of store ? await files.keys("0x") : []) await store?.put(jobId, (await files.get(jobId)) as string);

const certificates = store ?? files;
const app = createApp(quorate, { certificates, maxPrice: MAX_PRICE ?? "1" });
app.listen(Number(PORT), HOST, (error) => {
  if (error) throw error;
  console.log(`The service is at http://localhost:${PORT}`);
});

// It pays for the jobs that any replica has started, also before a restart. If this callback fails, it's called again.
await quorate.finishRuns({
  async onResult(run) {
    if (run.status === "finished") await publishCertificate(quorate, certificates, run.jobId);
    else console.error(run.id, run.error);
  },
});
