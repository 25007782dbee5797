import type { OptionNames } from "@quorate/core/internal";
import { validateOptions } from "./parse/accepts.ts";
import type { Certificate } from "./parse/certificate.ts";
import type { CheckedCertificate } from "./verdict/types.ts";
import { type CheckCertificateOptions, verify } from "./verify.ts";

export type { CheckCertificateOptions, CheckedCertificate };

/** For the calls that take these options and more. */
export const CHECK_OPTIONS: OptionNames<CheckCertificateOptions> = {
  accepts: true,
  knownProviders: true,
  rpc: true,
  client: true,
  originRpc: true,
  again: true,
  wording: true,
  signal: true,
};

/**
 * Verifies a certificate: first offline, then against the market on chain, and optionally by rerunning the program.
 * It returns the whole verdict, which `quorate check`, the web app and `<quorate-result>` only display. Problems with
 * the certificate are reported in the verdict, never thrown.
 *
 * @param given The text of a certificate, or a parsed one.
 * @throws FatalError `ACCEPTS_INVALID` for invalid options.
 * @example
 * ```ts
 * const accepts = { chainId, market, program: "draw" };
 * const { verdict, sentence } = await checkCertificate(await file.text(), { accepts, rpc });
 * ```
 */
export async function checkCertificate(
  given: string | Certificate,
  options: CheckCertificateOptions,
): Promise<CheckedCertificate> {
  validateOptions("checkCertificate", CHECK_OPTIONS, options);
  return await verify(given, options);
}
