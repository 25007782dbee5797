import { mayLackBridgeEvents } from "../../chain/origins/outlook.ts";
import type { ChainOrigin } from "../../chain/origins/recipe.ts";
import type { HoldersDoubt } from "../findings.ts";
import { parseRewardScope } from "../parse/reward-scope.ts";
import type { BalanceReading } from "../read/read-origins.ts";

/**
 * Why a table may not be a token's whole history, which `holder-rewards` needs and can't tell by itself.
 *
 * @param args The program's settings.
 */
export function listHoldersDoubts(
  { origin, isFromCreation }: { readonly origin: ChainOrigin; readonly isFromCreation: boolean },
  args: readonly string[],
  balances: BalanceReading,
): readonly HoldersDoubt[] {
  const scope = parseRewardScope(origin, args);
  if (typeof scope === "string") return [{ code: scope }];

  const doubts: HoldersDoubt[] = balances === "equal" ? [] : [toDoubt(balances)];
  if (!isFromCreation) doubts.push({ code: "lateStart" });
  else if (mayLackBridgeEvents(origin)) doubts.push({ code: "bridgeEvents" });
  return doubts;
}

function toDoubt(balances: Exclude<BalanceReading, "equal">): HoldersDoubt {
  if (typeof balances !== "object") return { code: "noBalances" };
  if ("obstacle" in balances) return { code: "balancesUnread", ...balances };
  return { code: "otherBalance", ...balances, listed: String(balances.listed), reported: String(balances.reported) };
}
