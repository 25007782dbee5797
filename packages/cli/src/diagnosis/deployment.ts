import type { Deployment } from "@quorate/sdk/internal/directory";
import { fetchDeployments, findReplacement, getFingerprint, type Served } from "@quorate/sdk/internal/directory";
import { findDirectory } from "../directory/store.ts";
import type { Context } from "../framework/context.ts";
import type { Finding } from "./finding.ts";

export async function checkDeployment(context: Context): Promise<readonly Finding[]> {
  const own = findDirectory(context)?.deployment;
  if (own === undefined) return [];
  return await compareDeployments(own, await fetchDeployments(context.network().network.relays, context.signal));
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
