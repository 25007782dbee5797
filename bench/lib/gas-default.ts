// The gas of `runJob` without options, on a local market with real agents.
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { runJob } from "@quorate/sdk/jobs";
import { connect } from "@quorate/sdk/node";
import { loadKeystore } from "@quorate/service/internal";
import { createSigningClient } from "../../packages/devnet/src/keys.ts";
import { observeJobs } from "../../packages/devnet/src/observer.ts";
import { dollars } from "../../packages/devnet/src/organizations.ts";
import { withHonestMarket } from "./honest-market.ts";
import { computeExpected, sumPackage } from "./job.ts";

/** All transactions of a job in steady state, and the gas of the market's first job. */
export type DefaultGas = { readonly gas: number; readonly transactions: number; readonly firstJobGas: number };

/** Runs jobs until one is in steady state: its providers and the account that settles it have all been paid before. */
export async function measureDefaultJob(): Promise<DefaultGas> {
  return withHonestMarket(async ({ market }) => {
    const { client, deployment, rpc } = market;
    const { home } = market.requester;
    const passphrase = readFileSync(join(home, "passphrase"), "utf8").trim();
    const account = await loadKeystore(join(home, "keys", "requester.json"), passphrase);
    const { wallet } = createSigningClient({ rpc, client, ...deployment, account });
    const connection = await connect({ network: "local", home, wallet });
    const paid = new Set<string>();
    let firstJobGas: number | undefined;
    for (let count = 1; ; count += 1) {
      const { jobId, text } = await runJob(connection.client, {
        package: { ...sumPackage, manifest: { ...sumPackage.manifest, args: [String(count)] } },
        options: { token: deployment.token, priceCeiling: dollars(150) },
      });
      const jobs = await observeJobs(client, deployment.market, deployment.fromBlock);
      const job = jobs.find(({ facts }) => facts.jobId === jobId);
      if (job?.facts.settled === undefined || text.trim() !== computeExpected(count))
        throw new Error(`Job ${jobId} didn't end with the right result.`);
      const gas = job.transactions.reduce((sum, { gasUsed }) => sum + Number(gasUsed), 0);
      firstJobGas ??= gas;
      const payees = [job.facts.settled.carrier, ...job.facts.terms.places.map(({ provider }) => provider)];
      if (payees.every((payee) => paid.has(payee))) return { gas, transactions: job.transactions.length, firstJobGas };
      for (const payee of payees) paid.add(payee);
    }
  });
}
