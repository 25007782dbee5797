import type { FailureData } from "../findings.ts";
import { malformedWording } from "./malformed.ts";
import type { Texts } from "./texts.ts";

/** Those that are put together from other texts are in `verdict/describe-failure.ts`. */
export type FailureWording = Texts<Omit<FailureData, "origin" | "linkProgram" | "linkTable">>;

/** Why a check ended. */
export const failureWording: FailureWording = {
  ...malformedWording,
  malformedManifest: "Its manifest is malformed.",
  malformedPackage: ({ detail }) => `The files that it shows are malformed. ${detail}`,
  foreignFiles: "The program or data shown don't belong to this job.",
  noProgram: "It shows files of the job without the program.",
  newerProgram: "It names a ready program that this version of Quorate doesn't have. Update, and try again.",

  otherMarket: ({ market, chainId }) =>
    `It's from market ${market} on chain ${chainId}, which isn't the one you trust.`,
  otherRequester: ({ requester }) => `The job was requested by ${requester}, not by the account that you require.`,
  programHidden: "It doesn't show its program, so it can't prove the one that you require.",
  programUnidentified: "Its program can't be identified, so it can't prove the one that you require.",
  otherProgram: "The job ran another program than the one that you require.",
  programEnvironment: "The job has the program that you require, but also environment variables that could change it.",
  programModules:
    "The job has the program that you require, but files that are hidden or could be code can replace its modules.",

  rulesUnprovable: "Its program is hidden or can't be identified, so it can't prove the rules that you require.",
  rulesHiddenFiles: "It doesn't show all files of its custom code, so it can't prove the rules that you require.",
  otherRules: "The job doesn't have the rules hash that you require. Something other than its data differs.",
  otherEngine: "The job didn't run on the engine that you require.",
  otherArgs: "The job's arguments aren't the ones that you require.",
  notReady: "You require settings, but the job ran custom code, which only has arguments.",
  otherSettings: ({ names }) => `These settings differ from what you require: ${names.join(", ")}.`,
  otherTableRules:
    "The job doesn't have the rules hash that you require. It has other columns, filters or options for its table. To see them, check it without that hash.",
  privateFilter:
    "The job doesn't prove the rules hash that you require. Its table was read differently, or that hash covers a filter that the job keeps private. Proving such a filter takes the original table, with exactly the announced values. To see how it was read, check it without that hash.",
  tableRulesHidden:
    "The rules that you require say how the table is read, and the certificate hides that with the data. Ask for one that shows everything.",

  tableHidden:
    "It doesn't show its data and a known program, so it can't be compared with your table. Ask for a certificate that shows everything.",
  otherTable: "Your table doesn't yield the job's data.",
  tableUnrecorded: "The job doesn't say how its table was read, and without options, yours doesn't yield its data.",
  tableUntrue: "The job's table wasn't read as the job says.",
  tableNoteUnreadable: "The job's note about its table is damaged, or from a newer version. Update, and try again.",
  tableEncoding:
    "Your table isn't UTF-8, and the job doesn't say its encoding. State the one that spells its names right, such as windows-1252: with --encoding, as accepts.encoding in code, or in the app's comparison.",
  ownCopy: "Your file is the certificate's own copy of the table. Ask the organizer for the original.",
  otherTableClaims: "Your table contradicts what the organizer states about its spellings, IDs or new columns.",
  otherSecondVotes: "Your table has another number of second votes than the organizer states.",

  chainUnread: ({ detail }) =>
    detail === undefined
      ? "The chain did not answer. Try again, or use another RPC endpoint."
      : `The chain couldn't be read. ${detail}`,
  otherChain: ({ served, chainId }) =>
    `The RPC endpoint serves chain ${served}, not ${chainId}. Use one on that chain.`,
  noJob: "The market has no such job. If it's only minutes old, your RPC endpoint may be behind. Ask another one.",
  noResult: "The market hasn't accepted a result for this job.",
  otherResult: "The market accepted a different result for this job.",
  falseEvidence: "Its evidence doesn't prove that this job was opened and settled.",
  evidenceContradicted:
    "Its evidence doesn't match the chain's blocks. A reorg can cause that, so ask for a new certificate. If it's only minutes old, try another RPC endpoint.",
  providersUnread:
    "You require certain providers, and they couldn't be looked up. Either the RPC endpoints have dropped the job's history, or the certificate names the wrong blocks. A full node that keeps all history would tell more.",
  tooFewProviders: ({ agreeing, quorum }) =>
    `${agreeing} of the providers that you require gave this result, and the job's quorum is ${quorum}.`,

  drawSettings: "The draw has a setting twice, or one that its program doesn't have. That could hide a chosen seed.",
  drawName:
    "The draw's name has hidden or unusual characters, so it could pass for another draw. The organizer could have chosen who wins.",
  drawTestBeacon:
    "The seed is from a test beacon, which counts only on a local chain. The organizer could have chosen who wins.",
  drawSignature: ({ round, beacon }) =>
    `The seed isn't round ${round} of ${beacon}. The organizer could have chosen who wins.`,
  drawNotLocked: ({ account }) =>
    `Account ${account} didn't lock this draw on chain. The organizer could have chosen who wins.`,
  otherLock:
    "The list, the program, the settings or the seed's source aren't the ones that were locked. The organizer could have chosen who wins.",
  seedTooSoon:
    "The seed came so soon after the list was locked that it could have been known. The organizer could have chosen who wins.",
  otherSeed: "The seed isn't from the round or block that was locked in. The organizer could have chosen who wins.",
  noteUnread: ({ note }) =>
    `The RPC endpoint doesn't have transaction ${note}, which should have locked this draw's list. Without it, the draw proves nothing. Try another endpoint.`,
  otherNote: ({ from }) =>
    `The seed of this draw isn't what it says: "${from}". Whoever asked for the draw could have chosen who wins.`,
  notNamedDraw: "It doesn't prove a draw by a beacon under the name that you require.",
  notLocked: "It doesn't prove when a draw's list was locked, and you require a time.",
  lockedEarly:
    "The list was locked before the time that you require, so that time doesn't show that the draw was announced first. If you saw it late, require the time of the organizer's post.",

  linkAccount: ({ account, organizer }) => `The job is by account ${account}, and the link names ${organizer}.`,
  linkSettings: ({ names }) => `These settings differ from the announced ones: ${names.join(", ")}.`,
  linkDrawName: "The list wasn't locked under the announced name, with a beacon as the source of its seed.",
  linkOther: "The job's engine or the format of its file differs from the announced rules.",
  notRecorded:
    "The chain doesn't record this job under the link. It has the announced rules, but the organizer could have run those on any data. Only a result that the link shows counts.",
  recordUnknown:
    "The link has a result that no server that answered has, and this job may or may not be that one. Try again, or use the link's file.",
  resultMissing:
    "The organizer recorded this result, but no server that answered has it. Anyone with its file can put it back.",
  resultForeign:
    "The organizer recorded this result under the same name, but it belongs to another link or can't be read.",

  rerunDiffers: "Run again here, the program gives a different result. Don't rely on this one.",
};
