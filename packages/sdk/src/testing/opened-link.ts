// Links as a reader has opened them, with certificates of a mock market.
import type { Package } from "@quorate/core";
import { findProgram, type Program } from "@quorate/programs";
import { testHash } from "@quorate/testkit";
import { type MockJobMarket, mockJobMarket } from "../client/mock/index.ts";
import { makePackage } from "../programs/make-package.ts";
import type { LinkAnnouncement } from "../verify/parse/announcement.ts";
import { type CertificateShows, parseCertificate } from "../verify/parse/certificate.ts";
import type { LinkResult, OpenedLink } from "../verify/read/read-link.ts";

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
  return { state: "found", hash: testHash(1), recordedAt: 1, block: Uint8Array.of(1), certificate, jobId: testHash(2) };
}

export function buildLink(announcement: LinkAnnouncement, results: readonly LinkResult[] = []): OpenedLink {
  return { link: { hash: testHash(3), key: `0x${"4".repeat(32)}` }, announcement, block: Uint8Array.of(0), results };
}
