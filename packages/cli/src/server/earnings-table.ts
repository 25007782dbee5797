import { formatGasMoney } from "@quorate/chain";
import type { Address } from "@quorate/core";
import { writeForSpreadsheets } from "@quorate/tables";
import { formatEther, formatUnits } from "viem";
import { readToken, type Token } from "../chain/token.ts";
import type { Context } from "../framework/context.ts";
import { withRpcTimeout } from "../provider/status.ts";
import { SHARED, safeWriteFile } from "../state/atomic-write.ts";

type Week<Sums> = { readonly week: string; readonly tokens: readonly Sums[]; readonly gas: bigint };

type Layout<Sums> = {
  /** The columns between the token and the gas. */
  readonly headings: readonly string[];
  /** Counts are numbers, and amounts are in base units. */
  readonly getCells: (sums: Sums) => readonly (number | bigint)[];
  readonly notes?: readonly string[];
  /** A file to write the table to. */
  readonly csv: string | undefined;
};

/** Prints a server's income and costs by week. */
export async function showEarnings<Sums extends { readonly token: Address }>(
  context: Context,
  weeks: readonly Week<Sums>[],
  { headings, getCells, notes = [], csv }: Layout<Sums>,
): Promise<void> {
  const { output } = context;
  const { chainId } = context.network().network;
  const columns = ["week", "token", ...headings, "gas"];

  const addresses = new Set(weeks.flatMap(({ tokens }) => tokens.map(({ token }) => token)));
  const known = new Map<Address, Token | undefined>();
  for (const address of addresses)
    known.set(address, await withRpcTimeout(readToken(context, address)).catch(() => undefined));

  if ([...known.values()].includes(undefined))
    output.warn("The node doesn't answer, so some tokens are shown by their address, in their smallest unit.");
  const amount = (token: Address, value: bigint): string => formatUnits(value, known.get(token)?.decimals ?? 0);
  const rows = weeks.flatMap(({ week, tokens, gas }) => {
    const money = tokens.map((sums) => [
      week,
      known.get(sums.token)?.symbol ?? sums.token,
      ...getCells(sums).map((value) => (typeof value === "number" ? String(value) : amount(sums.token, value))),
      "",
    ]);
    return [
      ...money,
      ...(gas === 0n ? [] : [[week, getNativeSymbol(chainId), ...headings.map(() => ""), formatEther(gas)]]),
    ];
  });
  if (csv !== undefined) safeWriteFile(csv, `\ufeff${writeForSpreadsheets([columns, ...rows])}`, SHARED);
  output.result({ weeks, ...(csv === undefined ? {} : { file: csv }) }, [
    ...(rows.length === 0 ? ["Nothing earned and nothing paid yet."] : alignColumns([columns, ...rows])),
    ...notes,
    ...(csv === undefined ? [] : [`Written to ${csv}.`]),
  ]);
}

function getNativeSymbol(chainId: number): string {
  return formatGasMoney(chainId, 0n).replace(/^0 /, "");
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
