import { visibleText } from "@quorate/core/internal";
import { getAddress } from "viem";
import { mayLackBridgeEvents } from "../../chain/origins/outlook.ts";
import type { TableFacts } from "../../chain/origins/read-table.ts";
import type { ChainOrigin, Origin } from "../../chain/origins/recipe.ts";
import type { ComparedOrigins } from "../compare/origins.ts";
import type { HoldersDoubt, LineDifference, OriginProblem } from "../findings.ts";
import type { OriginWording } from "../wording/origins.ts";

/** A data file that was fetched again, with the same bytes. */
export type CheckedOrigin = {
  readonly origin: Origin;
  /** Such as "The data is what the chain held at block 21000000." */
  readonly sentence: string;
  /** Which contract, events and blocks that means. Always show it with the sentence. */
  readonly description: string;
};

/** Words the origins that passed. */
export function describeOrigins(
  { confirmed: origins, otherFiles }: ComparedOrigins,
  wording: OriginWording,
): readonly CheckedOrigin[] {
  const isOnlyData = origins.length === 1 && otherFiles.length === 0;

  return origins.map(({ origin, confirmed, table, holdersDoubts }) => {
    if (origin.kind === "job") {
      const description = [wording.checkThatJob, ...(confirmed ? [] : [wording.oneEndpoint])].join(" ");
      return { origin, sentence: wording.result(origin.file, origin.jobId), description };
    }

    const sentence = isOnlyData ? wording.held(origin.block) : wording.fileHeld(origin.file, origin.block);
    const description = describeTable(origin, { ...(table as TableFacts), confirmed }, wording);
    const hasBalances = holdersDoubts?.length === 0;
    return { origin, sentence, description: hasBalances ? `${description} ${wording.balancesMatch}` : description };
  });
}

/** Why a job's data isn't shown to have its origin. */
export function describeOriginProblem(problem: OriginProblem, wording: OriginWording): string {
  switch (problem.code) {
    case "unread": {
      const { file, place, obstacle } = problem;
      const named = place === undefined ? file : wording.place(file, place.chainId, place.block);
      return wording.unchecked(named, wording.obstacles[obstacle]);
    }
    case "mismatch":
      return `${wording.differs(problem.block)} ${wording.mismatches[problem.mismatch]}`;
    case "otherData": {
      const excuse = problem.mayLackBridgeEvents ? [wording.bridgeEvents] : [];
      const difference = describeDifference(problem.file, problem.difference, wording);
      return [wording.differs(problem.block), difference, ...excuse].join(" ");
    }
    case "otherResult":
      return wording.notResult(problem.file, problem.jobId);
    default:
      return wording[problem.code];
  }
}

function describeDifference(file: string, { line, given, held }: LineDifference, wording: OriginWording): string {
  const quote = (text = ""): string => visibleText(JSON.stringify(text));
  if (given === undefined) return wording.lineMissing(file, line, quote(held));
  if (held === undefined) return wording.lineAdded(file, line, quote(given));
  return wording.lineChanged(file, line, quote(given), quote(held));
}

/** Why a table may not give a token's holders. */
export function describeHoldersDoubts(doubts: readonly HoldersDoubt[], wording: OriginWording): string {
  const describe = (doubt: HoldersDoubt): string => {
    switch (doubt.code) {
      case "noBalances":
        return wording.notCompared(wording.noBalances);
      case "balancesUnread":
        return wording.notCompared(wording.obstacles[doubt.obstacle]);
      case "otherBalance": {
        const { block, account, listed, reported } = doubt;
        if (account === undefined) return wording.supplyDiffers(block, listed, reported);
        return wording.balanceDiffers(block, account, listed, reported);
      }
      default:
        return wording[doubt.code];
    }
  };
  return doubts.map(describe).join(" ");
}

/** Says exactly what a table holds. Everything that it quotes has passed the recipe's schema. */
export function describeTable(
  origin: ChainOrigin,
  { rows, others, isFromCreation, confirmed }: TableFacts & { readonly confirmed: boolean },
  wording: OriginWording,
): string {
  const { file, chainId, block, blockHash } = origin;
  const contract = getAddress(origin.contract);
  const sentences =
    origin.kind === "events"
      ? [
          wording.events({ file, rows, event: origin.event, contract, chainId, fromBlock: origin.fromBlock, block }),
          isFromCreation ? wording.fromCreation : wording.notFromCreation,
          ...(others > 0 ? [wording.lookAlikes(others)] : []),
          ...listChainCaveats(origin, wording),
        ]
      : [
          wording.calls({ file, rows, call: origin.function, contract, chainId }),
          ...(others > 0 ? [wording.reverted(others)] : []),
        ];
  return [...sentences, wording.pinned(block, blockHash), ...(confirmed ? [] : [wording.oneEndpoint])].join(" ");
}

/** Says why honest endpoints of the origin's chain may give different tables, if they can. */
export function listChainCaveats(origin: ChainOrigin, wording: OriginWording): readonly string[] {
  return mayLackBridgeEvents(origin) ? [wording.bridgeEvents] : [];
}
