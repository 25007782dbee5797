import { getAddress } from "viem";
import { mayLackBridgeEvents } from "../../chain/origins/outlook.ts";
import type { TableFacts } from "../../chain/origins/read-table.ts";
import type { ChainOrigin } from "../../chain/origins/recipe.ts";
import type { OriginWording } from "./origin-wording.ts";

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
