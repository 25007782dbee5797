import { FatalError, programHashOf } from "@quorate/core";
import { getUnverifiedSeedSource, programOfHash } from "@quorate/programs";
import {
  type DrawProgress,
  drawSeed,
  findNotedProgram,
  type MarketClient,
  parseDrawName,
  toFixedDraw,
} from "@quorate/sdk";
import { findLockedPackage } from "@quorate/sdk/internal";
import { showSending } from "../../chain/show-waits.ts";
import type { Context } from "../../framework/context.ts";
import { type DrawnSeed, getSeedSettings, type ReadyPackage } from "../../package/load-package.ts";
import { isLocal } from "../../state/config.ts";

/** Options of a draw without a typed seed. */
export type DrawOptions = {
  readonly announce?: string;
  readonly seedFrom?: "beacon" | "block";
  readonly label?: string;
};

/**
 * Rejects draw options that would have no effect, and an invalid name.
 *
 * @throws FatalError `USAGE_DRAW`, `DRAW_NAME_INVALID`
 */
export function checkDrawOptions({ isRehearsal }: ReadyPackage, { announce, seedFrom }: DrawOptions): void {
  if (isRehearsal !== true && (announce ?? seedFrom) !== undefined) {
    throw new FatalError(
      "USAGE_DRAW",
      "--announce and --seed-from are for a draw without a typed seed. Leave out either them, or --set seed and from.",
    );
  }
  if (announce !== undefined) parseDrawName(announce);
}

/** Warnings for a draw whose seed was typed in. */
export function typedSeedWarnings(pkg: ReadyPackage): readonly string[] {
  const program = pkg.isRehearsal ? undefined : programOfHash(programHashOf(pkg));
  if (program === undefined || getUnverifiedSeedSource(program, pkg.manifest.args) === undefined) return [];
  return [
    "You typed the seed, and nothing checks where it comes from. A certificate will say that you could have " +
      "chosen who wins. For a draw that others can verify, leave out seed and from.",
  ];
}

/**
 * Finds a list that was committed with an older version of a ready program. Only that version can finish the draw.
 *
 * @returns `name@version`, if the program was typed without a version.
 */
export async function findLockedVersion(
  context: Context,
  program: string,
  pkg: ReadyPackage,
  { announce: name, label }: DrawOptions,
): Promise<string | undefined> {
  const client = await getDrawClient(context);
  const draw = toFixedDraw(pkg, []);
  const previous = await findLockedPackage(client, pkg, { name, label });
  const hash = previous ? programHashOf(previous) : await findNotedProgram(client, { list: draw.list, name: label });

  const locked = hash === undefined || hash === draw.program ? undefined : programOfHash(hash);
  return locked?.name === program ? `${locked.name}@${locked.version}` : undefined;
}

/**
 * Commits a draw on chain, and waits for its seed.
 *
 * @param pkg - A rehearsal, with one table.
 */
export async function commitAndAwaitSeed(
  context: Context,
  pkg: ReadyPackage,
  options: DrawOptions,
): Promise<DrawnSeed> {
  const { output, signal } = context;
  const { network } = context.network();
  const { confirmations } = network;
  const client = await getDrawClient(context);
  const draw = toFixedDraw(pkg, getSeedSettings(pkg));
  const { announce: name, label, seedFrom } = options;
  const beaconRelays = network.beaconRelays ?? (isLocal(network) ? network.relays : undefined);

  let onLocked: () => void;
  const locked = new Promise<void>((resolve) => {
    onLocked = resolve;
  });
  const onProgress = (progress: DrawProgress): void => {
    report(context, progress, draw.list, options);
    if (progress.step !== "deployed") onLocked();
  };

  showSending(context, "locking the list on chain");
  // Other commands may send transactions while this one waits for the seed.
  const { drawing } = await context.sending(async () => {
    const drawing = drawSeed(client, { draw, name, label, seedFrom, beaconRelays, confirmations, signal, onProgress });
    await Promise.race([drawing, locked]);
    return { drawing };
  });

  const { seed, source } = await drawing;
  output.step(`the seed is from ${source.replace(/, signature \w+$/, "")}`);
  return { number: seed, source };
}

async function getDrawClient(context: Context): Promise<MarketClient> {
  const { network } = context.network();
  const { agreement = isLocal(network) ? 1 : 2 } = network;
  return { ...(await context.signer()), agreement };
}

function report({ output }: Context, progress: DrawProgress, list: string, { announce, seedFrom }: DrawOptions): void {
  if (progress.step === "deployed") {
    output.step("deployed the draw registry, which this chain didn't have yet");
    return;
  }

  if (progress.step === "waiting") {
    const what = progress.source === "block" ? "the block that decides" : progress.source;
    const left = progress.secondsLeft > 60 ? `, about ${Math.ceil(progress.secondsLeft / 60)} more minutes` : "";
    output.progress(`waiting for ${what}${left}. If you stop, the same command continues`);
    return;
  }

  const isNamed = announce !== undefined && progress.step === "committed";
  const as = isNamed ? ` as "${parseDrawName(announce)}"` : "";
  output.step(
    progress.isNew
      ? `locked the list${as}, SHA-256 ${list}`
      : `this list was locked before${as}, so the same seed decides`,
  );

  if (progress.step === "noted") {
    output.warn(
      "This list is locked by a plain transaction, outside the draw registry, so it has no announced name. " +
        "A certificate will say that other tries can't be ruled out.",
    );
  } else if (!isNamed) {
    output.warn(
      "This draw has no announced name, so a certificate will say that other tries can't be ruled out. " +
        "Next time, tell participants a name beforehand, and add --announce NAME.",
    );
  }

  if (progress.step === "noted" || progress.source === "block") {
    const isFallback = progress.step === "committed" && progress.isNew && seedFrom === undefined;
    output.warn(
      `${isFallback ? "No beacon relay answered. " : ""}A block decides, and whoever makes it can choose the seed.`,
    );
  }
}
