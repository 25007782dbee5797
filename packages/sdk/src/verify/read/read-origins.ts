import { quorumRead } from "@quorate/chain/internal";
import { equalBytes, untilAborted } from "@quorate/core/internal";
import type { PublicClient } from "viem";
import { type BalanceComparison, compareBalances } from "../../chain/origins/compare-balances.ts";
import { NoAnswer, type Obstacle, type OriginEndpoints } from "../../chain/origins/endpoints.ts";
import { CHECK_TIMEOUT_MS } from "../../chain/origins/outlook.ts";
import { type Mismatch, readTable, type TableFacts } from "../../chain/origins/read-table.ts";
import type { ChainOrigin, Origin } from "../../chain/origins/recipe.ts";
import { needsTokenHistory } from "../../chain/origins/variables.ts";
import type { ParsedJob } from "../parse/parse-job.ts";
import { parseRewardScope } from "../parse/reward-scope.ts";
import { readJobState } from "./read-settlement.ts";

/** What a token reports of the balances that a table gives. Undefined if the table can't give them. */
export type BalanceReading = BalanceComparison | { readonly obstacle: Obstacle } | undefined;

/** A table as the chain has it. */
export type ChainTable = TableFacts & { readonly bytes: Uint8Array; readonly confirmed: boolean };

/** What the chain has for one origin. */
export type OriginReading =
  | { readonly obstacle: Obstacle }
  | { readonly mismatch: Mismatch }
  | { readonly table: ChainTable; readonly balances?: BalanceReading }
  | { readonly isResult: boolean; readonly confirmed: boolean };

type Endpoints = OriginEndpoints & {
  readonly originRpc?: OriginEndpoints["rpc"];
  readonly rpc?: readonly string[] | undefined;
};

/**
 * Fetches a job's data again from its recipes, which are untrusted.
 *
 * @param connect Creates a client for the market's chain.
 * @throws Only the signal's reason.
 */
export async function readOrigins(
  job: ParsedJob,
  origins: readonly Origin[],
  connect: (signal: AbortSignal) => PublicClient,
  { client, rpc = [], originRpc = [], signal: given }: Endpoints,
): Promise<readonly OriginReading[]> {
  const timeout = AbortSignal.timeout(CHECK_TIMEOUT_MS);
  const signal = AbortSignal.any([timeout, ...(given === undefined ? [] : [given])]);
  const listUrls = (chainId: number): readonly string[] => [
    ...(typeof originRpc === "function" ? originRpc(chainId) : originRpc),
    ...(client === undefined ? rpc : []),
  ];
  // A custom transport may ignore the signal.
  const aborted = untilAborted(signal).then(() => ({ obstacle: "silent" }) as const);

  const readings: OriginReading[] = [];
  for (const origin of origins) {
    const reading = readOrigin(job, origin, connect(signal), { rpc: listUrls, client, signal }).catch(
      (error: unknown) => ({ obstacle: error instanceof NoAnswer ? error.obstacle : ("silent" as const) }),
    );
    const found = await Promise.race([reading, aborted]);
    given?.throwIfAborted();
    readings.push("obstacle" in found && timeout.aborted ? { obstacle: "tooLarge" } : found);
  }
  return readings;
}

async function readOrigin(
  { certificate: { market }, pkg, program }: ParsedJob,
  origin: Origin,
  client: PublicClient,
  endpoints: OriginEndpoints,
): Promise<OriginReading> {
  const bytes = pkg?.files.get(origin.file) as Uint8Array;
  if (origin.kind === "job") {
    const { value, sure } = await quorumRead(client, (reader) =>
      readJobState(reader, { ...origin, market, result: bytes }),
    );
    return { isResult: value.state === "settled", confirmed: sure };
  }

  const table = await readTable(origin, endpoints, bytes.length);
  if (typeof table === "string") return { mismatch: table };

  const needsBalances = program.kind === "ready" && needsTokenHistory(program) && equalBytes(table.bytes, bytes);
  return { table, balances: needsBalances ? await readBalances(origin, bytes, program.args, endpoints) : undefined };
}

/**
 * Asks a token for the balances that `holder-rewards` derives from a table, which the program can't do.
 *
 * @throws Only the signal's reason.
 */
export async function readBalances(
  origin: ChainOrigin,
  table: Uint8Array,
  args: readonly string[],
  endpoints: OriginEndpoints,
): Promise<BalanceReading> {
  const scope = parseRewardScope(origin, args);
  if (typeof scope === "string") return undefined;

  try {
    return await compareBalances(origin, table, scope, endpoints);
  } catch (error) {
    if (!(error instanceof NoAnswer)) throw error;
    return { obstacle: error.obstacle };
  }
}
