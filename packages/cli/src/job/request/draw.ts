import { FatalError } from "@quorate/core";
import { type DrawProgress, parseDrawName, toFixedDraw } from "@quorate/sdk/internal/draws";
import type { JobRequest } from "@quorate/sdk/internal/node";
import { showSending } from "../../chain/show-waits.ts";
import type { Context } from "../../framework/context.ts";
import type { ReadyPackage } from "../../package/load-package.ts";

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

/** The `draw` of a request, if its package still needs a seed. `confirm` may throw to decline. */
export function toDrawRequest(
  context: Context,
  pkg: ReadyPackage,
  options: DrawOptions,
  confirm?: () => Promise<void>,
): JobRequest["draw"] {
  if (pkg.isRehearsal !== true) return undefined;

  const { list } = toFixedDraw(pkg, []);
  return {
    name: options.announce,
    seedFrom: options.seedFrom,
    onProgress: (progress) => report(context, progress, list, options),
    async confirm() {
      await confirm?.();
      showSending(context, "locking the list on chain");
      return true;
    },
  };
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
