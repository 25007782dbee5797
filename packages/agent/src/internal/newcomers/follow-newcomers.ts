import type { Address } from "@quorate/core/internal";
import type { MarketClient } from "@quorate/sdk";
import { verifyRecord } from "@quorate/sdk/internal";
import { listProviders } from "@quorate/sdk/internal/steps";
import type { AgentPorts } from "../runtime/agent-ports.ts";
import { listKnownAccounts, type RecordSettings } from "./known-accounts.ts";
import { ProvenNewcomers } from "./proven-newcomers.ts";

/** Reads newcomers' claims from relays, and verifies them on chain. A policy that accepts strangers needs neither. */
export function followNewcomers(
  settings: RecordSettings,
  {
    client,
    relays,
    clock,
    logger,
  }: Pick<AgentPorts, "relays" | "clock" | "logger"> & { readonly client: MarketClient },
): ProvenNewcomers | undefined {
  const { panel, finality } = settings.policy;
  if (panel.unknown === "accept") return undefined;

  const known = listKnownAccounts(settings, "others");
  return new ProvenNewcomers({
    known,
    listClaims: async () => {
      const online = (await listProviders(relays, { clock })).filter(({ isOnline }) => isOnline);
      return online.map(({ profile, references = [] }) => ({
        provider: profile.provider.toLowerCase() as Address,
        references,
      }));
    },
    verify: (claim) => verifyRecord({ ...client, agreement: finality.endpoints }, claim, known),
    clock,
    logger,
  });
}
