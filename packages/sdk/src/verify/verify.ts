// The one verifier. Every front end shows its verdict, on a certificate and on a link's result alike.
import type { Address } from "viem";
import type { PackageRunner } from "../programs/preview-package.ts";
import { compareChain, listCaveats } from "./compare/compare-chain.ts";
import { compareJob } from "./compare/compare-job.ts";
import type { RequiredLink } from "./compare/link.ts";
import { isFailure, refused } from "./findings.ts";
import { type CertificateAccepts, parseRequiredOrigins } from "./parse/accepts.ts";
import type { Certificate } from "./parse/certificate.ts";
import { parseJob, toShownJob } from "./parse/parse-job.ts";
import { type ChainOptions, readChain } from "./read/read-chain.ts";
import { rerun } from "./rerun.ts";
import { acceptJob, rejectJob } from "./verdict/give-verdict.ts";
import type { CheckedCertificate } from "./verdict/types.ts";
import { type CertificateWording, certificateWording } from "./wording/wording.ts";

/** Options of `checkCertificate`. */
export type CheckCertificateOptions = ChainOptions & {
  /**
   * The market that you trust, and any other requirements. Anyone can deploy a market that accepts whatever they like.
   */
  readonly accepts: CertificateAccepts;
  /** Your trust list. Unlike `accepts.providers`, it only decides whether the verdict warns of unknown providers. */
  readonly knownProviders?: readonly Address[] | undefined;
  /**
   * Reruns the program locally, if the certificate shows it and its data. Pass a runner to use a separate process, for
   * example. Default false.
   */
  readonly again?: boolean | PackageRunner | undefined;
  /** A translation of the verdict's texts. */
  readonly wording?: CertificateWording | undefined;
  readonly signal?: AbortSignal | undefined;
};

/** Parses a certificate, reads the chain, compares both with the requirements, and gives the verdict. */
export async function verify(
  given: string | Certificate,
  options: CheckCertificateOptions,
  link?: RequiredLink,
): Promise<CheckedCertificate> {
  const { knownProviders, again, signal, wording = certificateWording } = options;
  const accepts = { ...options.accepts, origins: parseRequiredOrigins(options.accepts) };

  // 1. Parse.
  const job = await parseJob(given);
  if (isFailure(job)) return rejectJob({}, "here", job, wording);

  // The half of step 3 that needs no chain goes first, so that a stranger's certificate causes no request.
  const compared = await compareJob(toShownJob(job), { accepts, link });
  if (isFailure(compared)) return rejectJob({ job }, "here", compared, wording);

  // 2. Read the chain.
  const origins = compared.origins?.state === "claimed" ? compared.origins.origins : [];
  const reading = await readChain(job, origins, options);

  // 3. Compare.
  const chain = await compareChain(job, compared, reading, { knownProviders, link });
  const found = { job, compared, chain };
  if (chain.stop !== undefined) return rejectJob(found, chain.stop.step, chain.stop.failure, wording);

  const run = again ? await rerun(job, typeof again === "function" ? again : undefined, signal) : undefined;
  if (run?.outcome === "different") return rejectJob(found, "again", refused({ code: "rerunDiffers" }), wording);

  // 4. Give the verdict.
  const notRun = run === undefined || run.outcome === "same" ? [] : [{ code: "notRunAgain" } as const];
  const caveats = [...listCaveats(compared, chain, link), ...notRun];
  return acceptJob({ ...found, link, run, caveats }, wording);
}
