/**
 * A requester in its own process, for the test that kills it. Prepares a job for opening, reports that, and opens it
 * when told. Arguments: RPC URL, market, token, key store folder.
 */
import { once } from "node:events";
import type { Address } from "@quorate/core/internal";
import { fileKeyStore } from "@quorate/sdk/node";
import { memoryRelays } from "../../../packages/sdk/src/testing/memory-relays.ts";
import { collect, connectChain, jobOptions, requesterOf, smallPackage } from "./fixture.ts";
import { scriptedProviders } from "./scripted-provider.ts";

const key = async (): Promise<Uint8Array> => new Uint8Array(32);

const [rpcUrl, market, token, directory] = process.argv.slice(2) as [string, Address, Address, string];
const chain = connectChain(rpcUrl, market, token);
const relays = memoryRelays(chain.domain);
const providers = await scriptedProviders(chain, relays, [2, 3, 4]);
const requester = requesterOf(
  chain,
  relays,
  providers.map(({ address }) => address),
  { keyStore: fileKeyStore({ directory, key }) },
);
const job = await requester.requestJob({ prepared: smallPackage(), wishes: jobOptions(chain) });
for (const provider of providers) await provider.offer(job);
const selection = await requester.selectOffers(job.jobId, await collect(requester, job.jobId, providers.length));
console.log(`ready ${job.jobId}`);
await once(process.stdin, "data");
await requester.openJob(job.jobId, selection);
console.log("opened");
