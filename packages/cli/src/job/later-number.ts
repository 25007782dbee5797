import type { Package } from "@quorate/core";
import { checkDraw, drawnByBlock, fixDraw, fixedDrawOf, readDraw } from "@quorate/sdk";
import { isLocal } from "../config.ts";
import type { Context } from "../context.ts";
import { type LaterNumber, laterSettingsOf, type ReadyPackage } from "../ready-program.ts";

/**
 * The number of a draw that nobody could choose: the list goes on chain first, then the hash of a later block decides.
 *
 * @param context - Of the command.
 * @param pkg - A rehearsal, with one table.
 * @param name - Tells draws from the same table apart.
 */
export async function laterNumber(context: Context, pkg: ReadyPackage, name: string): Promise<LaterNumber> {
  const { output, signal } = context;
  const { network } = context.network();
  const client = await context.signer();
  const draw = fixedDrawOf(pkg, laterSettingsOf(pkg));
  output.progress("fixing the list on chain");
  const { note, isNew } = await context.sending(() => fixDraw(client, { draw, name, signal }));
  output.step(
    isNew
      ? `fixed the list, SHA-256 ${draw.list}, with transaction ${note}`
      : `transaction ${note} fixed this list before, so the same block decides. For another draw, add --label`,
  );
  const { agreement = isLocal(network) ? 1 : 2 } = network;
  const { number, source, block } = await readDraw(
    { ...client, agreement },
    {
      note,
      signal,
      confirmations: network.confirmations,
      onWait: (next) =>
        output.progress(next === undefined ? `waiting for ${note}` : `waiting for block ${next}, whose hash decides`),
    },
  );
  output.step(`the hash of block ${block} decides`);
  return { number, source };
}

/**
 * Refuses a typed number that is said to be a block's and isn't, before anything is paid: checks of the result would refuse it.
 *
 * @param context - Of the command.
 * @param pkg - Ready to be sent.
 * @throws FatalError `DRAW_REFUSED`
 */
export async function checkTypedNumber(context: Context, pkg: Package): Promise<void> {
  const drawn = drawnByBlock(pkg.manifest.args);
  if (drawn === undefined) return;
  const { chainId } = context.network().network;
  const draw = fixedDrawOf(pkg, []);
  await checkDraw(await context.publicClient(), { drawn, draw, requester: context.address(), chainId });
}
