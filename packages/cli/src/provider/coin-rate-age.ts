// When each coin rate was set. Operators edit their policy by hand, so a date only holds for the rate it was saved with.
import { readFileSync } from "node:fs";
import { join } from "node:path";
import type { Address } from "@quorate/core/internal";
import * as z from "zod";
import type { Token } from "../chain/token.ts";
import { formatDuration } from "../input/units.ts";
import { getCoinSymbol } from "../server/coin-rate.ts";
import { safeWriteFile } from "../state/atomic-write.ts";
import { providerFolder } from "./settings.ts";

/** By the token's address in lowercase. `setAt` is in Unix seconds. */
const schema = z.object({
  version: z.literal(1),
  tokens: z.record(z.string(), z.object({ rate: z.string(), setAt: z.int() })),
});

/** A saved rate may lack `setAt`, as one that was edited by hand does. */
export type DatedCoinRate = { readonly rate: bigint; readonly setAt: number | undefined };

const getFile = (home: string): string => join(providerFolder(home), "coin-rates.json");

const getNow = (): number => Math.floor(Date.now() / 1_000);

/** A missing or damaged file only leaves the dates unknown. */
function readDates(home: string): z.infer<typeof schema>["tokens"] {
  try {
    return schema.parse(JSON.parse(readFileSync(getFile(home), "utf8"))).tokens;
  } catch {
    return {};
  }
}

/** Notes that the operator has set or confirmed a rate just now. */
export function dateCoinRate(home: string, token: Address, rate: bigint | undefined): void {
  if (rate === undefined) return;

  const tokens = { ...readDates(home), [token.toLowerCase()]: { rate: String(rate), setAt: getNow() } };
  safeWriteFile(getFile(home), `${JSON.stringify({ version: 1, tokens }, null, 2)}\n`);
}

/** Undefined without a rate, or for a rate of zero, which ignores gas. */
export function findCoinRateDate(home: string, token: Address, rate: bigint | undefined): DatedCoinRate | undefined {
  if (!rate) return undefined;

  const saved = readDates(home)[token.toLowerCase()];
  return { rate, setAt: saved?.rate === String(rate) ? saved.setAt : undefined };
}

/** A line of `provider status`. */
export function describeCoinRate(
  chainId: number,
  token: Pick<Token, "format" | "symbol">,
  { rate, setAt }: DatedCoinRate,
): string {
  const age = setAt === undefined ? "of unknown age" : `set ${formatDuration(getNow() - setAt)} ago`;
  const update = `quorate provider setup --token ${token.symbol} --coin-rate AMOUNT`;
  return `Rate      ${token.format(rate)} per ${getCoinSymbol(chainId)}, ${age}. To update it: ${update}`;
}
