import type { FoundingProvider } from "@quorate/sdk/internal";
import { isAddressEqual } from "viem";
import { askTerminal, isAffirmative } from "../account/passphrase.ts";
import type { Context } from "../framework/context.ts";
import { readTrust, writeTrust } from "../state/trust-file.ts";

/** The founding providers that are on neither list. An earlier decision about one always stands. */
export function listUndecidedFounders(
  home: string,
  founders: readonly FoundingProvider[],
): readonly FoundingProvider[] {
  const { allow, deny } = readTrust(home);
  return founders.filter(
    ({ provider }) => ![...allow, ...deny].some((entry) => isAddressEqual(entry.provider, provider)),
  );
}

/** Asks a newcomer at a terminal whether to trust the founding providers. `--yes` never answers this. */
export async function offerFounders(context: Context): Promise<void> {
  const { home, output, signal } = context;
  const { accept, allow } = readTrust(home);
  const isNewcomer = accept === "allow-list" && allow.length === 0;
  if (!isNewcomer || !process.stdin.isTTY || output.json) return;

  const founders = listUndecidedFounders(home, context.network().network.foundingProviders ?? []);
  if (founders.length === 0) return;

  output.step("You don't trust any provider yet. These founded the network:");
  for (const { provider, name } of founders) output.step(`  ${provider}  ${name}`);

  const question = "Trust them to read the programs and data of your jobs? [y/N] ";
  const answer = await askTerminal({ input: process.stdin, output: process.stderr }, question, signal);
  if (isAffirmative(answer)) allowFounders(home, founders);
}

export function allowFounders(home: string, founders: readonly FoundingProvider[]): void {
  const policy = readTrust(home);
  const entries = founders.map(({ provider, name }) => ({ provider, organization: name }));
  writeTrust(home, { ...policy, allow: [...policy.allow, ...entries] });
}
