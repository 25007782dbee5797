// Step 1: what a certificate claims.
import { isQuorateError, jobIdOf, type MarketDomain, type Package } from "@quorate/core/internal";
import { programOfHash } from "@quorate/programs";
import type { Address, Hex } from "viem";
import { type IdentifiedProgram, identifyProgram } from "../../programs/identify/identify-program.ts";
import { toFixedDraw } from "../../programs/to-fixed-draw.ts";
import { type Failure, isFailure, refused } from "../findings.ts";
import { isDraw } from "./announcement.ts";
import { type Certificate, type CertificateShows, getShows, readCertificate } from "./certificate.ts";
import { type DrawClaim, parseDrawClaim } from "./draw-claim.ts";
import { openShown } from "./open-shown.ts";

/** A certificate's job. The files that it shows belong to its request, and nothing else is verified yet. */
export type ParsedJob = {
  readonly certificate: Certificate;
  readonly jobId: Hex;
  readonly shows: CertificateShows;
  /** Undefined if it only shows the result. */
  readonly pkg: Package | undefined;
  readonly program: IdentifiedProgram;
  /** Undefined unless a ready program with a seed ran: any other program may ignore the seed that it's given. */
  readonly draw: DrawClaim | undefined;
};

/** As much of a job as its reader sees. It may not have run yet. */
export type ShownJob = MarketDomain & {
  readonly requester: Address;
  readonly pkg: Package | undefined;
  readonly program: IdentifiedProgram;
  /** Whether these are all of its files. */
  readonly isWhole: boolean;
};

/** Parses an untrusted certificate, and opens the files that it shows. */
export async function parseJob(given: string | Certificate): Promise<ParsedJob | Failure> {
  // After a plain JSON.parse, byte fields are still strings.
  const isRead = typeof given === "object" && given?.result instanceof Uint8Array;
  const certificate = isRead
    ? given
    : readCertificate(typeof given === "string" ? given : JSON.stringify(given ?? null));
  if ("code" in certificate) return refused(certificate);

  const pkg = await openShown(certificate).catch(toMalformed);
  if (isFailure(pkg)) return pkg;

  const shows = getShows(certificate);
  const program = pkg ? identifyProgram(pkg, { isPartial: shows === "program" }) : ({ kind: "hidden" } as const);
  const draw = pkg && findDrawClaim(certificate, pkg, program);
  return { certificate, jobId: jobIdOf(certificate.request, certificate), shows, pkg, program, draw };
}

/** What the comparison sees of a certificate's job. */
export function toShownJob({ certificate: { chainId, market, request }, pkg, program, shows }: ParsedJob): ShownJob {
  return { chainId, market, requester: request.requester, pkg, program, isWhole: shows === "everything" };
}

function toMalformed(error: unknown): Failure {
  if (!isQuorateError(error)) throw error;
  // That message quotes the manifest's keys, which an attacker controls.
  if (error.code === "MANIFEST_MALFORMED") return refused({ code: "malformedManifest" });
  return refused({ code: "malformedPackage", detail: error.message });
}

function findDrawClaim(certificate: Certificate, pkg: Package, identified: IdentifiedProgram): DrawClaim | undefined {
  const program = identified.kind === "ready" ? programOfHash(identified.sha256) : undefined;
  if (program === undefined || !isDraw(program)) return undefined;

  const { chainId, request, result } = certificate;
  const listHash = getShows(certificate) === "everything" ? toFixedDraw(pkg, []).list : readListHash(result);
  return parseDrawClaim({ program, args: pkg.manifest.args, listHash, requester: request.requester, chainId });
}

/** Ready programs print the hash of the list that they drew from. */
function readListHash(result: Uint8Array): string {
  try {
    const { listHash } = JSON.parse(new TextDecoder().decode(result)) as { readonly listHash?: unknown };
    return String(listHash);
  } catch {
    return "";
  }
}
