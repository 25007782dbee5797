import { existsSync } from "node:fs";
import { join } from "node:path";
import type { Policy } from "@quorate/agent/internal";
import type { Address } from "@quorate/core/internal";
import { PROVING_JOBS } from "@quorate/sdk/internal";
import { isAddressEqual } from "viem";
import { findMembers } from "../directory/store.ts";
import type { Context } from "../framework/context.ts";
import { dataFolder, loadAgent } from "./agent-config.ts";

/** How far a provider is from being hired. */
export type TrackRecord = {
  /** Jobs that count for the whole market. */
  readonly jobs: number;
  readonly needed: number;
  /** Jobs as a shadow that count only for their own requesters. */
  readonly uncounted: number;
  readonly faults: number;
  readonly isProven: boolean;
  readonly isFounder: boolean;
};

/** Undefined in a market without founders, where nobody is a newcomer. */
export async function readTrackRecord(
  context: Context,
  { provider, policy, faults = 0 }: { provider: Address; policy: Policy; faults: number | undefined },
): Promise<TrackRecord | undefined> {
  const { foundingProviders = [] } = context.network().network;
  if (foundingProviders.length === 0) return undefined;

  const folder = dataFolder(context.home);
  const { readOwnRecord } = await loadAgent();
  const { credited, uncredited } = existsSync(join(folder, "agent.db"))
    ? readOwnRecord(folder, { provider, policy, members: findMembers(context) })
    : { credited: 0, uncredited: 0 };

  return {
    jobs: credited,
    needed: PROVING_JOBS,
    uncounted: uncredited,
    faults,
    isProven: credited >= PROVING_JOBS && faults === 0,
    isFounder: foundingProviders.some((founder) => isAddressEqual(founder.provider, provider)),
  };
}

/** Tells a newcomer why it isn't hired, and what would change that. */
export function describeTrackRecord(record: TrackRecord, provider: Address, { offer }: Policy): readonly string[] {
  if (record.isFounder) return [];

  const lines = [
    ...describeProgress(record, offer.roles.includes("shadow")),
    `For all of a requester's jobs, ask them to run: quorate trust allow ${provider}`,
    "To become a founder, ask the founders to vote for you with quorate network admit",
  ];
  return ["Newcomer  by default, requesters hire only founders", ...lines.map((line) => `          ${line}`)];
}

function describeProgress({ jobs, needed, uncounted, faults, isProven }: TrackRecord, shadows: boolean): string[] {
  if (isProven) return [`With ${jobs} jobs that count, you can vote in jobs that are run with --welcome-newcomers`];
  if (faults > 0) return ["After a wrong result, a track record no longer earns you a vote"];

  const lines = [
    `You have ${jobs} of the ${needed} jobs that earn you a vote`,
    "To get one, ask a founder or an admitted account to run a job with --welcome-newcomers",
  ];
  if (uncounted > 0)
    lines.push(`${uncounted} more lacked an admitted requester, or a quorum of founders that you know`);
  if (!shadows) lines.push('Your policy refuses those jobs. Add "shadow" to offer.roles');
  return lines;
}
