import type { Address, Hex } from "@quorate/core/internal";
import { askTerminal, isAffirmative } from "../../account/passphrase.ts";
import type { Context } from "../../framework/context.ts";
import { readTrust, withoutProvider, writeTrust } from "../../state/trust-file.ts";
import { nameProviders, shortId } from "./progress.ts";

/**
 * Says which providers revealed a wrong result, and offers to deny them.
 *
 * @param terminal - Where to ask. Without one, the commands are printed.
 */
export async function offerToDeny(
  context: Pick<Context, "home" | "output" | "signal" | "next">,
  jobId: Hex,
  providers: readonly Address[],
  terminal: Parameters<typeof askTerminal>[0] | undefined,
): Promise<void> {
  const { home, output, signal } = context;
  const denied = readTrust(home).deny.map(({ provider }) => provider.toLowerCase());
  const dishonest = providers.filter((provider) => !denied.includes(provider.toLowerCase()));
  if (dishonest.length === 0) return;

  const names = nameProviders(context, dishonest);
  output.warn(`${names} gave a wrong result in job ${shortId(jobId)}: the program gives another one on this computer.`);

  // However the prompt ends, it doesn't change the command's outcome.
  const answer =
    terminal &&
    (await askTerminal(terminal, "Deny them, so that they're never chosen again? [y/N] ", signal).catch(() => ""));
  if (!isAffirmative(answer)) {
    for (const provider of dishonest)
      output.step(
        `to never use ${nameProviders(context, [provider])} again: ${context.next(`trust deny ${provider}`)}`,
      );
    return;
  }

  const policy = dishonest.reduce(withoutProvider, readTrust(home));
  const entries = dishonest.map((provider) => ({ provider, reason: `gave a wrong result in job ${shortId(jobId)}` }));
  writeTrust(home, { ...policy, deny: [...policy.deny, ...entries] });
  output.step(`Denied ${names}.`);
}
