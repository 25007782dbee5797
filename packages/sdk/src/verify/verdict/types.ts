import type { Package } from "@quorate/core";
import type { Hex } from "viem";
import type { IdentifiedProgram } from "../../programs/identify/identify-program.ts";
import type { Settlement } from "../compare/settlement.ts";
import type { Finding } from "../findings.ts";
import type { Certificate, CertificateShows } from "../parse/certificate.ts";
import type { CertificateCaveat } from "./describe-caveat.ts";
import type { VerifiedDraw } from "./describe-draw.ts";
import type { CertificateFact } from "./describe-job.ts";
import type { CheckedOrigin } from "./describe-origins.ts";

/**
 * One step of a check: `here` is offline, `chain` reads the chain, `draw` checks a draw's seed, and `again` reruns
 * the program.
 */
export type CertificateStep = {
  readonly id: "here" | "chain" | "draw" | "again";
  /** Marks the second `chain` step, which fetches the data again from its origin. */
  readonly isOrigin?: true;
  /** `unknown` means that the chain didn't respond, or that this machine can't run the program. */
  readonly state: "passed" | "refused" | "unknown" | "skipped";
  /** A description for people. */
  readonly words: string;
};

/**
 * The outcome of a check.
 *
 * - `accepted`: the market settled this result, and it meets `accepts`.
 * - `unanchored`: it passed the offline checks, but the chain wasn't asked.
 * - `unknown`: the chain didn't respond.
 * - `refused`: it's invalid, or doesn't meet `accepts`.
 */
export type CheckedCertificate = {
  readonly verdict: "accepted" | "unanchored" | "unknown" | "refused";
  /** Green: it's accepted, without a caveat. Only then show its result as good. */
  readonly isVerified: boolean;
  /** Why it isn't accepted, or else its caveats, as codes with their data. */
  readonly findings: readonly Finding[];
  /**
   * It's refused only because it, or your file, lacks what a requirement needs. That's no sign of a forgery, so don't
   * show it as one. It isn't verified either.
   */
  readonly isIncomparable?: true;
  /** The text to show first. If it's accepted, it has the clause of every caveat, and names the account. */
  readonly sentence: string;
  /** What isn't known. Show an accepted result as good only if there are none. Empty when it's refused. */
  readonly caveats: readonly CertificateCaveat[];
  /** Text to show below the sentence: the caveats and steps without duplicates, then what no certificate proves. */
  readonly explanation: readonly string[];
  /**
   * Program, settings, environment, files and requester, as lines to show. Empty unless it's accepted or unanchored.
   */
  readonly facts: readonly CertificateFact[];
  /** Lines to show after `facts`, such as how the table was read, the engine and the rules hash. */
  readonly ruleFacts?: readonly CertificateFact<string>[];
  /** The certificate's title, which proves nothing, with a label that says so. Show both, apart from the verdict. */
  readonly title?: { readonly label: string; readonly text: string } | undefined;
  readonly steps: readonly CertificateStep[];
  /** Undefined if the input isn't a certificate. */
  readonly certificate?: Certificate | undefined;
  readonly jobId?: Hex | undefined;
  /** The program and data that the certificate shows, verified to belong to the job. */
  readonly package?: Package | undefined;
  /** What ran. Undefined unless it's accepted or unanchored. */
  readonly program?: IdentifiedProgram | undefined;
  /** Where the seed came from, for a ready program that has one. */
  readonly draw?: VerifiedDraw | undefined;
  /** The data files that were fetched again with the same bytes. Undefined unless every origin of the job passed. */
  readonly origins?: readonly CheckedOrigin[] | undefined;
  /** Undefined if the input isn't a certificate. */
  readonly shows?: CertificateShows | undefined;
  /** The on-chain settlement. Undefined if the chain wasn't asked, or contradicts the certificate. */
  readonly settlement?: Settlement | undefined;
};
