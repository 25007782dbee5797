// The local market's five providers without their agents. They offer at once, and run each job once for all its seats.
import assert from "node:assert/strict";
import { jobMarketAbi } from "@quorate/abi";
import { policySchema } from "@quorate/agent/internal";
import { getChainTimeouts } from "@quorate/chain/internal";
import {
  type Address,
  encodeFailure,
  type Hex,
  jobIdOf,
  Outcome,
  pauseUnlessAborted,
  type Request,
  utf8,
} from "@quorate/core/internal";
import { engines, runPackage } from "@quorate/sandbox/internal";
import { REQUESTS_TOPIC, type RelayClient, signPresence, signProfile, signTerms } from "@quorate/wire/internal";
import { getProfilePrices, getPublicTerms } from "../../../../packages/agent/src/internal/runtime/presence.ts";
import { DEPOSIT, dollars, type Organization } from "../../../../packages/devnet/src/organizations.ts";
import type { Chain } from "../../../integration/sdk/fixture.ts";
import { type ScriptedProvider, scriptedProvider } from "../../../integration/sdk/scripted-provider.ts";
import { completeJob, type OpenedJob } from "../../../integration/sdk/serve-jobs.ts";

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

const PRESENCE_LIFETIME_S = 1_800;
const POLL_INTERVAL_MS = 500;
const MAX_BOND = dollars(200);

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
      await relays.putTerms(await signTerms({ ...period, provider: address, terms }, agent, domain));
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

/** Runs a job once for all its seats, and makes its settlement final before the results are delivered. */
async function runJob(context: ProviderContext, request: Request, opened: OpenedJob): Promise<void> {
  const { chain, liars, isMining } = context;
  let run: Awaited<ReturnType<typeof runPackage>> | undefined;

  await completeJob(context, request, opened, {
    voters: "seats",
    async answer({ provider, fetchPackage }) {
      run ??= await runPackage(await fetchPackage());
      assert.ok(run.kind === "ok" || run.kind === "failed", "scripted providers can't run this package");
      const [correct, outcome] = run.kind === "ok" ? [run.output, Outcome.Ok] : [encodeFailure(run), Outcome.Failed];

      const result = liars.includes(provider.address) ? utf8('{"stocks":[{"symbol":"WRONG"}]}') : correct;
      return { result, outcome, delivery: result };
    },
    async onSettled() {
      if (isMining()) await chain.test.mine({ blocks: getChainTimeouts(chain.domain.chainId).finality.blocks });
    },
  });
}
