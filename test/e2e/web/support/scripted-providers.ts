// The local market's five providers without their agents. They offer at once, and run each job once for all its seats.
import assert from "node:assert/strict";
import { jobMarketAbi } from "@quorate/abi";
import { policySchema } from "@quorate/agent";
import { getChainTimeouts } from "@quorate/chain";
import {
  type Address,
  cidOfPackage,
  encodeFailure,
  type Hex,
  jobIdOf,
  Outcome,
  openingOf,
  openPackage,
  type Package,
  pauseUnlessAborted,
  type Request,
  readPackageRoot,
  termsOf,
  utf8,
} from "@quorate/core";
import { engines, runPackage } from "@quorate/sandbox";
import { revealJob } from "@quorate/sdk";
import { REQUESTS_TOPIC, type RelayClient, signPresence, signProfile, signTerms } from "@quorate/wire";
import type { GetContractEventsReturnType } from "viem";
import { getProfilePrices, getPublicTerms } from "../../../../packages/agent/src/internal/runtime/presence.ts";
import { DEPOSIT, dollars, type Organization } from "../../../../packages/devnet/src/organizations.ts";
import type { Chain } from "../../../integration/sdk/fixture.ts";
import { placed, type ScriptedProvider, scriptedProvider } from "../../../integration/sdk/scripted-provider.ts";

export type Provider = ScriptedProvider & {
  readonly name: string;
  readonly price: bigint;
  /** Publishes its profile, heartbeat and terms, which last for half an hour. */
  publishPresence(): Promise<void>;
};

/** What the providers work with. */
export type ProviderContext = {
  readonly chain: Chain;
  readonly relays: RelayClient;
  readonly providers: readonly Provider[];
  /** These agree on one wrong result. */
  readonly liars: readonly Address[];
  isMining(): boolean;
};

type OpenedJob = GetContractEventsReturnType<typeof jobMarketAbi, "JobOpened", true>[number]["args"];

const PRESENCE_LIFETIME_S = 1_800;
const POLL_INTERVAL_MS = 500;
const MAX_BOND = dollars(200);
/** The index of the account that settles jobs. */
const SETTLER = 9;

/** Sets up an organization on the chain's account of this index. */
export async function createProvider(
  { chain, relays }: Pick<ProviderContext, "chain" | "relays">,
  { name, price }: Organization,
  index: number,
): Promise<Provider> {
  const { domain, token } = chain;
  const provider = await scriptedProvider(chain, relays, index, {
    deposit: dollars(DEPOSIT),
    maxBondPerSeat: MAX_BOND,
  });
  const { address, agent } = provider;

  const policy = policySchema.parse({
    version: 1,
    tokens: { [token]: { prices: { base: `${dollars(price)}` }, bond: { least: "0", most: `${MAX_BOND}` } } },
    requesters: { mode: "any" },
  });
  const terms = getPublicTerms(policy, engines);
  const body = { name, agents: [agent.address], engines, endpoints: [], prices: getProfilePrices(policy) };

  return {
    ...provider,
    name,
    price: dollars(price),
    async publishPresence() {
      const createdAt = Math.floor(Date.now() / 1_000);
      const period = { createdAt, expiry: createdAt + PRESENCE_LIFETIME_S };
      await relays.putProfile(await signProfile({ ...period, body }, chain.account(index), domain));
      await relays.putPresence(await signPresence({ ...period, provider: address }, agent, domain));
      await relays.putTerms?.(await signTerms({ ...period, provider: address, terms }, agent, domain));
    },
  };
}

/**
 * Serves the requests that are made from now on, until it's disposed. An error is left unhandled, so that it fails the
 * running test at once.
 */
