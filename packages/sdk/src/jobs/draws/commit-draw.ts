import { drawRegistryAbi } from "@quorate/abi";
import { isLocalChain } from "@quorate/chain";
import { FatalError, RetryableError } from "@quorate/core";
import type { DrawId, FixedDraw } from "@quorate/programs/internal";
import { encodeFunctionData } from "viem";
import type { MarketClient } from "../../chain/clients/market-client.ts";
import { type Beacon, getBeacons } from "../../chain/draws/beacons.ts";
import { deployDrawRegistry } from "../../chain/draws/deploy-draw-registry.ts";
import { getNameKey } from "../../chain/draws/draw-name.ts";
import { type Commitment, DRAW_REGISTRY, getDrawDigest, readCommitment } from "../../chain/draws/registry.ts";
import { requireAccount, sendCall } from "../../chain/sending/send-call.ts";
import { untilMined } from "../../chain/sending/until-mined.ts";
import type { DrawOptions } from "./draw-options.ts";
import { fetchRound } from "./fetch-round.ts";

/** A commitment, and the beacon that it names. Without a beacon, a block decides. */
export type Committed = Commitment & { readonly beacon: Beacon | undefined; readonly isNew: boolean };

/** Seconds from a commitment to the block that decides. */
const BLOCK_DELAY = { local: 2, real: 30 } as const;

/**
 * Commits to a draw, unless the account has done so before. The contract takes one commitment, so nothing needs to be
 * journaled here.
 *
 * @throws FatalError `DRAW_FIXED`, `DRAW_REGISTRY_MISSING`; RetryableError `BEACON_UNREACHABLE`; the errors of a write
 *   action.
 */
export async function commitDraw(
  client: MarketClient,
  draw: FixedDraw,
  id: DrawId,
  options: DrawOptions & { readonly beaconRelays: readonly string[] },
): Promise<Committed> {
  const { signal, timeoutMs, onProgress } = options;
  const waiting = { signal, timeoutMs };

  const find = async (): Promise<Committed | undefined> => {
    const found = await readCommitment(client.public, requireAccount(client).address, id, client.agreement);
    if (found === undefined) return undefined;

    const beacon = getBeacons(client.chainId).find(({ name }) => getDrawDigest(draw, name) === found.digest);
    if (beacon === undefined && getDrawDigest(draw, "block") !== found.digest) throw drawConflict(id, found);
    return { ...found, beacon, isNew: false };
  };

  // A pending transaction from a closed tab may be this same commitment.
  const earlier = (await find()) ?? (await untilMined(client, waiting).then(find));
  if (earlier !== undefined) return earlier;

  const beacon = await chooseBeacon(client.chainId, id, options);
  if (await deployDrawRegistry(client, waiting)) onProgress?.({ step: "deployed" });

  const delay = beacon?.margin ?? BLOCK_DELAY[isLocalChain(client.chainId) ? "local" : "real"];
  const data = encodeFunctionData({
    abi: drawRegistryAbi,
    functionName: "commit",
    args: [getNameKey(id), "name" in id ? id.name : "", getDrawDigest(draw, beacon?.name ?? "block"), delay],
  });
  const call = { to: DRAW_REGISTRY, data, value: 0n } as const;
  const failure = await sendCall(client, call, { ...waiting, confirmations: options.confirmations ?? 1 }).then(
    () => undefined,
    (error: unknown) => ({ error }),
  );
  signal?.throwIfAborted();

  // The registry is the source of truth, whatever the wallet reported.
  const made = await find();
  if (made !== undefined) return { ...made, isNew: true };
  if (failure !== undefined) throw failure.error;
  throw new RetryableError(
    "NODE_REFUSED",
    "The list was locked, but the RPC endpoint doesn't show that yet. Try again in a minute: the same draw continues.",
  );
}

/** Finds a beacon that answers before anything is locked, since a commitment can't switch to another source. */
async function chooseBeacon(
  chainId: number,
  id: DrawId,
  { seedFrom, beaconRelays, signal }: DrawOptions & { readonly beaconRelays: readonly string[] },
): Promise<Beacon | undefined> {
  if (seedFrom === "block") return undefined;
  for (const beacon of getBeacons(chainId))
    if ((await fetchRound(beacon, "latest", beaconRelays, signal)) !== undefined) return beacon;

  // Scripts that name no draw ran without a beacon before. Checkers say what such a draw is worth.
  if (seedFrom === undefined && (!("name" in id) || isLocalChain(chainId))) return undefined;
  throw new RetryableError(
    "BEACON_UNREACHABLE",
    "No relay of the drand beacon gave a valid answer. Nothing was locked. Check your connection, and try again.",
    { docsPath: "use/programs.md#seed-sources" },
  );
}

function drawConflict(id: DrawId, { committedAt }: Commitment): FatalError {
  const time = `${new Date(committedAt * 1_000).toISOString().slice(0, 16).replace("T", " ")} UTC`;
  return new FatalError(
    "DRAW_FIXED",
    "name" in id
      ? `Your account locked the draw "${id.name}", or one whose name looks like it, at ${time}, with another list, ` +
          "program version or settings. Only that draw counts. " +
          "Put them back, or announce a new draw under another name."
      : `Your account locked this list at ${time}, with another program version or other settings. ` +
          "Only that draw counts. Put them back, or announce a new draw under a name.",
  );
}
