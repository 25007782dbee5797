import type { Address } from "@quorate/core/internal";
import { writeForSpreadsheets } from "@quorate/tables/internal";
import { formatEther, formatUnits } from "viem";
import { withRpcTimeout } from "../chain/rpc-timeout.ts";
import { readToken, type Token } from "../chain/token.ts";
import type { Context } from "../framework/context.ts";
import { SHARED, safeWriteFile } from "../state/atomic-write.ts";
import { getCoinSymbol } from "./coin-rate.ts";
import { type GasToken, getNetEarnings, type Week } from "./net-earnings.ts";

type Layout<Sums> = {
  /** The columns between the token and the gas. */
  readonly headings: readonly string[];
  /** Counts are numbers, and amounts are in base units. */
  readonly getCells: (sums: Sums) => readonly (number | bigint)[];
  readonly role: "provider" | "data-provider";
  /** Without one, there is no net figure. */
  readonly gasToken: GasToken | undefined;
  readonly notes?: readonly string[];
  /** A file to write the table to. */
  readonly csv: string | undefined;
};

/** Prints a server's income and costs by week. */
export async function showEarnings<Sums extends Week["tokens"][number]>(
  context: Context,
  weeks: readonly Week<Sums>[],
  { headings, getCells, role, gasToken, notes = [], csv }: Layout<Sums>,
): Promise<void> {
  const { output } = context;
  const { chainId } = context.network().network;
  const columns = ["week", "token", ...headings, "gas", ...(gasToken ? ["net"] : [])];
  const coin = getCoinSymbol(chainId);

  const addresses = new Set(weeks.flatMap(({ tokens }) => tokens.map(({ token }) => token)));
  if (gasToken) addresses.add(gasToken.token);
  const known = new Map<string, Token | undefined>();
  for (const address of addresses)
    known.set(address.toLowerCase(), await withRpcTimeout(readToken(context, address)).catch(() => undefined));

  if ([...known.values()].includes(undefined))
    output.warn("The RPC endpoint doesn't answer, so some tokens are shown by their address, in their smallest unit.");
  const symbol = (token: Address): string => known.get(token.toLowerCase())?.symbol ?? token;
  const amount = (token: Address, value: bigint): string =>
    formatUnits(value, known.get(token.toLowerCase())?.decimals ?? 0);

  const netted = weeks.map((week) => ({ ...week, net: gasToken && getNetEarnings(week, gasToken) }));
  const blanks = headings.map(() => "");
  const rows = netted.flatMap(({ week, tokens, gas, net }) => {
    const getNet = (token: Address): string[] =>
      net ? [amount(token, net[token.toLowerCase() as Address] ?? 0n)] : [];
    const lines = tokens.map((sums) => [
      week,
      symbol(sums.token),
      ...getCells(sums).map((value) => (typeof value === "number" ? String(value) : amount(sums.token, value))),
      "",
      ...getNet(sums.token),
    ]);
    if (gas === 0n) return lines;

    const hasOnlyCosts = gasToken && !tokens.some(({ token }) => token.toLowerCase() === gasToken.token);
    if (hasOnlyCosts) lines.push([week, symbol(gasToken.token), ...blanks, "", ...getNet(gasToken.token)]);
    return [...lines, [week, coin, ...blanks, formatEther(gas), ...(net ? [""] : [])]];
  });

  const rate = gasToken && `${amount(gasToken.token, gasToken.coinRate)} ${symbol(gasToken.token)}`;
  const basis = rate
    ? `Net is after lost bonds and gas, at your current rate of ${rate} per ${coin}.`
    : `To see this net of gas, say what 1 ${coin} is worth: ${context.next(`${role} setup --coin-rate AMOUNT`)}`;

  if (csv !== undefined) safeWriteFile(csv, `\ufeff${writeForSpreadsheets([columns, ...rows])}`, SHARED);
  output.result({ weeks: netted, ...(csv === undefined ? {} : { file: csv }) }, [
    ...(rows.length === 0 ? ["Nothing earned and nothing paid yet."] : [...alignColumns([columns, ...rows]), basis]),
    ...notes,
    ...(csv === undefined ? [] : [`Written to ${csv}.`]),
  ]);
}

/** Aligns columns: the first two to the left, and numbers to the right. */
function alignColumns(lines: readonly (readonly string[])[]): readonly string[] {
  const widths = (lines[0] ?? []).map((_, column) => Math.max(...lines.map((cells) => (cells[column] ?? "").length)));
  return lines.map((cells) =>
    cells
      .map((cell, column) => (column < 2 ? cell.padEnd(widths[column] ?? 0) : cell.padStart(widths[column] ?? 0)))
      .join("  ")
      .trimEnd(),
  );
}
