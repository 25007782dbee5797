import { FatalError, foundingProvidersSetting } from "@quorate/core/internal";
import type { FoundingProvider } from "@quorate/sdk/internal";
import { parseAddress } from "../input/units.ts";
import type { Network } from "../state/config.ts";

/**
 * Reads the values of `--founding-provider`.
 *
 * @throws FatalError `USAGE_NETWORK`, `USAGE_ADDRESS`
 */
export function parseFounders(texts: readonly string[]): readonly FoundingProvider[] {
  if (texts.length === 1 && texts[0] === "none") return [];
  const invalid = (why: string | undefined): FatalError =>
    new FatalError(
      "USAGE_NETWORK",
      `--founding-provider can't be used: ${why}. Write each one as "Fennel Farm=0x…", or "none" to remove all.`,
    );
  const { data, error } = foundingProvidersSetting.safeParse(
    texts.map((text) => {
      const at = text.lastIndexOf("=");
      if (at < 1) throw invalid(`"${text}" needs a name and an address`);
      return { provider: parseAddress(text.slice(at + 1), "--founding-provider"), name: text.slice(0, at) };
    }),
  );
  if (data === undefined) throw invalid(error.issues[0]?.message);
  return data;
}

/** The lines that show a network's founding providers. The address comes first, since anyone can choose a name. */
export function describeFounders({ foundingProviders = [] }: Pick<Network, "foundingProviders">): string[] {
  if (foundingProviders.length === 0) return [];
  return [
    "Founding providers, which new providers and SDK clients trust by default:",
    ...foundingProviders.map(({ provider, name }) => `  ${provider}  ${name}`),
  ];
}
