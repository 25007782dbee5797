import { isLocalChain } from "@quorate/chain";
import { isQuorateError } from "@quorate/core";
import { checkArguments, type OptionNames } from "@quorate/core/internal";
import { type DrawId, type FixedDraw, formatSeedSource } from "@quorate/programs/internal";
import { sha256, stringToHex } from "viem";
import type { MarketClient } from "../../chain/clients/market-client.ts";
import { parseDrawName } from "../../chain/draws/draw-name.ts";
import { awaitBlock, awaitRound } from "./await-seed.ts";
import { commitDraw } from "./commit-draw.ts";
import type { DrawOptions } from "./draw-options.ts";
import { DRAND_RELAYS } from "./fetch-round.ts";
import { findNotedProgram, fixDraw } from "./fix-draw.ts";
import { readDraw } from "./read-draw.ts";

/** Parameters of {@link drawSeed}. */
export type DrawSeedParameters = DrawOptions & {
  /** The list, program and settings, from `toFixedDraw`. */
  readonly draw: FixedDraw;
  /**
   * The name that participants were told beforehand. It becomes public. Without one, checkers warn that other tries
   * can't be ruled out.
   */
  readonly name?: string | undefined;
  /** Tells unnamed draws of one list apart. It stays off the chain. */
  readonly label?: string | undefined;
  /** Confirms that nothing is pending, if the wallet never reported whether it sent the lock. Check its history first. */
  readonly nothingIsPending?: boolean | undefined;
};

/** The two settings that the program still needs. */
export type DrawSeedReturnType = {
  readonly seed: string;
  /** Where the seed comes from, with all that a checker needs to find the commitment. */
  readonly source: string;
};

const PARAMETERS: OptionNames<DrawSeedParameters> = {
  draw: true,
  name: true,
  label: true,
  nothingIsPending: "boolean",
  seedFrom: { block: true, beacon: true },
  beaconRelays: true,
  confirmations: true,
  timeoutMs: true,
  signal: true,
  onProgress: true,
};

/**
 * Commits to a draw on chain, waits for its seed, and verifies it. An account gets one seed per name, however often
 * and from whichever machine it asks. A list that was locked without the registry under the same label keeps its seed.
 *
 * @throws `DRAW_FIXED` if the name was used for another list, program or settings.
 * @example
 * ```ts
 * const { seed, source } = await drawSeed(client, { draw: toFixedDraw(pkg, ["seed", "from"]), name: "May raffle" });
 * ```
 */
export async function drawSeed(client: MarketClient, parameters: DrawSeedParameters): Promise<DrawSeedReturnType> {
  checkArguments("drawSeed", { parameters: [parameters, PARAMETERS] });

  const { draw, name, label = "", seedFrom, onProgress } = parameters;
  const id = getDrawId(parameters);
  const wasNoted = (await findNotedProgram(client, { list: draw.list, name: label })) !== undefined;
  if (wasNoted) return await drawByNote(client, parameters);

  const { beaconRelays = isLocalChain(client.chainId) ? [] : DRAND_RELAYS } = parameters;
  const options = { ...parameters, beaconRelays };
  let committed = await commitDraw(client, draw, id, options).catch((error: unknown) => {
    // Scripts that name no draw ran on such a chain before.
    if (isQuorateError(error, "DRAW_REGISTRY_MISSING") && name === undefined && seedFrom !== "beacon") return undefined;
    throw error;
  });
  if (committed === undefined) return await drawByNote(client, parameters);

  for (;;) {
    const { beacon, seedTime, isNew }: typeof committed = committed;
    onProgress?.({ step: "committed", isNew, source: beacon?.name ?? "block" });
    const { seed, source } = await (beacon === undefined
      ? awaitBlock(client, { id, seedTime }, options)
      : awaitRound(client, { id, beacon, seedTime }, options));

    // A reorg during the wait may have moved the commitment to a later block, and its seed with it.
    committed = await commitDraw(client, draw, id, options);
    const isUnmoved = committed.seedTime === seedTime && committed.beacon === beacon;
    if (isUnmoved) return { seed, source: formatSeedSource(source) };
  }
}

/** What a draw is registered under. Its program isn't part of that, so another version gives no second try. */
export function getDrawId({ draw, name, label = "" }: Pick<DrawSeedParameters, "draw" | "name" | "label">): DrawId {
  if (name !== undefined) return { name: parseDrawName(name) };
  return { unnamed: sha256(stringToHex(`${draw.list} ${label}`)).slice(2, 18) };
}

async function drawByNote(client: MarketClient, parameters: DrawSeedParameters): Promise<DrawSeedReturnType> {
  const { draw, label = "", confirmations = 1, nothingIsPending = false, signal, timeoutMs, onProgress } = parameters;

  const { note, isNew } = await fixDraw(client, { draw, name: label, nothingIsPending, signal, timeoutMs });
  onProgress?.({ step: "noted", isNew });

  const { number, source } = await readDraw(client, { note, confirmations, signal });
  return { seed: number, source };
}
