import { FatalError } from "@quorate/core";
import { endpointName } from "@quorate/core/internal";
import {
  type FetchedOrigin,
  fetchOrigins,
  type OriginRecipe,
  parseOriginRecipe,
  requireOriginBlocks,
} from "@quorate/sdk/internal";
import { fetchOriginsForRun, type RunOrigins } from "@quorate/sdk/internal/jobs";
import type { Context } from "../../framework/context.ts";
import { readJsonFile } from "../../input/json-file.ts";

/** Options for data that has an origin. */
export type OriginOptions = { readonly origin?: readonly string[] | undefined; readonly originRpc?: readonly string[] };

const loadClient = () => import("../client.ts");

/**
 * Reads the files of `--origin`.
 *
 * @throws FatalError `USAGE_FILE`, `ORIGIN_INVALID`
 */
export function readRecipes({ origin }: OriginOptions): readonly OriginRecipe[] | undefined {
  return origin?.map((file) => readJsonFile(file, "recipe", parseOriginRecipe));
}

/**
 * Finds the user's endpoints for a chain: `--origin-rpc`, then those of their networks.
 *
 * @param except - A chain whose endpoints the command already has.
 * @throws FatalError `USAGE_NETWORK`
 */
export function getOriginRpc(
  { config, options }: Context,
  { originRpc = [] }: OriginOptions,
  except?: number,
): (chainId: number) => readonly string[] {
  const bad = originRpc.find((url) => !/^https?:/i.test(url) || !URL.canParse(url));
  if (bad !== undefined)
    throw new FatalError(
      "USAGE_NETWORK",
      `--origin-rpc "${endpointName(bad)}" isn't a URL. It starts with http:// or https://.`,
    );
  const selected = config.networks[options.network ?? config.network ?? ""];
  return (chainId) => {
    // Two networks can share a chain ID without sharing a chain, as local ones do.
    const networks = selected?.chainId === chainId ? [selected] : Object.values(config.networks);
    const own = networks.filter((network) => network.chainId === chainId && chainId !== except);
    return [...originRpc, ...own.flatMap(({ rpc }) => rpc)];
  };
}

/**
 * Fetches the files of `--origin`, and says what they hold.
 *
 * @param fixedFor - What needs each recipe to name its block, if anything.
 */
export async function fetchData(
  context: Context,
  options: OriginOptions,
  fixedFor?: string,
): Promise<readonly FetchedOrigin[] | undefined> {
  const { signal } = context;
  const recipes = readRecipes(options);
  if (recipes === undefined) return undefined;
  if (fixedFor !== undefined) requireOriginBlocks(recipes, fixedFor);
  context.output.progress("fetching the data from its origin");
  const origins = await fetchOrigins(recipes, {
    rpc: getOriginRpc(context, options),
    certify: async (jobId) =>
      (await (await loadClient()).getRequester(context, { signs: false, continues: jobId })).certify(jobId, { signal }),
    onWarning: (message) => context.output.warn(message),
    signal,
  });
  return report(context, origins);
}

/** Like {@link fetchData}, but at the blocks of an interrupted run that has already paid. */
export async function fetchRunData(context: Context, options: OriginOptions): Promise<RunOrigins | undefined> {
  const recipes = readRecipes(options);
  if (recipes === undefined) return undefined;
  const rpc = getOriginRpc(context, options);
  const client = await (await loadClient()).getJobClient(context, { signs: true });
  context.output.progress("fetching the data from its origin");
  const fetched = await fetchOriginsForRun(client, recipes, {
    rpc,
    onWarning: (message) => context.output.warn(message),
    signal: context.signal,
  });
  report(context, fetched.origins);
  return fetched;
}

function report({ output }: Context, origins: readonly FetchedOrigin[]): readonly FetchedOrigin[] {
  for (const { description } of origins) output.step(description);
  return origins;
}
