// The table of presets in docs/reference/chains.md.
import { chains, getTiming, tokensOf } from "@quorate/chain/internal";
import { code, table } from "./markdown.ts";

/** Each built-in chain's waits and tokens. */
export function renderPresets(): string {
  const rows = chains.map(({ name, chainId, blockMs }) => {
    const { confirmation, finality } = getTiming(chainId).seconds;
    const symbols = tokensOf(chainId).map(({ symbol }) => symbol);
    return [code(name), ...[blockMs / 1_000, confirmation, finality].map(String), symbols.join(", ")];
  });
  return `${table(["Network", "Block time (s)", "Confirmed (s)", "Final (s)", "Tokens"], rows)}\n`;
}
