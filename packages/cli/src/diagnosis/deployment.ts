import { type NetworkFile, parseNetworkFile } from "@quorate/sdk/internal";
import type { Deployment, Listing } from "@quorate/sdk/internal/directory";
import { fetchDeployments, findReplacement, getFingerprint, type Served } from "@quorate/sdk/internal/directory";
import { listNetworkTokens } from "../chain/token.ts";
import { findDirectory } from "../directory/store.ts";
import type { Context } from "../framework/context.ts";
import { describeVoters } from "../launch/describe-roster.ts";
import type { Finding } from "./finding.ts";

export async function checkDeployment(context: Context): Promise<readonly Finding[]> {
  const directory = findDirectory(context);
  if (directory === undefined) return [];
  if (directory.listing !== undefined) return checkListing(context, directory.listing);

  const served = await fetchDeployments(context.network().network.relays, context.signal);
  const text = "The market depends on its launcher's key. The launcher can end that with: quorate network adopt";
  return [
    ...(await compareDeployments(directory.deployment, served)),
    { status: "warning", subject: "founders", text },
  ];
}

function checkListing(context: Context, listing: Listing): readonly Finding[] {
  const { network } = context.network();
  const status = listing.voters.length < 3 ? "warning" : "ok";
  const voters: Finding = { status, subject: "founders", text: describeVoters(listing) };

  const listed = parseNetworkFile(listing.network);
  const getContracts = (file: NetworkFile) => [file.queryMarket, file.jobOrders, ...listNetworkTokens(file)];
  if (getContracts(listed).every((address) => address === undefined || getContracts(network).includes(address)))
    return [voters];

  const join = context.next(`join ${network.relays[0]}/join/${listing.fingerprint}`);
  const text = `The market has contracts or tokens that you don't. To verify and add them: ${join}`;
  return [voters, { status: "warning", subject: "deployment", text }];
}

/** Reports a newer deployment than this member's, and each server that doesn't hand out the newest. */
export async function compareDeployments(own: Deployment, served: readonly Served[]): Promise<readonly Finding[]> {
  const newer = await findReplacement(own, served);
  const current = getFingerprint(newer?.deployment ?? own);
  const findings = served
    .filter(({ deployment }) => getFingerprint(deployment) !== current)
    .map(
      ({ server }): Finding => ({
        status: "warning",
        subject: `server ${server}`,
        text: "It hands out another deployment than the current one. Its operator has to join with the current link, and restart it.",
      }),
    );
  if (newer === undefined) return findings;

  const text = `The launcher has replaced yours, so your keys may be outdated. Run: quorate join ${newer.link}`;
  return [{ status: "warning", subject: "deployment", text }, ...findings];
}
