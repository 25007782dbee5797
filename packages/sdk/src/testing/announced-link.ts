// A link that the fake chain's payer has announced, with certificates of a mock market.
import assert from "node:assert/strict";
import { jobIdOf, type Package } from "@quorate/core";
import { testDomain } from "@quorate/testkit";
import type { Hex } from "viem";
import { announce } from "../links/announce.ts";
import type { PublishClient } from "../links/publish-result.ts";
import { makePackage } from "../programs/make-package.ts";
import type { LinkAnnouncement } from "../verify/parse/announcement.ts";
import { type Certificate, type CertificateShows, parseCertificate } from "../verify/parse/certificate.ts";
import type { OpenedLink } from "../verify/read/read-link.ts";
import { examplePackage } from "./example-package.ts";
import { PAYER } from "./fake-chain.ts";
import { memoryRelays } from "./memory-relays.ts";
import { COUNT, ELECTION, market } from "./opened-link.ts";
import { RegistryChain } from "./registry-chain.ts";

export const OWN_ELECTION: LinkAnnouncement = { ...ELECTION, ...testDomain, requester: PAYER };

/** A settled job of the payer, as `publishResult` takes it. */
export type CertifiedJob = { readonly jobId: Hex; readonly showsData: boolean };

const certificates = new Map<Hex, Readonly<Record<string, Certificate>>>();

export function certifyJob(pkg: Package, output: string | Uint8Array = "{}\n"): CertifiedJob {
  const prepared = makePackage(pkg);
  const certify = (shows: CertificateShows): Certificate =>
    parseCertificate(market.certificate(output, { prepared, shows }));
  const [whole, partial] = [certify("everything"), certify("program")];

  // The mock market makes a new request each time.
  const request = { ...whole.request, requester: PAYER };
  const jobId = jobIdOf(request, whole);
  certificates.set(jobId, { everything: { ...whole, request }, program: { ...partial, request } });
  return { jobId, showsData: true };
}

export const FIRST_COUNT: CertifiedJob = certifyJob(await examplePackage(COUNT, { text: "1\nAda\nBela\n" }));
export const RECOUNT: CertifiedJob = certifyJob(await examplePackage(COUNT, { text: "1\nAda\nAda\n" }));

export type AnnouncedLink = OpenedLink & {
  readonly chain: RegistryChain;
  readonly context: PublishClient & { readonly relays: ReturnType<typeof memoryRelays> };
};

export async function setUpLink(announcement: LinkAnnouncement = OWN_ELECTION): Promise<AnnouncedLink> {
  const chain = new RegistryChain();
  const certify = async (jobId: Hex, { shows = "" } = {}): Promise<Certificate> =>
    certificates.get(jobId)?.[shows] ?? assert.fail(`There is no job ${jobId}.`);

  const context = { client: chain.keyClient, relays: memoryRelays(testDomain), requester: { certify } };
  return { ...(await announce(context, announcement)), chain, context };
}

export function listStates({ results }: OpenedLink): readonly string[] {
  return results.map(({ state }) => state);
}
