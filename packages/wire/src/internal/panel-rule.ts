import { type Address, MAX_PLACES, type PanelRule } from "@quorate/core/internal";
import * as z from "zod";

/** As many as fit in a sealed offer, and in a statement of terms. */
const MAX_ADDRESSES = 160;

const accounts = z
  .array(z.string().regex(/^0x[0-9a-f]{40}$/) as unknown as z.ZodType<Address, Address>)
  .max(MAX_ADDRESSES);

export const panelRuleSchema: z.ZodType<PanelRule, unknown> = z.object({
  known: accounts.optional(),
  deny: accounts,
  require: accounts,
});

/** Shortens a rule to fit a message. Known providers are cut first, because that only makes the rule stricter. */
export function fitPanelRule(rule: PanelRule): PanelRule {
  const required = rule.require.slice(0, MAX_PLACES + 1);
  const deny = rule.deny.slice(0, MAX_ADDRESSES - MAX_PLACES - required.length);
  const known = rule.known?.slice(0, MAX_ADDRESSES - deny.length - required.length);
  return { ...(known && { known }), deny, require: required };
}
