// What a check can find, as codes with data. `wording/` has a text for each code.
import type { ColumnUse } from "@quorate/tables/internal";
import type { Address, Hex } from "viem";
import type { Obstacle } from "../chain/origins/endpoints.ts";
import type { Mismatch } from "../chain/origins/read-table.ts";
import type { ProgramAlteration } from "../programs/identify/identify-program.ts";
import type { RuleTopic } from "../programs/rules/coverage.ts";

/** One member for each key of `Data`, with that key as its `code`. */
export type Coded<Data> = { [Code in keyof Data]: { readonly code: Code } & Readonly<Data[Code]> }[keyof Data];

type Plain<Code extends string> = Record<Code, object>;

/** Why a text isn't a certificate. */
export type MalformedData = Plain<
  "webPage" | "notJson" | "severalLinks" | "otherType" | "newerVersion" | "tooNewForVersion"
> & {
  impossibleRequest: { detail: string };
  invalidFields: { fields: readonly string[] };
};

/** Why a check ends without accepting. */
export type FailureData = MalformedData &
  Plain<"malformedManifest" | "foreignFiles" | "noProgram" | "newerProgram"> &
  // The reader's requirements.
  Plain<"programHidden" | "programUnidentified" | "otherProgram" | "programEnvironment" | "programModules"> &
  Plain<"rulesUnprovable" | "rulesHiddenFiles" | "otherRules" | "otherEngine" | "otherArgs" | "notReady"> &
  Plain<"otherTableRules" | "privateFilter" | "tableRulesHidden"> &
  Plain<"tableHidden" | "otherTable" | "tableUnrecorded" | "tableUntrue" | "tableNoteUnreadable"> &
  Plain<"ownCopy" | "tableEncoding" | "otherSecondVotes" | "otherTableClaims"> &
  // The chain.
  Plain<"noJob" | "noResult" | "otherResult" | "falseEvidence" | "evidenceContradicted" | "providersUnread"> &
  // A draw.
  Plain<"drawSettings" | "drawName" | "drawTestBeacon" | "otherLock" | "seedTooSoon" | "otherSeed"> &
  Plain<"notNamedDraw" | "notLocked" | "lockedEarly"> &
  // A link.
  Plain<"linkDrawName" | "linkOther" | "notRecorded" | "recordUnknown" | "resultMissing" | "resultForeign"> &
  Plain<"rerunDiffers"> & {
    malformedPackage: { detail: string };
    otherMarket: { market: Address; chainId: number };
    otherRequester: { requester: Address };
    otherSettings: { names: readonly string[] };
    /** `detail` is the read error's message, if it has one for people. */
    chainUnread: { detail?: string | undefined };
    otherChain: { served: number; chainId: number };
    tooFewProviders: { agreeing: number; quorum: number };
    drawSignature: { round: number; beacon: string };
    drawNotLocked: { account: Address };
    noteUnread: { note: Hex };
    otherNote: { from: string };
    linkAccount: { account: Address; organizer: Address };
    linkProgram: { title: string; version: string; sha256: string };
    linkSettings: { names: readonly string[] };
    linkTable: { topics: readonly TableTopic[] };
    origin: { problem: OriginProblem };
  };

/** What a reader has to know before relying on an accepted result. */
export type CaveatData = Plain<
  | "programHidden"
  | "programCustom"
  | "hiddenFiles"
  | "environment"
  | "dataHidden"
  | "oldVersion"
  | "otherEngine"
  | "anyAccount"
  | TableDoubt
  | "openRecipe"
  | "openFiles"
  | "drawAccount"
  | "drawDate"
  | "seenLate"
  | "unseen"
  | "panelUnknown"
  | "knownDissent"
  | "notRunAgain"
> & {
  programUnidentified: { alteration: ProgramAlteration };
  otherCode: { files: readonly string[] };
  dataAsCode: { files: readonly string[] };
  /** `settings` are a ready program's, as `name` or `name=value`. */
  rulesUnconfirmed: { topics: readonly RuleTopic[]; settings?: readonly string[] | undefined };
  otherColumns: { names: readonly string[] };
  lateRules: { rules: readonly LateRule[] };
  newColumns: { columns: readonly { readonly column: string; readonly couldBe: ColumnUse }[] };
  originUnchecked: { problem: OriginProblem; needsHolders: boolean };
  otherFiles: { files: readonly string[] };
  holders: { doubts: readonly HoldersDoubt[] };
  draw: { doubts: readonly DrawDoubt[]; otherDraws?: number | undefined };
  otherDraws: { count: number };
  providersUnknown: { known: number };
};

/** What is wrong with the way that a table became a job's data. */
export type TableDoubt =
  | "tableGuessed"
  | "tableChosen"
  | "tableTotals"
  | "tableUnsafe"
  | "tableAmbiguous"
  | "tableRows"
  | "privateFilter";

/** A rule that wasn't announced, and that changes how ballots or rows are read. */
export type LateRule = Coded<{
  spelling: { text: string; meaning: string };
  exemptId: { text: string };
  direction: { layout: "ranks" | "reversed" };
  voters: { column: string };
  encoding: { encoding: string };
}>;

/** In what a table's reading can differ from the announced one. */
export type TableTopic = "columns" | "filters" | "lines" | "spellings" | "exemptIds" | "options";

/** How someone could have chosen a draw's seed, or drawn again. */
export type DrawDoubt = "typed" | "unchecked" | "date" | "block" | "note" | "testBeacon" | "unnamed" | "others";

/** A line in which a file differs from the chain's. One of the two may have ended before it. */
export type LineDifference = { readonly line: number; readonly given?: string; readonly held?: string };

/** Why a job's data isn't shown to have its origin. */
export type OriginProblem = Coded<
  Plain<"hidden" | "malformed" | "newer" | "notFromChain" | "notRequired" | "offline"> & {
    unread: { file: string; place?: { chainId: number; block: number } | undefined; obstacle: Obstacle };
    mismatch: { block: number; mismatch: Mismatch };
    otherData: { file: string; block: number; difference: LineDifference; mayLackBridgeEvents: boolean };
    otherResult: { file: string; jobId: Hex };
  }
>;

/** Why true data may still not give a token's holders. */
export type HoldersDoubt = Coded<
  Plain<"notFromChain" | "notTransfers" | "earlyEnd" | "lateStart" | "bridgeEvents" | "noBalances"> & {
    balancesUnread: { obstacle: Obstacle };
    /** Without an account, it's the supply. Amounts are in base units. */
    otherBalance: { block: number; account?: Address | undefined; listed: string; reported: string };
  }
>;

/**
 * Ends a check.
 *
 * - `refused`: it's invalid, or doesn't meet a requirement.
 * - `incomparable`: it lacks what a requirement needs, which is no sign of a forgery.
 * - `unknown`: the chain or a server didn't answer.
 */
export type Failure = Coded<FailureData> & { readonly state: "refused" | "incomparable" | "unknown" };

/** Makes an accepted result amber. */
export type Caveat = Coded<CaveatData>;

/** A code with its data. Later versions may add codes. */
export type Finding = Failure | (Caveat & { readonly state: "caveat" });

export const refused = (finding: Coded<FailureData>): Failure => ({ ...finding, state: "refused" });
export const incomparable = (finding: Coded<FailureData>): Failure => ({ ...finding, state: "incomparable" });
export const unknown = (finding: Coded<FailureData>): Failure => ({ ...finding, state: "unknown" });

/** Tells a failure from what a step returns otherwise. */
export function isFailure(found: object | undefined): found is Failure {
  return found !== undefined && "code" in found && "state" in found;
}
