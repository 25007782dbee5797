// Links as a reader has opened them, with certificates of a mock market.
import { jobIdOf, type Package } from "@quorate/core/internal";
import { findProgram, type Program } from "@quorate/programs";
import { testHash } from "@quorate/testkit";
import { type MockJobMarket, mockJobMarket } from "../client/mock/index.ts";
import { makePackage } from "../programs/make-package.ts";
import { type CheckLinkOptions, checkLink } from "../verify/check-link.ts";
import type { LinkAnnouncement } from "../verify/parse/announcement.ts";
import { type CertificateShows, parseCertificate } from "../verify/parse/certificate.ts";
import type { LinkResult, OpenedLink } from "../verify/read/read-link.ts";
import type { CheckedCertificate } from "../verify/verdict/types.ts";

export const market: MockJobMarket = mockJobMarket();
export const COUNT = findProgram("stv@1.2") as Program;

/** The count of that program's example. */
export const ELECTION: LinkAnnouncement = {
  ...market.accepts,
  requester: market.requester,
  name: "Board election",
  program: COUNT,
  settings: COUNT.example.options,
};

export type FoundResult = Extract<LinkResult, { state: "found" }>;

export function buildResult(
  pkg: Package,
  shows: CertificateShows = "everything",
  output: string | Uint8Array = "{}\n",
): FoundResult {
  const certificate = parseCertificate(market.certificate(output, { prepared: makePackage(pkg), shows }));
  return {
    state: "found",
    hash: testHash(1),
    recordedAt: 1,
    block: Uint8Array.of(1),
    certificate,
    jobId: jobIdOf(certificate.request, certificate),
  };
}

export function buildLink(announcement: LinkAnnouncement, results: readonly LinkResult[] = []): OpenedLink {
  return { link: { hash: testHash(3), key: `0x${"4".repeat(32)}` }, announcement, block: Uint8Array.of(0), results };
}

/** The verdict that a link's reader gets for one of its results. */
export async function checkLinkResult(
  opened: OpenedLink,
  result: LinkResult,
  options: CheckLinkOptions,
): Promise<CheckedCertificate> {
  const { results } = await checkLink(opened, options);
  return results[opened.results.indexOf(result)] as CheckedCertificate;
}
