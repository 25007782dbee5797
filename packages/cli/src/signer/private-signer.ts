import { requirePrivateSignatures } from "@quorate/core/internal";
import type { LocalAccount } from "viem";
import type { Context } from "../framework/context.ts";

/**
 * The named or selected account, for a signature from which a secret follows.
 *
 * @param otherwise - What to do if others can see its signatures, after "Otherwise".
 * @throws FatalError `SIGNATURE_NOT_PRIVATE`
 */
export async function getPrivateSigner(context: Context, otherwise: string, name?: string): Promise<LocalAccount> {
  const account = await context.messageSigner(name);
  requirePrivateSignatures(
    account,
    `If only you can read the signer's traffic and logs, run quorate account trust-signer NAME. Otherwise ${otherwise}.`,
  );
  return account;
}
