import { readFileSync } from "node:fs";
import { type Address, addressSetting, decodeText } from "@quorate/core/internal";
import type { FoundingProvider } from "@quorate/sdk/internal";
import { parsePolicy, setJsonValue } from "@quorate/service/internal";
import { isAddressEqual } from "viem";
import * as z from "zod";
import { safeWriteFile } from "../state/atomic-write.ts";
import { getFirstPanelPolicy } from "./panel.ts";
import { policyFile, readProvider } from "./settings.ts";

/** The agent's own schema would need a Node with SQLite. */
const panelSchema = z.object({
  tokens: z.record(z.string(), z.unknown()),
  panel: z
    .object({
      known: z.array(z.object({ organization: z.string(), providers: z.array(addressSetting) })).default([]),
      deny: z.array(addressSetting).default([]),
    })
    .prefault({}),
});

/** Adds confirmed founders to the policy's `panel.known`, and removes former ones. The operator's own entries stay. */
export function updateKnown(
  home: string,
  marketTokens: readonly Address[],
  founders: readonly FoundingProvider[],
  dropped: readonly FoundingProvider[],
): void {
  const file = policyFile(home);
  const text = decodeText(readFileSync(file));
  const { tokens, panel } = parsePolicy(text, file, panelSchema);

  // The provider may work in another network of this state folder.
  const takes = (token: Address): boolean => Object.keys(tokens).some((own) => isAddressEqual(own as Address, token));
  if (!marketTokens.some(takes)) return;

  const listed = panel.known.flatMap(({ organization: name, providers }) =>
    providers.map((provider) => ({ provider, name })),
  );
  const kept = listed.filter(({ provider }) => !includes(dropped, provider));
  const decided = [...kept, ...panel.deny.map((provider) => ({ provider }))];
  const added = founders.filter(({ provider }) => !includes(decided, provider));
  if (added.length === 0 && kept.length === listed.length) return;

  const next = getFirstPanelPolicy({ foundingProviders: [...kept, ...added] }, readProvider(home).provider);
  // Accepting strangers is only a choice for an operator who knew someone.
  const isFirst = listed.length === 0 && next.known.length > 0;
  const withKnown = setJsonValue(text, ["panel", "known"], next.known);
  safeWriteFile(file, isFirst ? setJsonValue(withKnown, ["panel", "unknown"], next.unknown) : withKnown);
}

function includes(list: readonly { readonly provider: Address }[], account: Address): boolean {
  return list.some(({ provider }) => isAddressEqual(provider, account));
}
