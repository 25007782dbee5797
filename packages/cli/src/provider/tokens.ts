import { readFileSync } from "node:fs";
import type { Policy } from "@quorate/agent";
import { type Address, decodeText, FatalError } from "@quorate/core";
import { parsePolicy, setJsonValue } from "@quorate/service";
import * as z from "zod";
import { chooseToken, getDefaultAmounts, type Token } from "../chain/token.ts";
import type { Context } from "../framework/context.ts";
import { ask } from "../server/guided-setup.ts";
import { safeWriteFile } from "../state/atomic-write.ts";
import { loadAgent } from "./agent-config.ts";
import { policyFile } from "./settings.ts";

/** A token's initial terms in a policy file. */
export function createDefaultTerms(
  token: Token,
  typed: { readonly price?: string; readonly maxBond?: string },
): object {
  const usual = getDefaultAmounts(token);
  const price = token.parse(typed.price ?? usual.price, "--price");
  const maxBond = token.parse(typed.maxBond ?? usual.maxBond, "--max-bond");
  return { prices: { base: price.toString() }, bond: { least: "0", most: maxBond.toString() } };
}

/**
 * Adds a token to the policy if it's missing, and returns the updated policy. The rest of the file is left as it was.
 */
export async function addToken(
  context: Context,
  policy: Policy,
  options: { readonly token?: string; readonly price?: string; readonly maxBond?: string },
): Promise<Policy> {
  if (options.token === undefined) return policy;
  const token = await chooseToken(context, options.token);
  const key = token.address.toLowerCase() as Address;
  if (key in policy.tokens) return policy;
  const price = options.price ?? (await ask(context, `Your price for a job, in ${token.symbol}`, "--price"));
  const entry = `"${token.address}": ${JSON.stringify(createDefaultTerms(token, { ...options, price }))}`;
  const file = policyFile(context.home);
  const text = decodeText(readFileSync(file)).replace(/^[^/\n]*"tokens"\s*:\s*\{/m, `$&\n    ${entry},`);
  const changed = parsePolicy(text, file, (await loadAgent()).policySchema);
  if (!(key in changed.tokens))
    throw new FatalError("POLICY_INVALID", `Add this under "tokens" in ${file}, and run the command again: ${entry}`);
  safeWriteFile(file, text);
  context.output.step(`your policy now takes ${token.symbol} too`);
  return changed;
}

/** Sets the base price of one of the policy's tokens. The rest of the file is left as it was. */
export function writePrice(home: string, token: Address, price: bigint): void {
  const file = policyFile(home);
  const text = decodeText(readFileSync(file));
  const { tokens } = parsePolicy(text, file, z.object({ tokens: z.record(z.string(), z.unknown()) }));
  const key = Object.keys(tokens).findLast((each) => each.toLowerCase() === token.toLowerCase()) ?? token;
  safeWriteFile(file, setJsonValue(text, ["tokens", key, "prices", "base"], price.toString()));
}
