import { jobMarketAbi } from "@quorate/abi";
import {
  encodeFailure,
  FailureCause,
  type Hex,
  jobIdOf,
  Mutex,
  Outcome,
  openingOf,
  type Request,
  termsOf,
  utf8,
} from "@quorate/core";
import { revealJob } from "@quorate/sdk";
import { until } from "@quorate/testkit";
import { REQUESTS_TOPIC, type RelayClient } from "@quorate/wire";
import { getAbiItem } from "viem";
import type { Chain } from "./fixture.ts";
import { placed, type ScriptedProvider } from "./scripted-provider.ts";

/** What a provider does in every job: any other text is the result that it claims and delivers. */
export type Behavior = "report" | "fail" | "offline" | { readonly withholds: string } | (string & {});

/**
 * Serves every request on the relays until the signal aborts. Provider n asks n + 1 base units, and behaves as
 * `behaviors[n]`.
 */
export async function serveWithFaults(
  chain: Chain,
  relays: RelayClient,
  providers: readonly ScriptedProvider[],
  behaviors: readonly Behavior[],
  signal: AbortSignal,
): Promise<void> {
  const sending = new Mutex();
  const serve = async (request: Request): Promise<void> => {
    const jobId = jobIdOf(request, chain.domain);
    for (const [index, behavior] of behaviors.entries())
      if (behavior !== "offline")
        await providers[index]?.offer({ jobId, request }, { price: BigInt(index + 1) * 1_000n });
    const event = getAbiItem({ abi: jobMarketAbi, name: "JobOpened" });
    const filter = { address: chain.domain.market, event, args: { jobId }, fromBlock: 0n, strict: true } as const;
    const [log] = await until(
      async () => {
        const logs = await chain.public.getLogs(filter);
        return logs.length > 0 || signal.aborted ? logs : undefined;
      },
      { timeoutMs: 300_000, everyMs: 100 },
    );
    if (log === undefined) return;
    const { spares, places, keyWraps } = log.args;
    const terms = termsOf(request, spares, places);
    await sending.run(async () => {
      const seats = [];
      for (const [place, { provider: address }] of places.slice(0, request.seats).entries()) {
        const index = providers.findIndex((provider) => provider.address === address);
        const provider = providers[index] as ScriptedProvider;
        const behavior = behaviors[index] as Behavior;
        const key = await provider.unwrap(jobId, keyWraps[place] as Hex);
        const output = utf8(typeof behavior === "string" ? behavior : behavior.withholds);
        const vote =
          behavior === "fail"
            ? provider.vote(jobId, key, encodeFailure({ cause: FailureCause.NonZeroExit, exitCode: 3 }), Outcome.Failed)
            : provider.vote(jobId, key, behavior === "report" ? "report" : output);
        await provider.commit(terms, place, vote);
        seats.push({ provider, place, vote, output, delivers: typeof behavior === "string" });
      }
      const commitments = placed(
        seats.map(({ place, vote }) => [place, vote] as const),
        chain,
      );
      const openings = seats.map(({ place, vote }) => openingOf(place, vote));
      await revealJob(chain.client(9), { jobId, terms, commitments, openings });
      for (const { provider, place, output, delivers } of seats)
        if (delivers) await provider.deliver({ jobId, request }, place, output);
    });
  };
  const jobs: Promise<void>[] = [];
  for await (const envelope of relays.subscribe(REQUESTS_TOPIC, { signal }))
    if (envelope.kind === "request") jobs.push(serve(envelope.body.request));
  await Promise.all(jobs);
}
