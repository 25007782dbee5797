// Casts one founder's vote.
import { isDeepStrictEqual } from "node:util";
import { FatalError, type Hex, isQuorateError } from "@quorate/core/internal";
import type { EncodedCall } from "@quorate/sdk/actions";
import type { NetworkFile } from "@quorate/sdk/internal";
import {
  directoryCalls,
  getDocumentId,
  getRosterId,
  type Listing,
  readListing,
  readVotes,
  toAmendment,
  type VotedRoster,
} from "@quorate/sdk/internal/directory";
import { getAddress } from "viem";
import { isSafe } from "../account/external-accounts.ts";
import { writeSafeFile } from "../account/safe-file.ts";
import { adoptFounders } from "../directory/founders.ts";
import { updateMembership } from "../directory/store.ts";
import { saveListing } from "../directory/sync.ts";
import { sendToDirectory, waitUntilVisible } from "../directory/transact.ts";
import { type Context, reloadContext } from "../framework/context.ts";
import type { Base } from "./base.ts";
import { countMajority, describeVoters } from "./describe-roster.ts";
import { explainVote } from "./explain-vote.ts";

export type Tally = {
  readonly proposal: Hex;
  readonly isAdopted: boolean;
  /** What happened, and what's next. */
  readonly lines: readonly string[];
};

/** @throws FatalError `USAGE_WRONG_KEY` */
export function requireVoter(context: Context, { voters }: Listing): void {
  const account = getAddress(context.address());
  if (voters.includes(account)) return;
  throw new FatalError(
    "USAGE_WRONG_KEY",
    `Your key ${account} has no vote in this market. These accounts do: ${voters.join(", ")}. ` +
      "If one is yours, name it with --account.",
  );
}

/** Publishes a new network file, and returns the roster that adopts it. */
export async function publishAmendment(context: Context, base: Base, network: NetworkFile): Promise<VotedRoster> {
  const document = toAmendment(base.network, network);
  await sendToDirectory(context, "publishing the network file", directoryCalls.publish(document));
  return { ...base.roster, amendments: [...base.roster.amendments, getDocumentId(document)] };
}

/** Votes, and says how the vote stands. For a Safe, it prints the batch file as the command's result instead. */
export async function castVote(context: Context, base: Base, roster: VotedRoster): Promise<Tally | undefined> {
  const { listing } = base;
  const client = await context.reader();
  const account = getAddress(context.address());
  const proposal = getRosterId(roster);
  if (proposal === listing.rosterId) return { proposal, isAdopted: true, lines: [describeVoters(listing)] };

  const [earlier] = [...(await readVotes(client))].find(([, votes]) => votes.includes(account)) ?? [];
  if (earlier !== undefined && earlier !== proposal)
    context.output.warn(`You have one vote at a time, so this takes back your vote for ${earlier}.`);

  updateMembership(context, { vote: { base: listing.rosterId, proposal } });
  const call = directoryCalls.vote(client.market, listing.rosterId, roster);
  if (isSafe(context.home, account)) {
    const { changes } = await explainVote(context, base, call.data);
    const step = { description: `vote for the proposal ${proposal}`, calls: [call] };
    const details = [
      ...changes.map((change) => `It ${change}`),
      "To check this, each owner copies the transaction's data from the Safe: quorate network vote --explain DATA",
    ];
    return void (await writeSafeFile(context, account, "network vote", [step], {
      result: { proposal, changes },
      details,
    }));
  }

  if (earlier !== proposal) await sendVote(context, listing, call);
  return await waitUntilVisible(context, () => readTally(context, listing, proposal));
}

/** Another vote may be mined first. It then decides, or makes this one the deciding vote, which takes more gas. */
async function sendVote(context: Context, listing: Listing, call: EncodedCall): Promise<void> {
  try {
    await sendToDirectory(context, "voting", call);
  } catch (error) {
    context.signal.throwIfAborted();
    const { value: current = listing } = await readListing(await context.reader(), listing);
    if (current.rosterId !== listing.rosterId) return;

    if (!isQuorateError(error, "TRANSACTION_REVERTED")) throw error;
    await sendToDirectory(context, "voting again", call);
  }
}

async function readTally(context: Context, before: Listing, proposal: Hex): Promise<Tally | undefined> {
  const client = await context.reader();
  const { value: after = before } = await readListing(client, before);
  if (after.rosterId === proposal) {
    applyOwnChange(context, before, after);
    return { proposal, isAdopted: true, lines: [`The change is adopted. ${describeVoters(after)}`] };
  }
  if (after.rosterId !== before.rosterId && after.version > before.version)
    return { proposal, isAdopted: false, lines: ["The list has changed meanwhile. Run this command again."] };

  const votes = (await readVotes(client)).get(proposal) ?? [];
  if (!votes.includes(getAddress(context.address()))) return undefined;
  const lines = [
    `Nothing has changed yet: the proposal has ${votes.length} of the ${countMajority(before)} votes that it needs.`,
    `A vote ends 30 days after it was first cast. Other founders add theirs with: quorate network vote ${proposal}`,
  ];
  return { proposal, isAdopted: false, lines };
}

/** A vote confirms the change, but not founders whom others added before. */
function applyOwnChange(context: Context, before: Listing, after: Listing): void {
  const { foundingProviders: confirmed = [] } = reloadContext(context).network().network;
  saveListing(context, after);
  if (isDeepStrictEqual(confirmed, before.founders)) adoptFounders(context, after.founders);
}
