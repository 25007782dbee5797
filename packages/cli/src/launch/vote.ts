import { isDeepStrictEqual } from "node:util";
import { FatalError } from "@quorate/core";
import {
  cleanFounders,
  directoryCalls,
  getRosterId,
  MARKET_DIRECTORY,
  type Proposal,
  readProposals,
} from "@quorate/sdk/internal/directory";
import { isSafe } from "../account/external-accounts.ts";
import { writeSafeFile } from "../account/safe-file.ts";
import { readDirectory, updateMembership } from "../directory/store.ts";
import { sendToDirectory } from "../directory/transact.ts";
import type { Context } from "../framework/context.ts";
import { confirm, requireYes } from "../job/request/panel.ts";
import { describeUnconfirmed, verifyBytecode } from "../network/verify.ts";
import { castVote, requireVoter, type Tally } from "./ballot.ts";
import { type Base, readBase } from "./base.ts";
import {
  countMajority,
  describeChanges,
  describeVoters,
  KEY_SETTINGS,
  listChangedSettings,
} from "./describe-roster.ts";
import { describeVoterChanges } from "./describe-voters.ts";
import { explainVote } from "./explain-vote.ts";
import { proposeKeys, requireCeremony } from "./new-keys.ts";

export type VoteOptions = {
  readonly ceremony?: string;
  readonly explain?: string;
  readonly withdraw?: boolean;
  readonly yes?: boolean;
};

/** `quorate network vote`: lists the open proposals, votes for one, or proposes a ceremony's keys. */
export async function vote(context: Context, id: string | undefined, options: VoteOptions): Promise<void> {
  const { ceremony, explain, withdraw } = options;
  if (withdraw && (id ?? ceremony) !== undefined)
    throw new FatalError("USAGE_COMMAND_LINE", "You have one vote at a time, so --withdraw takes no proposal.");
  if (explain !== undefined && (id !== undefined || withdraw))
    throw new FatalError("USAGE_COMMAND_LINE", "--explain only reads a vote, so it takes no proposal or --withdraw.");

  readDirectory(context);
  const base = await readBase(context);
  if (explain !== undefined) return await showVote(context, base, explain, ceremony);
  if (id === undefined && ceremony === undefined && !withdraw) return await listProposals(context, base);

  requireVoter(context, base.listing);
  if (withdraw) return await withdrawVote(context);

  requireYes(context, options);
  const tally =
    id === undefined
      ? await proposeKeys(context, base, ceremony as string, options)
      : await approve(context, base, id, options);
  if (tally !== undefined) context.output.result({ proposal: tally.proposal, isAdopted: tally.isAdopted }, tally.lines);
}

/** For a Safe's owner, who has neither its state folder nor its batch file. */
async function showVote(context: Context, base: Base, data: string, ceremony: string | undefined): Promise<void> {
  const { proposal, changes } = await explainVote(context, base, data);
  await verifySettings(context, base, proposal, ceremony);
  context.output.result({ proposal: proposal.id, changes, to: MARKET_DIRECTORY }, [
    `This data votes for the proposal ${proposal.id}. It`,
    ...changes.map((change) => `  ${change}`),
    `Sign it only as a call to ${MARKET_DIRECTORY} on chain ${base.network.chainId}, with a value of 0.`,
  ]);
}

async function listProposals(context: Context, base: Base): Promise<void> {
  const { listing } = base;
  const needed = countMajority(listing);
  const proposals = (await readShowable(context, base)).map((proposal) => ({
    id: proposal.id,
    votes: proposal.votes,
    changes: describeChanges(base, proposal),
    voterChanges: describeVoterChanges(base, proposal.roster.founders),
  }));

  const { founders, members, voters, servers } = listing;
  context.output.result({ founders, members, voters, servers, needed, proposals }, [
    describeVoters(listing),
    ...proposals.flatMap(({ id, votes, changes, voterChanges }) => [
      `Proposal ${id} has ${votes.length} of ${needed} votes, from ${votes.join(", ")}. It`,
      ...[...changes, ...voterChanges].map((change) => `  ${change}`),
    ]),
    proposals.length === 0
      ? `No proposal is open. To make one: ${context.next("network admit")}`
      : `To vote for one: ${context.next("network vote PROPOSAL")}`,
  ]);
}

/** A founder that can't be shown as it is could hide a voter. */
async function readShowable(context: Context, { listing }: Base): Promise<readonly Proposal[]> {
  const proposals = await readProposals(await context.reader(), listing);
  const isShowable = ({ id, roster }: Proposal): boolean =>
    getRosterId(roster) === id && isDeepStrictEqual(cleanFounders(roster.founders), roster.founders);

  for (const { id, votes } of proposals.filter((proposal) => !isShowable(proposal)))
    context.output.warn(
      `The proposal ${id} of ${votes.join(", ")} is left out: its founders can't be shown as they are.`,
    );
  return proposals.filter(isShowable);
}

async function approve(context: Context, base: Base, typed: string, options: VoteOptions): Promise<Tally | undefined> {
  const id = typed.toLowerCase();
  if (id === base.listing.rosterId) return { proposal: id, isAdopted: true, lines: ["It's adopted already."] };

  const proposal = (await readShowable(context, base)).find((each) => each.id === id);
  if (proposal === undefined)
    throw new FatalError(
      "USAGE_NETWORK",
      `"${typed}" isn't an open proposal. Give its whole ID. It may also have expired, or the list has changed since. Nothing was sent. ` +
        `To see those that are open: ${context.next("network vote")}`,
    );

  const changes = [...describeChanges(base, proposal), ...describeVoterChanges(base, proposal.roster.founders)];
  for (const change of changes) context.output.step(`it ${change}`);

  await verifySettings(context, base, proposal, options.ceremony);
  await confirm(context, "Check any new address with its owner. Vote for this?", "Nothing was sent.", options);
  return await castVote(context, base, proposal.roster);
}

/** Verifies a proposal's keys and contracts. */
async function verifySettings(
  context: Context,
  base: Base,
  proposal: Proposal,
  ceremony: string | undefined,
): Promise<void> {
  const changed = listChangedSettings(base.network, proposal.network);
  if (ceremony !== undefined || changed.some((name) => KEY_SETTINGS.includes(name)))
    await requireCeremony(context, base, proposal, ceremony);
  if (changed.length > 0) {
    const network = { ...context.network().network, ...proposal.network };
    const doubt = describeUnconfirmed(network, await verifyBytecode(context, network));
    if (doubt !== undefined) context.output.warn(doubt);
  }
}

async function withdrawVote(context: Context): Promise<void> {
  const account = context.address();
  updateMembership(context, { vote: undefined });
  const call = directoryCalls.withdrawVote(context.network().network.market);
  if (isSafe(context.home, account))
    return await writeSafeFile(context, account, "network vote", [{ description: "withdraw its vote", calls: [call] }]);

  await sendToDirectory(context, "withdrawing your vote", call);
  context.output.result({ isWithdrawn: true }, ["You have no open vote."]);
}
