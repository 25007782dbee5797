import { existsSync } from "node:fs";
import { join } from "node:path";
import { FatalError } from "@quorate/core";
import { type Address, isAddressEqual } from "viem";
import type { Membership } from "../market/directory/apply-news.ts";
import { parseTrustPolicy, type TrustPolicy } from "../market/trust/policy.ts";
import { type FoundNetwork, readJsonFile } from "./find-network.ts";

/** Addresses of providers, a trust policy, or the path of its file. */
export type Trust = readonly Address[] | string | { readonly version: 1; readonly [member: string]: unknown };

/**
 * Chooses whom to trust: `trust`, else the trust list next to a named network, else the network's founding providers.
 *
 * @throws FatalError `TRUST_POLICY_INVALID`, `USAGE_FILE`
 */
export function resolveTrust(
  trust: Trust | undefined,
  { network, folder }: FoundNetwork,
): Pick<Membership, "trustPolicy" | "founders"> {
  if (trust !== undefined) return { trustPolicy: parseTrust(trust), founders: "ignore" };

  const file = folder && join(folder, "trust.json");
  const saved = parseTrustPolicy(file && existsSync(file) ? readJsonFile(file) : { version: 1 });
  if (trustsSomeone(saved)) return { trustPolicy: saved, founders: "narrow" };

  const allow = (network.foundingProviders ?? []).map(({ provider, name }) => ({ provider, organization: name }));
  // The owner of a state folder confirms new founders on the command line.
  return { trustPolicy: { ...saved, allow }, founders: folder === undefined ? "follow" : "narrow" };
}

function parseTrust(trust: Trust): TrustPolicy {
  if (Array.isArray(trust)) return parseTrustPolicy({ version: 1, allow: trust.map((provider) => ({ provider })) });
  return parseTrustPolicy(typeof trust === "string" ? readJsonFile(trust) : trust);
}

function trustsSomeone({ accept, allow }: TrustPolicy): boolean {
  return accept !== "allow-list" || allow.length > 0;
}

/**
 * Refuses a policy under which no job could get a provider. Queries don't need one, so connecting doesn't check this.
 *
 * @throws FatalError `TRUST_MISSING`
 */
export function requireTrust(policy: TrustPolicy): void {
  const allow = policy.allow.filter(
    ({ provider }) => !policy.deny.some((denied) => isAddressEqual(denied.provider, provider)),
  );
  if (trustsSomeone({ ...policy, allow })) return;
  throw new FatalError(
    "TRUST_MISSING",
    "You don't trust any provider on this network yet. " +
      'Providers read your program and data, so name them: connect({ trust: ["0x…", "0x…", "0x…"] }). ' +
      "Nothing was requested or paid.",
  );
}
