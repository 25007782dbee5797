import { readFileSync } from "node:fs";
import type { Policy } from "@quorate/agent";
import { type Address, decodeText, FatalError } from "@quorate/core";
import { parsePolicy } from "@quorate/service";
import type { Context } from "../context.ts";
import { ask } from "../guided.ts";
import { policyFile } from "../provider-files.ts";
import { chooseToken, type Token, usualAmounts } from "../token.ts";
import { writeWhole } from "../write-whole.ts";
import { loadAgent } from "./agent-config.ts";

/**
 * What a policy file says of a token at first.
 *
 * @param token - Token.
 * @param typed - Price and highest bond, as a person wrote them.
 */
export function firstTerms(token: Token, typed: { readonly price?: string; readonly maxBond?: string }): object {
  const usual = usualAmounts(token);
  const price = token.parse(typed.price ?? usual.price, "--price");
  const maxBond = token.parse(typed.maxBond ?? usual.maxBond, "--max-bond");
  return { prices: { base: price.toString() }, bond: { least: "0", most: maxBond.toString() } };
}

/**
 * Adds a token to the policy unless it's there. The rest of the file stays as its owner wrote it.
 *
 * @param context - Of the command.
 * @param policy - As it is.
 * @param options - `--token`, `--price` and `--max-bond`.
 * @returns The policy as it is now.
 */
export async function takeToken(
  context: Context,
  policy: Policy,
  options: { readonly token?: string; readonly price?: string; readonly maxBond?: string },
): Promise<Policy> {
  if (options.token === undefined) return policy;
  const token = await chooseToken(context, options.token);
  const key = token.address.toLowerCase() as Address;
  if (key in policy.tokens) return policy;
  const price = options.price ?? (await ask(context, `Your price for a job, in ${token.symbol}`, "--price"));
  const entry = `"${token.address}": ${JSON.stringify(firstTerms(token, { ...options, price }))}`;
  const file = policyFile(context.home);
  const text = decodeText(readFileSync(file)).replace(/^[^/\n]*"tokens"\s*:\s*\{/m, `$&\n    ${entry},`);
  const changed = parsePolicy(text, file, (await loadAgent()).policySchema);
  if (!(key in changed.tokens))
    throw new FatalError("POLICY_INVALID", `Add this under "tokens" in ${file}, and run the command again: ${entry}`);
  writeWhole(file, text);
  context.output.step(`your policy now takes ${token.symbol} too`);
  return changed;
}
