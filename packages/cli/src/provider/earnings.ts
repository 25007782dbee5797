import { formatGasMoney } from "@quorate/chain";
import type { Address } from "@quorate/core";
import { writeForSpreadsheets } from "@quorate/tables";
import { formatEther, formatUnits } from "viem";
import { readKeyAddress } from "../account/key-files.ts";
import { readToken, type Token } from "../chain/token.ts";
import type { Context } from "../framework/context.ts";
import { SHARED, safeWriteFile } from "../state/atomic-write.ts";
import { dataFolder, loadAgent, warnOfOldCopy } from "./agent-config.ts";
import { readProvider } from "./settings.ts";
import { withRpcTimeout } from "./status.ts";

const columns = ["week", "token", "jobs", "paid", "settlement fees", "bonds lost", "bonds on hold", "gas"] as const;

/** `provider earnings`: this agent's income and costs by week. */
export async function earnings(context: Context, { csv }: { readonly csv?: string }): Promise<void> {
  const { home, output } = context;
  const { readEarnings } = await loadAgent();
  const { provider, agentKey } = readProvider(home);
  const { chainId } = context.network().network;
  await warnOfOldCopy(context);
  const weeks = readEarnings(dataFolder(home), { provider, agent: readKeyAddress(home, agentKey) });
  const addresses = new Set(weeks.flatMap(({ tokens }) => tokens.map(({ token }) => token)));
  const known = new Map<Address, Token | undefined>();
  for (const address of addresses)
    known.set(address, await withRpcTimeout(readToken(context, address)).catch(() => undefined));

  if ([...known.values()].includes(undefined))
    output.warn("The node doesn't answer, so some tokens are shown by their address, in their smallest unit.");
  const amount = (token: Address, value: bigint): string => formatUnits(value, known.get(token)?.decimals ?? 0);
  const rows = weeks.flatMap(({ week, tokens, gas }) => {
    const money = tokens.map(({ token, jobs, ...amounts }) => [
      week,
      known.get(token)?.symbol ?? token,
      String(jobs),
      ...[amounts.paid, amounts.settlementFees, amounts.lost, amounts.onHold].map((value) => amount(token, value)),
      "",
    ]);
    return [...money, ...(gas === 0n ? [] : [[week, getNativeSymbol(chainId), "", "", "", "", "", formatEther(gas)]])];
  });
  if (csv !== undefined) safeWriteFile(csv, `\ufeff${writeForSpreadsheets([columns, ...rows])}`, SHARED);
  output.result({ weeks, ...(csv === undefined ? {} : { file: csv }) }, [
    ...(rows.length === 0 ? ["Nothing earned and nothing paid yet."] : alignColumns([columns, ...rows])),
    ...(weeks.some(({ tokens }) => tokens.some(({ settlementFees }) => settlementFees > 0n))
      ? [
          "Settlement fees are income, and go to the agent's own balance. To collect them, stop it and run: " +
            `quorate account withdraw all --account ${agentKey} --to ${provider}`,
        ]
      : []),
    ...(csv === undefined ? [] : [`Written to ${csv}.`]),
  ]);
}

function getNativeSymbol(chainId: number): string {
  return formatGasMoney(chainId, 0n).replace(/^0 /, "");
}

/** Aligns columns: the first two to the left, and numbers to the right. */
function alignColumns(lines: readonly (readonly string[])[]): readonly string[] {
  const widths = columns.map((_, column) => Math.max(...lines.map((cells) => (cells[column] ?? "").length)));
  return lines.map((cells) =>
    cells
      .map((cell, column) => (column < 2 ? cell.padEnd(widths[column] ?? 0) : cell.padStart(widths[column] ?? 0)))
      .join("  ")
      .trimEnd(),
  );
}
