import { isCurrency } from "../cells/numbers.ts";
import type { Values } from "../program-values.ts";
import { namesOneCurrency, type UsedColumn } from "./require-comparable.ts";

const CURRENCY_HEADING =
  /(?:token|currency|währung|coin|ticker|symbol)(?:[ _-]?(?:symbol|ticker|name|code|address|contract))?$|^asset$/i;
/** These versions of `totals` only read the heading `group`. */
const EARLIER_VERSIONS: readonly (string | undefined)[] = ["1.0", "1.1", undefined];

/**
 * Gives the groups of `totals` the heading `currency` in its copy, if they're currencies or tokens. The program then
 * doesn't add them up. It can't tell by itself, because the copy lacks the file's headings.
 */
export function markCurrencies(
  { name, version }: { readonly name: string; readonly version?: string },
  used: readonly UsedColumn[],
  { raw: [groups = []] }: Values,
): readonly UsedColumn[] {
  const [group, amount] = used;
  if (name !== "totals" || EARLIER_VERSIONS.includes(version) || group === undefined || amount === undefined)
    return used;

  const hasCurrencies = CURRENCY_HEADING.test(group.column) || groups.every(isCurrency);
  return hasCurrencies && !namesOneCurrency(amount.column) ? [{ ...group, as: "currency" }, amount] : used;
}
