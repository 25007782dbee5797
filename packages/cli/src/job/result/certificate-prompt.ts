import { type Hex, isQuorateError } from "@quorate/core/internal";
import type { CertificateShows } from "@quorate/sdk";
import { hasOrigins } from "@quorate/sdk/internal";
import { identifyProgram } from "@quorate/sdk/internal/certificates";
import type { Requester } from "@quorate/sdk/steps";
import { askTerminal } from "../../account/passphrase.ts";
import type { Context } from "../../framework/context.ts";

/**
 * Asks whether a certificate should show a job's ready program. Without the program, a verifier can't tell the result
 * from a made-up one.
 *
 * @returns `result` for any other program, or if the relays have dropped the package.
 */
export async function proposeShows(
  { signal }: Pick<Context, "signal">,
  requester: Pick<Requester, "fetchPackage">,
  jobId: Hex,
  terminal: Parameters<typeof askTerminal>[0] = { input: process.stdin, output: process.stderr },
): Promise<CertificateShows> {
  const pkg = await requester.fetchPackage(jobId, { signal }).catch((error: unknown) => {
    if (!isQuorateError(error, "PACKAGE_NOT_ON_RELAYS")) throw error;
  });
  const program = pkg && identifyProgram(pkg);
  if (program?.kind !== "ready") return "result";
  // A recipe reveals the data anyway, and can only be checked along with it.
  const shows = pkg !== undefined && hasOrigins(pkg.manifest) ? "everything" : "program";
  const question =
    `Show that ${program.title} ${program.version} made this result, ` +
    (shows === "program" ? "and its settings? The data stays secret." : "with its settings, all data and its origin?");
  return /^(y|yes)?$/i.test((await askTerminal(terminal, `${question} [Y/n] `, signal)).trim()) ? shows : "result";
}
