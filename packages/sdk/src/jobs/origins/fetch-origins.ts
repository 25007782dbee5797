import { FatalError, RetryableError } from "@quorate/core";
import { checkOptions, type OptionNames } from "@quorate/core/internal";
import type { Hex } from "viem";
import {
  askEndpoints,
  MAX_REQUESTS,
  NoAnswer,
  type OriginEndpoints,
  RangeTooLong,
  readFinalBlock,
  readHeader,
} from "../../chain/origins/endpoints.ts";
import { estimateCheckRequests, findCheckWarning } from "../../chain/origins/outlook.ts";
import { readTable } from "../../chain/origins/read-table.ts";
import {
  type ChainOrigin,
  type JobRecipe,
  type Origin,
  type OriginRecipe,
  parseJobRecipes,
} from "../../chain/origins/recipe.ts";
import type { Certificate } from "../../verify/parse/certificate.ts";
import { describeTable, listChainCaveats } from "../../verify/verdict/describe-origins.ts";
import { originWording as wording } from "../../verify/wording/origins.ts";

/** Options of {@link fetchOrigins}. */
export type FetchOriginsOptions = OriginEndpoints & {
  /** Gets an earlier job's result for a `job` recipe, usually with `requester.certify`. */
  readonly certify?: ((jobId: Hex) => Promise<Pick<Certificate, "result" | "resultKey">>) | undefined;
  /** By chain ID, the block for recipes that name none. Default: the latest final one. */
  readonly blocks?: Readonly<Record<string, number>> | undefined;
  /** Told if readers may be unable to check an origin, before it's fetched where possible. */
  readonly onWarning?: ((message: string) => void) | undefined;
};

/** A data file with its origin. */
export type FetchedOrigin = {
  readonly origin: Origin;
  readonly bytes: Uint8Array;
  /** What the file holds, for people. */
  readonly description: string;
};

const MAX_TABLE_BYTES = 64 * 1_048_576;

// Kept apart from the files, which callers may log or store: an endpoint's URL can hold an API key.
/** A table that was read from a chain, and where. */
type ChainTable = {
  readonly origin: ChainOrigin;
  readonly bytes: Uint8Array;
  readonly isFromCreation: boolean;
  readonly endpoints: OriginEndpoints;
};

const chainTables = new WeakMap<FetchedOrigin, ChainTable>();

/** Finds where {@link fetchOrigins} read a file, so that a program's own checks can ask the same endpoints. */
export function findChainTable(fetched: FetchedOrigin): ChainTable | undefined {
  return chainTables.get(fetched);
}

const FETCH_ORIGINS_OPTIONS: OptionNames<FetchOriginsOptions> = {
  rpc: true,
  client: true,
  signal: true,
  certify: true,
  blocks: true,
  onWarning: true,
};

/**
 * Fetches data files from their recipes. If two RPC endpoints answer, they must agree. Recipes without a block share
 * their chain's latest final one. Pass the files to `loadProgram` as `origins`.
 *
 * @throws FatalError `ORIGIN_INVALID`, `ORIGIN_MISMATCH`, `ORIGIN_TOO_LARGE`; RetryableError `ORIGIN_UNAVAILABLE`, with
 *   `details.reason`; what `certify` throws.
 */