export async function serveJobs(context: ProviderContext): Promise<AsyncDisposable> {
  const { chain, relays, providers, isMining } = context;
  const controller = new AbortController();
  const { signal } = controller;
  const requests = new Map<Hex, Request>();
  const earlier = new Set((await relays.list(REQUESTS_TOPIC)).map(({ signature }) => signature));
  let lastBlock = await chain.public.getBlockNumber();

  const offer = async (request: Request): Promise<void> => {
    const jobId = jobIdOf(request, chain.domain);
    if (requests.has(jobId)) return;
    requests.set(jobId, request);

    for (const provider of providers) {
      const { price } = provider;
      if (price <= request.priceCeiling) await provider.offer({ jobId, request }, { price });
    }
  };

  const followRelay = async (): Promise<void> => {
    for await (const envelope of relays.subscribe(REQUESTS_TOPIC, { signal }))
      if (envelope.kind === "request" && !earlier.has(envelope.signature)) await offer(envelope.body.request);
  };

  const readNewBlocks = async (): Promise<void> => {
    const toBlock = await chain.public.getBlockNumber();
    if (toBlock === lastBlock || !isMining()) return;

    const filter = { address: chain.domain.market, abi: jobMarketAbi, fromBlock: lastBlock + 1n, toBlock };
    for (const event of await chain.public.getContractEvents({ ...filter, strict: true })) {
      if (event.eventName === "JobAnnounced") await offer(event.args.request);
      if (event.eventName === "JobOpened")
        await runJob(context, requests.get(event.args.jobId) ?? assert.fail("nobody offered"), event.args);
    }
    lastBlock = toBlock;
  };

  const followChain = async (): Promise<void> => {
    while (!signal.aborted) {
      await pauseUnlessAborted(POLL_INTERVAL_MS, signal);
      await readNewBlocks();
    }
  };

  const serving = Promise.all([followRelay(), followChain()]);
  return {
    async [Symbol.asyncDispose]() {
      controller.abort();
      await serving;
    },
  };
}

/** Commits for every seat, settles the job, makes that final, and delivers the results. */
async function runJob(context: ProviderContext, request: Request, opened: OpenedJob): Promise<void> {
  const { chain, relays, providers, liars, isMining } = context;
  const { jobId, places, spares, keyWraps } = opened;
  const terms = termsOf(request, spares, places);
  const panel = places
    .slice(0, request.seats)
    .map(({ provider }) => providers.find(({ address }) => address === provider) ?? assert.fail("unknown provider"));

  const key = await (panel[0] as Provider).unwrap(jobId, keyWraps[0] as Hex);
  const run = await runPackage(await fetchPackage(relays, request, key));
  assert.ok(run.kind === "ok" || run.kind === "failed", "scripted providers can't run this package");
  const [correct, outcome] = run.kind === "ok" ? [run.output, Outcome.Ok] : [encodeFailure(run), Outcome.Failed];

  const seats = panel.map((provider, place) => {
    const result = liars.includes(provider.address) ? utf8('{"stocks":[{"symbol":"WRONG"}]}') : correct;
    return { provider, place, result, vote: provider.vote(jobId, key, result, outcome) };
  });
  for (const { provider, place, vote } of seats) await provider.commit(terms, place, vote);

  const votes = seats.map(({ place, vote }) => [place, vote] as const);
  const openings = votes.map(([place, vote]) => openingOf(place, vote));
  await revealJob(chain.client(SETTLER), { jobId, terms, commitments: placed(votes, chain), openings });
  if (isMining()) await chain.test.mine({ blocks: getChainTimeouts(chain.domain.chainId).finality.blocks });

  for (const { provider, place, result } of seats) await provider.deliver({ jobId, request }, place, result);
}

async function fetchPackage(relays: RelayClient, request: Request, key: Uint8Array): Promise<Package> {
  const { packageHash, contentHash } = request;
  const root = await relays.getBlock(cidOfPackage(packageHash));
  const leaves = await Promise.all(readPackageRoot(packageHash, root).leaves.map((cid) => relays.getBlock(cid)));
  return openPackage({ packageHash, contentHash, root, leaves }, key);
}
