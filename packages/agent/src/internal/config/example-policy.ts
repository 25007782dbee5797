import type { Address } from "@quorate/core/internal";
import { policySchema } from "./policy.ts";

/**
 * Generates a starter policy file with every section at its default and prices in one token. It's JSON for
 * `policySchema`, meant to be edited by hand. See docs/operate/agent-policy.md.
 *
 * @param input The token and its decimals, and the requesters to serve, or `any`.
 */
export function examplePolicy(input: {
  readonly token: Address;
  /** The token's decimals. A seat costs 0.1 tokens, and the maximum bond is 10. */
  readonly decimals: number;
  readonly requesters?: readonly Address[];
}): string {
  const whole = 10n ** BigInt(input.decimals);
  const requesters =
    input.requesters === undefined || input.requesters.length === 0
      ? { mode: "any" }
      : { mode: "allow", allow: input.requesters };
  const policy = policySchema.parse({
    version: 1,
    tokens: {
      [input.token]: { prices: { base: (whole / 10n).toString() }, bond: { most: (10n * whole).toString() } },
    },
    requesters,
  });
  return `${JSON.stringify(policy, (_, value: unknown) => (typeof value === "bigint" ? value.toString() : value), 2)}\n`;
}