export async function fetchOrigins(
  recipes: readonly OriginRecipe[],
  options: FetchOriginsOptions,
): Promise<readonly FetchedOrigin[]> {
  checkOptions("fetchOrigins", options, FETCH_ORIGINS_OPTIONS);
  const blocks = { ...options.blocks };
  const fetched: FetchedOrigin[] = [];

  // One timeout covers all origins of a check, so their requests add up.
  let checkRequests = 0;
  let checkWarning: string | undefined;
  const warnOfSlowCheck = (file: string, requests: number): void => {
    if (checkWarning !== undefined) return;
    checkWarning = findCheckWarning(file, requests);
    if (checkWarning !== undefined) options.onWarning?.(checkWarning);
  };

  for (const recipe of parseJobRecipes(recipes)) {
    if (recipe.kind === "job") {
      fetched.push(await fetchJobResult(recipe, options));
      continue;
    }
    const { chainId, file } = recipe;
    try {
      const block = recipe.block ?? blocks[chainId] ?? (await findFinalBlock(chainId, options));
      if (recipe.block === undefined) blocks[chainId] = block;
      if (recipe.kind === "events" && block < (recipe.fromBlock ?? 0)) throw new NoAnswer("notFinal");
      const blockHash = recipe.blockHash ?? (await findBlockHash(chainId, block, options));
      const origin = { ...recipe, block, blockHash } as ChainOrigin;

      for (const caveat of listChainCaveats(origin, wording)) options.onWarning?.(`${file}: ${caveat}`);
      warnOfSlowCheck(file, checkRequests + estimateCheckRequests(origin));

      const table = await readTable(origin, options, MAX_TABLE_BYTES);
      if (typeof table === "string") throw mismatch(file, wording.mismatches[table]);
      if (table.bytes.length > MAX_TABLE_BYTES) throw new NoAnswer("tooLarge");

      const data = { origin, bytes: table.bytes, description: describeTable(origin, table, wording) };
      chainTables.set(data, { ...table, origin, endpoints: options });
      fetched.push(data);

      checkRequests += estimateCheckRequests(origin, table.rows);
      warnOfSlowCheck(file, checkRequests);
    } catch (cause) {
      throw cause instanceof NoAnswer ? toFetchError(file, chainId, cause) : cause;
    }
  }
  return fetched;
}

function toFetchError(file: string, chainId: number, cause: NoAnswer): FatalError | RetryableError {
  const failure = `${file} can't be fetched from chain ${chainId}.`;
  if (cause instanceof RangeTooLong) {
    const { blocks, logRange } = cause.details;
    return new FatalError(
      "ORIGIN_TOO_LARGE",
      `${failure} It spans ${blocks} blocks, and your RPC endpoint searches ${logRange} at a time, so it would take ` +
        `over ${MAX_REQUESTS} requests. Use an endpoint that allows wider block ranges, or narrow the recipe.`,
      { cause, details: cause.details },
    );
  }

  const message = `${failure} ${wording.obstacles[cause.obstacle]}`;
  return cause.obstacle === "tooLarge"
    ? new FatalError("ORIGIN_TOO_LARGE", `${message} Or narrow the recipe.`, { cause })
    : new RetryableError("ORIGIN_UNAVAILABLE", message, { cause, details: { reason: cause.obstacle } });
}

/** The latest block that is final at both endpoints, so that both can confirm the data. */
async function findFinalBlock(chainId: number, endpoints: OriginEndpoints): Promise<number> {
  return Math.min(...(await askEndpoints(endpoints, chainId, (send) => readFinalBlock(send, 0))));
}

async function findBlockHash(chainId: number, block: number, endpoints: OriginEndpoints): Promise<Hex> {
  const [{ hash }] = await askEndpoints(endpoints, chainId, async (send) => {
    await readFinalBlock(send, block);
    return await readHeader(send, block);
  });
  return hash;
}

async function fetchJobResult(
  recipe: JobRecipe & { readonly file: string },
  { certify }: FetchOriginsOptions,
): Promise<FetchedOrigin> {
  const { file, jobId } = recipe;
  if (certify === undefined)
    throw new FatalError("ORIGIN_INVALID", `${file} is the result of a job. Pass certify, so that it can be fetched.`);
  const { result, resultKey } = await certify(jobId);
  if ((recipe.resultKey ?? resultKey) !== resultKey) throw mismatch(file, "Its resultKey isn't this job's.");
  return { origin: { ...recipe, resultKey }, bytes: result, description: `${file} is the result of job ${jobId}.` };
}

function mismatch(file: string, why: string): FatalError {
  return new FatalError("ORIGIN_MISMATCH", `The recipe of ${file} doesn't match the chain. ${why} Correct the recipe.`);
}
