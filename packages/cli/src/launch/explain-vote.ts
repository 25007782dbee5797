// Turns the bytes of a vote into words, so that a Safe's owners needn't trust whoever wrote the batch.
import { isDeepStrictEqual } from "node:util";
import { FatalError, type Hex } from "@quorate/core/internal";
import {
  cleanFounders,
  decodeVote,
  getRosterId,
  type Proposal,
  readProposedNetwork,
} from "@quorate/sdk/internal/directory";
import { isAddressEqual } from "viem";
import type { Context } from "../framework/context.ts";
import type { Base } from "./base.ts";
import { describeChanges } from "./describe-roster.ts";
import { describeVoterChanges } from "./describe-voters.ts";

/**
 * Says what a call of the directory's `vote` changes. Each change completes "It …".
 *
 * @throws FatalError `USAGE_NETWORK` unless it's a vote on this market's current roster that can be shown in full.
 */
export async function explainVote(
  context: Pick<Context, "reader">,
  base: Base,
  data: string,
): Promise<{ readonly proposal: Proposal; readonly changes: readonly string[] }> {
  const refuse = (why: string): FatalError => new FatalError("USAGE_NETWORK", `${why} Don't sign it.`);
  const vote = decodeVote(data.trim().toLowerCase() as Hex);
  if (vote === undefined) throw refuse("This data isn't exactly one vote, or wasn't copied in full.");

  const { market, roster } = vote;
  if (!isAddressEqual(market, base.network.market)) throw refuse(`This vote is for another market, ${market}.`);
  if (vote.base !== base.listing.rosterId)
    throw refuse("This vote doesn't build on the market's current list, so it would fail.");
  if (!isDeepStrictEqual(cleanFounders(roster.founders), roster.founders))
    throw refuse("This vote's founders can't be shown as they are.");

  const network = await readProposedNetwork(await context.reader(), base.listing, roster);
  const proposal = { id: getRosterId(roster), roster, network, votes: [] };
  return { proposal, changes: [...describeChanges(base, proposal), ...describeVoterChanges(base, roster.founders)] };
}
